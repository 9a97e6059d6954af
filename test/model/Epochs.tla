-------------------------------- MODULE Epochs --------------------------------
(* One change of epoch: how the old epoch is closed, and how the next one begins. docs/safety.md has the rules, and    *)
(* `README.md` says   what is left out.                                                                               *)
(*                                                                                                                    *)
(* The network is a set of facts that are never taken back: a closing once told may arrive at any time, again, or     *)
(* never. Everything is on disk before it is told, so a crash loses nothing; `dead` are those that never come back.   *)
(* There is one HRS. Leaders propose anything there, and shares are released by the rule of marks alone. The log of   *)
(* the old epoch is taken as given: a majority agrees once, and everybody that is up learns of it.                    *)
EXTENDS Naturals, FiniteSets, TLC

CONSTANTS
  OldHonest, OldLiars, OldThreshold,      \* the epoch that ends
  NewHonest, NewLiars, NewThreshold,      \* the epoch that begins; a member that stays is in both
  Bytes,           \* byte strings that compete for the HRS; none: nobody signs
  Deaths,          \* so many may die
  Holders,         \* so many new members hold their shares before the old epoch ends
  Closings,        \* so many closings begin the next epoch: t is the rule
  Counting,        \* which closings count: "attested" is the rule; "invented" breaks it
  Reopening,       \* FALSE is the rule: a closing is for good
  Agreeing         \* TRUE is the rule: the old members agree in their log, and nobody stays out

VARIABLES
  dead,
  holds,           \* new members that hold their shares
  ended,           \* the old members have agreed to end their epoch
  out,             \* those that have withdrawn, and do nothing more for the change
  closed,          \* old members that release no share of the old epoch
  closing,         \* what each old member has told of its mark when it closed
  begun,           \* those that are in the next epoch
  mark,            \* of each cosigner, over both epochs
  oldShares, newShares

vars == <<dead, holds, ended, out, closed, closing, begun, mark, oldShares, newShares>>

Untold == "untold"
Nothing == "nothing"       \* no mark at this HRS
Blocked == "blocked"       \* a mark without bytes: nothing is signed at this HRS

Honest == OldHonest \cup NewHonest
Up == Honest \ dead
Marks == Bytes \cup {Nothing, Blocked}

TypeOK ==
  /\ dead \subseteq Honest /\ holds \subseteq NewHonest /\ ended \in BOOLEAN /\ out \subseteq Honest
  /\ closed \subseteq OldHonest /\ closing \in [OldHonest -> Marks \cup {Untold}] /\ begun \subseteq NewHonest
  /\ mark \in [Honest -> Marks]
  /\ oldShares \in [OldHonest -> SUBSET Bytes] /\ newShares \in [NewHonest -> SUBSET Bytes]

Init ==
  /\ dead = {} /\ holds = {} /\ ended = FALSE /\ out = {} /\ closed = {} /\ begun = {}
  /\ closing = [c \in OldHonest |-> Untold]
  /\ mark = [c \in Honest |-> Nothing]
  /\ oldShares = [c \in OldHonest |-> {}] /\ newShares = [c \in NewHonest |-> {}]

--------------------------------------------------------------------------------
(* Signing. A share leaves only for the bytes of the mark, which moves to them first. *)

SignOld(c, b) ==
  /\ c \in (OldHonest \cap Up) \ (closed \cup begun) /\ mark[c] \in {Nothing, b} /\ b \notin oldShares[c]
  /\ mark' = [mark EXCEPT ![c] = b]
  /\ oldShares' = [oldShares EXCEPT ![c] = @ \cup {b}]
  /\ UNCHANGED <<dead, holds, ended, out, closed, closing, begun, newShares>>

SignNew(c, b) ==
  /\ c \in begun \cap Up /\ mark[c] \in {Nothing, b} /\ b \notin newShares[c]
  /\ mark' = [mark EXCEPT ![c] = b]
  /\ newShares' = [newShares EXCEPT ![c] = @ \cup {b}]
  /\ UNCHANGED <<dead, holds, ended, out, closed, closing, begun, oldShares>>

--------------------------------------------------------------------------------
(* The steps of a change. *)

Hold(c) ==
  /\ c \in (NewHonest \cap Up) \ (holds \cup out)
  /\ holds' = holds \cup {c}
  /\ UNCHANGED <<dead, ended, out, closed, closing, begun, mark, oldShares, newShares>>

(* An operator. If the members agree on the change all the same, a member that is out follows them. *)
Withdraw(c) ==
  /\ c \in Up \ (out \cup begun \cup closed)
  /\ out' = out \cup {c}
  /\ UNCHANGED <<dead, holds, ended, closed, closing, begun, mark, oldShares, newShares>>

(* Liars may hold their shares. A majority of the old members is up, and one of them sees that it is time. *)
End ==
  /\ ~ended
  /\ Cardinality((holds \cap Up) \ out) + Cardinality(NewLiars) >= Holders
  /\ Cardinality(OldHonest \cap Up) * 2 > Cardinality(OldHonest \cup OldLiars)
  /\ ended' = TRUE
  /\ UNCHANGED <<dead, holds, out, closed, closing, begun, mark, oldShares, newShares>>

Close(c) ==
  /\ ended /\ c \in (OldHonest \cap Up) \ (closed \cup begun)
  /\ Agreeing \/ c \notin out
  /\ closed' = closed \cup {c}
  /\ UNCHANGED <<dead, holds, ended, out, closing, begun, mark, oldShares, newShares>>

(* A member that dies before this takes its closing with it. *)
Tell(c) ==
  /\ c \in closed \cap Up /\ closing[c] = Untold
  /\ closing' = [closing EXCEPT ![c] = mark[c]]
  /\ UNCHANGED <<dead, holds, ended, out, closed, begun, mark, oldShares, newShares>>

(* The statements that may count as the closing of an old member. A liar states whatever helps. *)
Statements(c) ==
  IF c \in OldLiars \/ Counting = "invented" THEN Marks
  ELSE IF closing[c] = Untold THEN {} ELSE {closing[c]}

(* The highest of some marks of one HRS. Marks with different bytes leave none. *)
Highest(marks) ==
  LET some == marks \ {Nothing} IN
  IF some = {} THEN Nothing ELSE IF Cardinality(some) = 1 THEN CHOOSE m \in some : TRUE ELSE Blocked

Begin(c) ==
  /\ c \in (holds \cap Up) \ begun
  /\ Agreeing \/ c \notin out
  /\ \E closers \in SUBSET (OldHonest \cup OldLiars) :
       /\ Cardinality(closers) = Closings
       /\ \A each \in closers : Statements(each) # {}
       /\ \E stated \in [closers -> Marks] :
            /\ \A each \in closers : stated[each] \in Statements(each)
            /\ mark' = [mark EXCEPT ![c] = Highest({mark[c]} \cup {stated[each] : each \in closers})]
  /\ begun' = begun \cup {c}
  /\ UNCHANGED <<dead, holds, ended, out, closed, closing, oldShares, newShares>>

Reopen(c) ==
  /\ Reopening /\ c \in closed \cap Up
  /\ closed' = closed \ {c}
  /\ UNCHANGED <<dead, holds, ended, out, closing, begun, mark, oldShares, newShares>>

Die(c) ==
  /\ c \in Up /\ Cardinality(dead) < Deaths
  /\ dead' = dead \cup {c}
  /\ UNCHANGED <<holds, ended, out, closed, closing, begun, mark, oldShares, newShares>>

--------------------------------------------------------------------------------

Next ==
  \/ End
  \/ \E c \in Honest :
       \/ \E b \in Bytes : SignOld(c, b) \/ SignNew(c, b)
       \/ Hold(c) \/ Withdraw(c) \/ Close(c) \/ Tell(c) \/ Begin(c) \/ Reopen(c) \/ Die(c)

Spec == Init /\ [][Next]_vars

FairSpec ==
  /\ Spec /\ WF_vars(End)
  /\ \A c \in Honest : WF_vars(Hold(c)) /\ WF_vars(Close(c)) /\ WF_vars(Tell(c)) /\ WF_vars(Begin(c))

--------------------------------------------------------------------------------
(* The properties that must hold. *)

OldSigned(b) == Cardinality({c \in OldHonest : b \in oldShares[c]}) + Cardinality(OldLiars) >= OldThreshold
NewSigned(b) == Cardinality({c \in NewHonest : b \in newShares[c]}) + Cardinality(NewLiars) >= NewThreshold

NoDoubleSign ==
  \A v, w \in Bytes : v # w => ~((OldSigned(v) \/ NewSigned(v)) /\ (OldSigned(w) \/ NewSigned(w)))

CanSign ==
  \/ Cardinality((OldHonest \cap Up) \ (closed \cup begun)) >= OldThreshold
  \/ Cardinality(begun \cap Up) >= NewThreshold

(* Sooner or later the cosigners that are up can sign, and stay able to. *)
SignsInTheEnd == <>[]CanSign

Symmetry == Permutations(Bytes) \cup Permutations(NewHonest \ OldHonest)

================================================================================

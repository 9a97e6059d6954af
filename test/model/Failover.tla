------------------------------- MODULE Failover -------------------------------
(* How followers find out that their leader is gone, up to the first pre-vote that wins. `README.md` says what is     *)
(* left out. Members are numbers, which are also their names. Frames arrive in any order, and only a death loses any. *)
EXTENDS Naturals, FiniteSets

CONSTANTS
  Honest, Liars, Dead,  \* the followers
  Untimely,        \* followers with a bad link to the leader
  Early,           \* a vote may wait at any of these while the leader lives
  Voters,          \* after its death, a vote waits at just one of these
  Longer,          \* the followers of one of these sets have a longer log than the rest
  Stale, Keepers,  \* at first, the keepers have a pre-vote of each stale member, from an earlier doubt
  Death,           \* "never", "at first" or "at any step"
  LateFrames,      \* whether frames of a dead leader still arrive
  Retriers,        \* these have a timer that repeats a campaign
  Doubting,        \* on another's word: "probes" is the rule; "believes" and "ignores" break it
  Answering,       \* TRUE is the rule: the leader answers probes
  Deaf,            \* whether the leader sends heartbeats, but gets no frame
  Calming          \* the frames that end a doubt; {"reply"} is the rule

VARIABLES
  alive,           \* the leader
  voter, longer,   \* where the vote waits, and who has the longer log; neither changes
  role,            \* "follows" and "doubts" have the leader; "campaigns" and "withdrawn" have forgotten it
  grants,          \* of each campaign
  kept,            \* pre-votes that wait until their receiver forgets the leader
  net

vars == <<alive, voter, longer, role, grants, kept, net>>

Leader == 0
Members == {Leader} \cup Honest \cup Liars \cup Dead
Up == IF alive /\ ~Deaf THEN Honest \cup {Leader} ELSE Honest
Majorities == {some \in SUBSET Members : 2 * Cardinality(some) > Cardinality(Members)}
HasLeader(m) == role[m] \in {"follows", "doubts"}
Won == \E m \in Honest : grants[m] \in Majorities
ASSUME Death = "never" \/ Honest \in Majorities

(* A liar claims the longest log. A lower claim would do no more than its probe does. *)
Log(m) == IF m \in Liars THEN 2 ELSE IF m \in longer THEN 1 ELSE 0
Outranks(m, rival) == Log(m) > Log(rival) \/ (Log(m) = Log(rival) /\ m > rival)

Frame(type, from, to) == [type |-> type, from |-> from, to |-> to]
Send(type, from, receivers) == {Frame(type, from, to) : to \in (receivers \cap Up) \ {from}}

Init ==
  /\ alive = (Death # "at first") /\ voter \in Voters /\ longer \in Longer /\ net = {}
  /\ kept = UNION {Send("pre-vote", m, Keepers) : m \in Stale}
  /\ role = [m \in Honest |-> "follows"] /\ grants = [m \in Honest |-> {}]

--------------------------------------------------------------------------------
(* `frames` is the network without the frame that the step takes. *)

Become(m, next, frames) ==
  /\ role' = [role EXCEPT ![m] = next] /\ net' = frames
  /\ grants' = [grants EXCEPT ![m] = IF next = "campaigns" THEN {m} ELSE {}]
Stay(frames) == net' = frames /\ UNCHANGED <<role, grants>>

(* The kept pre-votes arrive again, now at a pre-candidate. *)
Campaign(m, frames) ==
  LET own == {f \in kept : f.to = m} IN
  Become(m, "campaigns", frames \cup own \cup Send("pre-vote", m, Honest)) /\ kept' = kept \ own

Doubt(m, frames) ==
  IF role[m] = "follows" /\ Doubting # "ignores" THEN Become(m, "doubts", frames \cup Send("probe", m, {Leader}))
  ELSE Stay(frames)

(* A pre-candidate that outranks its rival asks it again, as `handlePreVote` does. *)
Answer(m, rival, frames) ==
  IF role[m] = "campaigns" /\ Outranks(m, rival) THEN Stay(frames \cup Send("pre-vote", m, {rival}))
  ELSE IF Log(rival) >= Log(m) THEN Become(m, "withdrawn", frames \cup Send("grant", m, {rival}))
  ELSE Stay(frames)

(* The leader never forgets itself, so it keeps no pre-vote. Nor is a liar's kept: it can come again at any step. *)
Receive(f) ==
  LET m == f.to  frames == net \ {f} IN
  CASE m = Leader -> Stay(frames \cup IF Answering THEN Send("reply", m, {f.from}) ELSE {}) /\ UNCHANGED kept
    [] f.type \in {"reply", "heartbeat"} ->
         (IF f.type \in Calming \/ role[m] # "doubts" THEN Become(m, "follows", frames) ELSE Stay(frames)) /\ UNCHANGED kept
    [] f.type = "probe" /\ m # Leader ->
         IF Doubting = "believes" /\ HasLeader(m) THEN Campaign(m, frames) ELSE Doubt(m, frames) /\ UNCHANGED kept
    [] f.type = "pre-vote" ->
         IF HasLeader(m) THEN Doubt(m, frames) /\ kept' = IF f.from \in Liars THEN kept ELSE kept \cup {f}
         ELSE Answer(m, f.from, frames) /\ UNCHANGED kept
    [] f.type = "grant" ->
         /\ grants' = [grants EXCEPT ![m] = IF role[m] = "campaigns" THEN @ \cup {f.from} ELSE @]
         /\ net' = frames /\ UNCHANGED <<role, kept>>

VoteWaits(m) ==
  /\ role[m] = "follows" /\ IF alive THEN m \in Early ELSE m = voter
  /\ Become(m, "doubts", net \cup Send("probe", m, Members)) /\ UNCHANGED kept

LosePatience(m) ==
  /\ role[m] = "doubts"
  /\ m \in Untimely \/ {Frame("probe", m, Leader), Frame("reply", Leader, m)} \cap net = {}
  /\ Campaign(m, net)

Step(action) == ~Won /\ action /\ UNCHANGED <<alive, voter, longer>>
Work == Step((\E f \in net : Receive(f)) \/ \E m \in Honest : VoteWaits(m) \/ LosePatience(m))
(* A deaf leader's heartbeats are too rare to cut every campaign short. *)
Beat == Step(alive /\ \E m \in Honest : (Deaf => HasLeader(m)) /\ Receive(Frame("heartbeat", Leader, m)))
Lie == Step(\E x \in Liars, m \in Honest, type \in {"probe", "pre-vote", "grant"} : Receive(Frame(type, x, m)))

(* The timer is slower than frames and doubts. One that could fire at any step would cut every campaign short. *)
Retry(m) == Step(
  /\ ~HasLeader(m) /\ net = {} /\ \A each \in Honest : role[each] # "doubts"
  /\ Campaign(m, net))

Die ==
  /\ ~Won /\ alive /\ Death = "at any step" /\ alive' = FALSE
  /\ net' = {f \in net : f.to # Leader /\ (LateFrames \/ f.from # Leader)}
  /\ UNCHANGED <<voter, longer, role, grants, kept>>

Next == Work \/ Beat \/ Lie \/ Die \/ \E m \in Retriers : Retry(m)
Spec == Init /\ [][Next]_vars

(* A timer that is due fires, although another's retry disables it for a while: hence strong fairness. *)
FairSpec == Spec /\ WF_vars(Work) /\ \A m \in Retriers : SF_vars(Retry(m))

--------------------------------------------------------------------------------
(* The properties that must hold. *)

KeepsLeader == (alive /\ ~Deaf /\ (Untimely \cup Liars) \notin Majorities) => ~Won
ReplacesLeader == (~alive \/ Deaf) ~> Won

================================================================================

----------------------------- MODULE Permission -----------------------------
(* Pauses and resumes of one chain (core/src/signing/holds/README.md).      *)
(* At most one pause and one resume run at a time. What earlier commands    *)
(* have said stays on the network. A Byzantine member has no state: it      *)
(* answers, confirms and vouches for anything.                              *)
EXTENDS Naturals, FiniteSets, TLC

CONSTANTS
  Honest, Threshold,
  Margin,           \* how many Byzantine members the rules allow for
  Liars,            \* how many there are
  Ahead,            \* how far above the clock their invented hold is
  Pauses, Resumes,  \* how many commands the operator gives
  BeginsHeld,
  SlowClocks,       \* a pause may read the time as 0
  Stopped,          \* a pause may be given on stopped members
  Corrections,      \* a resume may take the number after its hold
  Without           \* the names of the rules that are switched off

VARIABLES
  record,           \* of each member, on its disk
  said,             \* every note so far; it may arrive late, twice or never
  offers,
  seconding,        \* the members that have the operator's word for a pause
  pause, resume,    \* the commands that run
  pauses, resumes,  \* how many have begun
  promised,         \* only for the invariants: a pause has succeeded, and no later resume exists
  granted           \* only for the invariants: a resume was not refused

stored == <<record, said>>
counts == <<pauses, resumes>>
vars == <<stored, offers, seconding, pause, resume, counts, promised, granted>>

Rule(name) == name \notin Without
Max(numbers) == CHOOSE n \in numbers : \A other \in numbers : other <= n
Held(n) == [held |-> TRUE, n |-> n]
Free(n) == [held |-> FALSE, n |-> n]
None == [phase |-> "none"]

\* Without a margin any one sender is believed, so notes need no name.
Sender(m) == IF Margin = 0 THEN "any" ELSE m
NotesOf(all) == {[from |-> Sender(m), held |-> all[m].held, n |-> all[m].n] : m \in Honest}
StoreAll(all) == record' = all /\ said' = said \cup NotesOf(all)
Store(m, new) == StoreAll([record EXCEPT ![m] = new])

Init ==
  /\ record = [m \in Honest |-> IF BeginsHeld THEN Held(1) ELSE Free(0)]
  /\ said = NotesOf(record)
  /\ offers = {} /\ seconding = {} /\ pause = None /\ resume = None
  /\ pauses = 0 /\ resumes = 0 /\ promised = BeginsHeld /\ granted = FALSE

-----------------------------------------------------------------------------
\* following.ts

Reach(notes, n) == Cardinality({note.from : note \in {each \in notes : each.n >= n}}) + Liars
IsBelieved(notes, n) == Reach(notes, n) > IF Rule("margin") THEN Margin ELSE 0
\* A Byzantine member can repeat any number.
Numbers(notes) == {note.n : note \in notes \cup IF Liars > 0 THEN said ELSE {}}
Heard(m, held) == {note \in said : note.from # m /\ note.held = held}
Offered(m) == {[from |-> o.from, held |-> FALSE, n |-> o.n] : o \in {each \in offers : m \in each.to}}

FollowHold(m) == \E n \in Numbers(Heard(m, TRUE)) :
  /\ Rule("only later holds") => n > record[m].n
  /\ m \in seconding \/ IsBelieved(Heard(m, TRUE), n)
  /\ Store(m, Held(n))
  /\ UNCHANGED <<offers, seconding, pause, resume, counts, promised, granted>>

\* The member that has made an offer stores it in this way too.
FollowResume(m) == LET vouchers == Heard(m, FALSE) \cup Offered(m) IN \E n \in Numbers(vouchers) :
  /\ Rule("ends up to its number") => n >= record[m].n
  /\ IsBelieved(vouchers, n)
  /\ Store(m, Free(n))
  /\ seconding' = seconding \ {m}
  /\ UNCHANGED <<offers, pause, resume, counts, promised, granted>>

-----------------------------------------------------------------------------
\* Questions, and hold-numbers.ts

Asking(m, own) == [phase |-> "asks", at |-> m, sent |-> own, answers |-> {}]
Answered(command) == {note.from : note \in command.answers}
AreEnough(peers) == Cardinality(peers) + Liars + 1 >= Threshold
After(own, other) == IF Margin = 0 /\ other.held /\ other.n > own.n THEN other ELSE own

\* A question and its answer are notes, so each side follows a hold of the other.
Answer(command, next, p) ==
  /\ command.phase = "asks" /\ p \notin Answered(command) \cup {command.at}
  /\ LET theirs == After(record[p], command.sent) IN
     /\ StoreAll([record EXCEPT ![p] = theirs, ![command.at] = After(@, theirs)])
     /\ next = [command EXCEPT !.answers = @ \cup {[from |-> p, held |-> theirs.held, n |-> theirs.n]}]

Time(count) == 10 * count
Clock(count) == IF ~Rule("clock") THEN {0} ELSE {Time(count)} \cup IF SlowClocks THEN {0} ELSE {}
Above(n, now) == Max({n + (IF Rule("step of 2") THEN 2 ELSE 1), now})

\* What a command may find as the number of the last hold.
Last(command) ==
  LET counted == {note \in command.answers : note.held \/ Reach(command.answers, note.n) > Margin + Liars}
      invented == IF Liars > 0 THEN {Time(pauses) + Ahead} \cup {note.n : note \in command.answers} ELSE {}
  IN {Max({record[command.at].n, n} \cup {note.n : note \in counted}) : n \in invented \cup {0}}

\* A member runs one command for a chain. Between its survey and its offer, a resume is not in the core.
Displaced(command, m) == IF command.phase \in {"asks", "counts"} /\ command.at = m THEN None ELSE command

-----------------------------------------------------------------------------
\* A pause. `isLast`: no survey has ended since it began.

BeginPause(m) == \E now \in Clock(pauses + 1) :
  LET own == IF Rule("holds at once") THEN Held(Above(record[m].n, now)) ELSE record[m] IN
  /\ pause = None /\ pauses < Pauses /\ pauses' = pauses + 1
  /\ Store(m, own)
  /\ pause' = Asking(m, own) @@ [isLast |-> TRUE, now |-> now]
  /\ resume' = Displaced(resume, m)
  /\ seconding' = IF Margin > 0 /\ Rule("seconding") THEN seconding \cup {m} ELSE {}
  /\ UNCHANGED <<offers, resumes, promised, granted>>

AnswerPause(p) == Answer(pause, pause', p) /\ UNCHANGED <<offers, seconding, resume, counts, promised, granted>>

NumberPause ==
  /\ pause.phase = "asks" /\ (Rule("pause asks first") => AreEnough(Answered(pause)))
  /\ \E last \in Last(pause) : LET n == Above(last, pause.now) IN
     /\ Store(pause.at, Held(n))
     /\ pause' = [phase |-> "counts", at |-> pause.at, n |-> n, have |-> {}, isLast |-> pause.isLast]
  /\ UNCHANGED <<offers, seconding, resume, counts, promised, granted>>

Count(m, isDone) ==
  IF isDone THEN pause' = None /\ promised' = (promised \/ pause.isLast)
  ELSE pause' = [pause EXCEPT !.have = @ \cup {m}] /\ UNCHANGED promised

ConfirmPause(p) ==
  /\ pause.phase = "counts" /\ p # pause.at
  /\ Rule("t have stored") => record[p].held /\ (Rule("counts its own number") => record[p].n >= pause.n)
  /\ Rule("still held itself") => record[pause.at].held
  /\ Count(p, AreEnough(pause.have \cup {p}))
  /\ UNCHANGED <<stored, offers, seconding, resume, counts, granted>>

\* recovery/pause.ts. The operator goes from home to home, and each may start again at once.
BeginStoppedPause ==
  /\ Stopped /\ pause = None /\ pauses < Pauses /\ pauses' = pauses + 1
  /\ pause' = [phase |-> "stopped", have |-> {}, isLast |-> TRUE]
  /\ UNCHANGED <<stored, offers, seconding, resume, resumes, promised, granted>>

PauseStopped(m) == \E now \in Clock(pauses) :
  /\ pause.phase = "stopped" /\ m \notin pause.have
  /\ Store(m, Held(Above(record[m].n, now)))
  /\ Count(m, AreEnough(pause.have))
  /\ resume' = Displaced(resume, m) /\ seconding' = seconding \ {m}
  /\ UNCHANGED <<offers, counts, granted>>

-----------------------------------------------------------------------------
\* A resume: a survey names the hold, any time passes, and then the member makes its offer.

BeginSurvey(m) ==
  /\ resume = None /\ resumes < Resumes /\ resumes' = resumes + 1
  /\ resume' = Asking(m, record[m])
  /\ pause' = Displaced(pause, m) /\ seconding' = seconding \ {m}
  /\ UNCHANGED <<stored, offers, pauses, promised, granted>>

AnswerSurvey(p) == Answer(resume, resume', p) /\ UNCHANGED <<offers, seconding, pause, counts, promised, granted>>

EndSurvey ==
  /\ resume.phase = "asks" /\ (Rule("survey asks t") => AreEnough(Answered(resume)))
  /\ \E n \in Last(resume) :
     /\ resume' = [phase |-> "named", at |-> resume.at, n |-> n]
     /\ IF Rule("stores last") THEN UNCHANGED stored ELSE Store(resume.at, Free(n))
  /\ promised' = FALSE
  /\ pause' = IF pause = None THEN None ELSE [pause EXCEPT !.isLast = FALSE]
  /\ UNCHANGED <<offers, seconding, counts, granted>>

\* From here on the answer is success, or UNCONFIRMED if the peers' answers are lost.
Offer == resume.phase = "named" /\ \E peers \in SUBSET (Honest \ {resume.at}) :
  LET m == resume.at
      n == IF Rule("names its hold") THEN resume.n ELSE Max({record[p].n : p \in peers \cup {m}})
      later == {p \in peers : record[p].held /\ record[p].n > n}
      to == IF Rule("offers only after an answer") THEN peers ELSE Honest \ {m}
  IN /\ AreEnough(peers)
     /\ Rule("HELD_AGAIN") => record[m].n <= n /\ Cardinality(later) <= Margin
     /\ \E own \in {n} \cup IF Corrections THEN {n + 1} ELSE {} :
          offers' = offers \cup {[from |-> m, to |-> to, n |-> own]}
     /\ granted' = Rule("UNCONFIRMED")
     /\ resume' = None /\ pause' = Displaced(pause, m) /\ seconding' = seconding \ {m}
     /\ UNCHANGED <<stored, counts, promised>>

-----------------------------------------------------------------------------
\* A restart, a timeout or a refusal ends what is only in memory. Peers may still have an offer.

Forget ==
  /\ \/ pause' = None /\ UNCHANGED <<resume, offers>>
     \/ resume' = None /\ UNCHANGED <<pause, offers>>
     \/ Rule("offers expire") /\ \E o \in offers : offers' = offers \ {o} /\ UNCHANGED <<pause, resume>>
  /\ UNCHANGED <<stored, seconding, counts, promised, granted>>

Next ==
  \/ NumberPause \/ BeginStoppedPause \/ EndSurvey \/ Offer \/ Forget
  \/ \E m \in Honest :
     \/ FollowHold(m) \/ FollowResume(m)
     \/ BeginPause(m) \/ AnswerPause(m) \/ ConfirmPause(m) \/ PauseStopped(m)
     \/ BeginSurvey(m) \/ AnswerSurvey(m)

Spec == Init /\ [][Next]_vars
Symmetry == Permutations(Honest)

-----------------------------------------------------------------------------
Signers == Cardinality({m \in Honest : ~record[m].held}) + Liars

PauseHolds == promised => Signers < Threshold

\* While every resume was refused, no member has ended a hold.
RefusalIsVoid == (resume = None /\ ~granted) => \A note \in said : note.held \/ note.n = 0

\* These two must be refuted. Otherwise the model could be safe by doing nothing.
NeverPaused == ~promised
NeverResumed == Signers < Threshold
=============================================================================

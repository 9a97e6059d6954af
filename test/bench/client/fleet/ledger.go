// What was asked and signed. Signatures are verified when the results are taken, so that no timed request pays for it.

package main

import (
	"fmt"
	"sync"

	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
)

// A chain's nodes ask for one height at a time, so older ones cannot come again.
const heightsKept = 8

type sample struct {
	Chain int `json:"chain"`
	Node  int `json:"node"`
	// AtMs is the time of its block.
	AtMs float64 `json:"atMs"`
	// TookMs is absent if nothing was signed.
	TookMs       float64 `json:"tookMs,omitempty"`
	IsMissed     bool    `json:"isMissed,omitempty"`
	IsAskedAgain bool    `json:"isAskedAgain,omitempty"`
}

type slot struct {
	height int64
	round  int32
	step   cmtproto.SignedMsgType
}

type signed struct {
	chain *chain
	// slot is nil for bytes that cannot conflict.
	slot      *slot
	signature []byte
	message   func() []byte
}

type results struct {
	Samples []sample `json:"samples,omitempty"`
	// Reasons counts the missed requests by their error.
	Reasons  map[string]int `json:"reasons,omitempty"`
	Contests int            `json:"contests"`
	// Faults are wrong signatures, and two different messages signed at one height, round and step.
	Faults []string `json:"faults,omitempty"`
}

type ledger struct {
	lock       sync.Mutex
	results    results
	unverified []signed
	// seen belongs to take alone.
	seen map[*chain]map[slot]string
}

func (l *ledger) count(each sample, err error) {
	l.lock.Lock()
	defer l.lock.Unlock()
	if err != nil {
		each.IsMissed = true
		if l.results.Reasons == nil {
			l.results.Reasons = map[string]int{}
		}
		l.results.Reasons[err.Error()]++
	}
	l.results.Samples = append(l.results.Samples, each)
}

func (l *ledger) countContest() {
	l.lock.Lock()
	defer l.lock.Unlock()
	l.results.Contests++
}

func (l *ledger) keep(each signed) {
	l.lock.Lock()
	defer l.lock.Unlock()
	l.unverified = append(l.unverified, each)
}

// take returns all that has happened since the last call.
func (l *ledger) take() results {
	l.lock.Lock()
	taken, unverified := l.results, l.unverified
	l.results, l.unverified = results{}, nil
	l.lock.Unlock()
	for _, each := range unverified {
		message := each.message()
		if !each.chain.key.VerifySignature(message, each.signature) {
			taken.Faults = append(taken.Faults, fmt.Sprintf("%s: a signature is wrong", each.chain.id))
		} else if each.slot != nil && l.conflicts(each.chain, *each.slot, string(message)) {
			taken.Faults = append(taken.Faults, fmt.Sprintf("%s: DOUBLE SIGN at height %d, round %d, %v",
				each.chain.id, each.slot.height, each.slot.round, each.slot.step))
		}
	}
	return taken
}

func (l *ledger) conflicts(of *chain, at slot, message string) bool {
	if l.seen == nil {
		l.seen = map[*chain]map[slot]string{}
	}
	if l.seen[of] == nil {
		l.seen[of] = map[slot]string{}
	}
	seen := l.seen[of]
	if earlier, isKnown := seen[at]; isKnown {
		return earlier != message
	}
	seen[at] = message
	if at.round == 0 {
		for each := range seen {
			if each.height < at.height-heightsKept {
				delete(seen, each)
			}
		}
	}
	return false
}

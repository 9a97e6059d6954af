// What the nodes of one chain ask, and when.

package main

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

const (
	// A signer may not believe in a chain that makes many blocks a second, so such a chain has many rounds instead.
	roundsBelow = 100 * time.Millisecond
	rounds      = 500
	// After a failure, so that a flood without a signer does not spin.
	floodPause   = 10 * time.Millisecond
	connectMax   = 120 * time.Second
	connectPause = 100 * time.Millisecond
	// What CometBFT's node gives its RetrySignerClient.
	triesMax   = 50
	triesPause = 100 * time.Millisecond
)

// load is described in test/bench/nodes.mjs.
type load struct {
	Chain         int
	Asks          string
	BlockMs       float64
	PhaseMs       float64
	Bytes         int
	ConflictEvery int
	AsksAgain     bool
}

type chain struct {
	id     string
	number int
	nodes  []node
	key    crypto.PubKey
	ledger *ledger
	height int64
	round  int32
}

func (c *chain) connect() error {
	if c.key != nil {
		return nil
	}
	for _, each := range c.nodes {
		var err error
		// A signer hangs up on a node that was silent, and dials again.
		for end := time.Now().Add(connectMax); time.Now().Before(end); time.Sleep(connectPause) {
			if c.key, err = each.GetPubKey(); err == nil {
				break
			}
		}
		if err != nil {
			return fmt.Errorf("no signer serves %s: %w", c.id, err)
		}
	}
	return nil
}

// run keeps the chain's pace whatever the signer does: blocks that pass while a node waits are missed.
func (c *chain) run(l load, begin time.Time, lasts time.Duration, stop <-chan struct{}) {
	block := milliseconds(l.BlockMs)
	payload := make([]byte, l.Bytes)
	for at := range payload {
		payload[at] = byte(rand.Uint32())
	}
	for due := begin.Add(milliseconds(l.PhaseMs)); lasts == 0 || due.Sub(begin) < lasts; due = due.Add(block) {
		select {
		case <-stop:
			return
		default:
		}
		time.Sleep(time.Until(due))
		c.advance(block)
		if block > 0 {
			c.askBlock(l, payload, due, due.Add(block))
			continue
		}
		if !c.askBlock(l, payload, due, due.Add(time.Hour)) {
			time.Sleep(floodPause)
		}
		due = time.Now()
	}
}

func (c *chain) advance(block time.Duration) {
	if c.round++; block >= roundsBelow || c.round == rounds || c.height == 0 {
		c.height, c.round = c.height+1, 0
	}
}

// askBlock returns whether its last request was signed.
func (c *chain) askBlock(l load, payload []byte, due, end time.Time) bool {
	request := func(ask func(made time.Time) (int, error)) bool {
		start := time.Now()
		// One prevote at a time is a measure of latency alone. It is never skipped.
		if start.After(end) && l.Asks != "prevotes" {
			c.ledger.count(sample{Chain: c.number, AtMs: sinceEpoch(due)}, errors.New("not asked: its block had passed"))
			return false
		}
		asked, err := ask(start)
		tries := 1
		for ; l.AsksAgain && tries < triesMax && isUnanswered(err); tries++ {
			time.Sleep(triesPause)
			asked, err = ask(start)
		}
		done := time.Now()
		each := sample{Chain: c.number, Node: asked, AtMs: sinceEpoch(due), IsAskedAgain: tries > 1}
		if err == nil {
			each.TookMs = float64(done.Sub(start).Microseconds()) / 1000
			if done.After(end) && l.Asks != "prevotes" {
				err = errors.New("signed after its block")
			}
		}
		c.ledger.count(each, err)
		return err == nil
	}
	isContested := l.ConflictEvery > 0 && rand.IntN(l.ConflictEvery) == 0
	vote := func(kind cmtproto.SignedMsgType, extension []byte) bool {
		if isContested {
			return request(func(made time.Time) (int, error) { return c.contest(kind, made, extension) })
		}
		return request(func(made time.Time) (int, error) { return c.askAny(kind, made, extension) })
	}
	switch l.Asks {
	case "raw":
		return request(func(time.Time) (int, error) { return 0, c.askRaw(payload) })
	case "prevotes":
		return vote(cmtproto.PrevoteType, nil)
	}
	vote(cmtproto.PrevoteType, nil)
	return vote(cmtproto.PrecommitType, payload)
}

// A refusal is an answer, and a node takes it as final.
func isUnanswered(err error) bool {
	var refusal *privval.RemoteSignerError
	return err != nil && !errors.As(err, &refusal)
}

// askAny asks the first node, and the next one if that has no signer or fails. It returns the node that it asked last.
func (c *chain) askAny(kind cmtproto.SignedMsgType, made time.Time, extension []byte) (asked int, err error) {
	for at, each := range c.nodes {
		if at < len(c.nodes)-1 && !each.IsConnected() {
			continue
		}
		if asked, err = at, c.ask(each, kind, made, extension, 0); err == nil {
			break
		}
	}
	return asked, err
}

// contest has all nodes ask at once, each for a block of its own. One signature is a success.
func (c *chain) contest(kind cmtproto.SignedMsgType, made time.Time, extension []byte) (asked int, err error) {
	results := make([]chan error, len(c.nodes))
	rivals := 0
	for at, each := range c.nodes {
		if each.IsConnected() {
			rivals++
			results[at] = make(chan error, 1)
			go func() { results[at] <- c.ask(each, kind, made, extension, at) }()
		}
	}
	if rivals > 1 {
		c.ledger.countContest()
	}
	err = errors.New("no node has a signer")
	for at, result := range results {
		if result == nil {
			continue
		}
		if found := <-result; err != nil {
			asked, err = at, found
		}
	}
	if err != nil && rivals > 1 {
		err = errors.New("none of two conflicting votes was signed")
	}
	return asked, err
}

func (c *chain) ask(asked node, kind cmtproto.SignedMsgType, made time.Time, extension []byte, variant int) error {
	hash := sha256.Sum256(fmt.Append(nil, c.id, c.height, c.round, variant))
	want := cmtproto.Vote{
		Type:      kind,
		Height:    c.height,
		Round:     c.round,
		BlockID:   cmtproto.BlockID{Hash: hash[:], PartSetHeader: cmtproto.PartSetHeader{Total: 1, Hash: hash[:]}},
		Timestamp: made.UTC(),
		Extension: extension,
	}
	answer := want
	if err := asked.SignVote(c.id, &answer); err != nil {
		return err
	}
	// A node takes only the time and the signatures from an answer.
	want.Timestamp = answer.Timestamp
	c.ledger.keep(signed{c, &slot{want.Height, want.Round, kind}, answer.Signature, func() []byte { return types.VoteSignBytes(c.id, &want) }})
	if kind == cmtproto.PrecommitType {
		c.ledger.keep(signed{c, nil, answer.ExtensionSignature, func() []byte { return types.VoteExtensionSignBytes(c.id, &want) }})
	}
	return nil
}

func (c *chain) askRaw(payload []byte) error {
	bare, isBare := c.nodes[0].(*bareNode)
	if !isBare {
		return errors.New("raw bytes need a bare node")
	}
	// New bytes each time, so that no signer can answer from memory.
	message, signature, err := bare.signRawBytes("compactBlock", binary.AppendUvarint(payload, rand.Uint64()))
	if err == nil {
		c.ledger.keep(signed{c, nil, signature, func() []byte { return message }})
	}
	return err
}

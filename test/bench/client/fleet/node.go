// The end of one connection to a signer.

package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"net"

	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/crypto/encoding"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/privval"
	wire "github.com/cometbft/cometbft/proto/tendermint/privval"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
)

const answerBytesMax = 4 << 20

type chainPlan struct {
	ChainID string
	Nodes   int
	// Bare nodes are for what the client of CometBFT 0.38 cannot do: answers above 10 KiB, and Celestia's request.
	Bare bool
}

type node interface {
	IsConnected() bool
	GetPubKey() (crypto.PubKey, error)
	SignVote(chainID string, vote *cmtproto.Vote) error
}

func newNode(plan chainPlan) (node, string, error) {
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, "", err
	}
	address := "tcp://" + socket.Addr().String()
	listener := privval.NewTCPListener(socket, ed25519.GenPrivKey())
	if plan.Bare {
		return &bareNode{chainID: plan.ChainID, listener: listener}, address, nil
	}
	client, err := privval.NewSignerClient(privval.NewSignerListenerEndpoint(log.NewNopLogger(), listener), plan.ChainID)
	return client, address, err
}

// bareNode has CometBFT's encrypted connection and messages, without its client. It sends no pings.
type bareNode struct {
	chainID  string
	listener net.Listener
	conn     net.Conn
	reader   *bufio.Reader
}

func (n *bareNode) IsConnected() bool { return n.conn != nil }

func (n *bareNode) GetPubKey() (crypto.PubKey, error) {
	answer, err := n.ask(wire.Message{Sum: &wire.Message_PubKeyRequest{PubKeyRequest: &wire.PubKeyRequest{ChainId: n.chainID}}})
	if err != nil {
		return nil, err
	}
	if answer.GetPubKeyResponse() == nil {
		return nil, privval.ErrUnexpectedResponse
	}
	return encoding.PubKeyFromProto(answer.GetPubKeyResponse().PubKey)
}

func (n *bareNode) SignVote(chainID string, vote *cmtproto.Vote) error {
	request := &wire.SignVoteRequest{ChainId: chainID, Vote: vote}
	answer, err := n.ask(wire.Message{Sum: &wire.Message_SignVoteRequest{SignVoteRequest: request}})
	if err != nil {
		return err
	}
	signed := answer.GetSignedVoteResponse()
	if signed == nil {
		return privval.ErrUnexpectedResponse
	}
	if signed.Error != nil {
		return &privval.RemoteSignerError{Code: int(signed.Error.Code), Description: signed.Error.Description}
	}
	vote.Timestamp, vote.Signature, vote.ExtensionSignature = signed.Vote.Timestamp, signed.Vote.Signature, signed.Vote.ExtensionSignature
	return nil
}

// signRawBytes sends Celestia's SignRawBytesRequest. It returns the bytes that a node verifies, and the signature.
func (n *bareNode) signRawBytes(uniqueID string, raw []byte) (message, signature []byte, err error) {
	request := append(append(field(1, []byte(n.chainID)), field(2, raw)...), field(3, []byte(uniqueID))...)
	answer, err := n.exchange(field(9, request))
	if err != nil {
		return nil, nil, err
	}
	signature = answer[max(0, len(answer)-ed25519.SignatureSize):]
	if string(answer) != string(field(10, field(1, signature))) {
		return nil, nil, fmt.Errorf("expected a signature, found %q", answer)
	}
	return append([]byte("COMET::RAW_BYTES::SIGN"), delimited(request)...), signature, nil
}

func (n *bareNode) ask(request wire.Message) (answer wire.Message, err error) {
	bytes, err := request.Marshal()
	if err == nil {
		bytes, err = n.exchange(bytes)
	}
	if err == nil {
		err = answer.Unmarshal(bytes)
	}
	return answer, err
}

func (n *bareNode) exchange(request []byte) (answer []byte, err error) {
	if n.conn == nil {
		conn, err := n.listener.Accept()
		if err != nil {
			return nil, err
		}
		n.conn, n.reader = conn, bufio.NewReader(conn)
	}
	defer func() {
		if err != nil {
			n.conn.Close()
			n.conn = nil
		}
	}()
	if _, err := n.conn.Write(delimited(request)); err != nil {
		return nil, err
	}
	length, err := binary.ReadUvarint(n.reader)
	if err != nil {
		return nil, err
	}
	if length > answerBytesMax {
		return nil, fmt.Errorf("expected at most %d bytes, found %d", answerBytesMax, length)
	}
	answer = make([]byte, length)
	_, err = io.ReadFull(n.reader, answer)
	return answer, err
}

// field encodes a field of bytes in protobuf, for a number below 16.
func field(number byte, value []byte) []byte {
	return append([]byte{number<<3 | 2}, delimited(value)...)
}

func delimited(value []byte) []byte {
	return append(binary.AppendUvarint(nil, uint64(len(value))), value...)
}

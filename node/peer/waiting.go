package peer

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"io"
	"net"
	"slices"
	"time"
)

// Nodes that wait for a cluster have no certificates yet. They ask each other one question over plain TCP,
// which changes nothing and tells no secret. Both sides prove that they have the secret of the tokens:
//
//	question: magic, nonce, proof(magic, nonce)
//	answer:   magic, id, founding, proof(magic, nonce, id, founding)
//
// A member of a cluster does not know the magic, and closes the connection.
const (
	waitMagic     = "Waiting1"
	nonceBytes    = 16
	questionBytes = len(waitMagic) + nonceBytes + sha256.Size
	stateBytes    = len(Waiter{}.ID) + 1
	answerBytes   = len(waitMagic) + stateBytes + sha256.Size
	waitTimeout   = 3 * time.Second // of one question
)

// Waiter is what a node without a cluster says of itself.
type Waiter struct {
	ID       [16]byte // drawn by the process
	Founding bool     // it is about to make a cluster
}

// Why [AskWaiter] has no [Waiter] to give, though somebody listens.
var (
	ErrNoWaiter    = errors.New("the peer did not respond as a node that is waiting for a cluster")
	ErrOtherSecret = errors.New("the peer has a different auth.secret or auth.audience")
)

// AskWaiter asks whether the node at addr waits for a cluster.
func AskWaiter(ctx context.Context, addr string, p Prover) (Waiter, error) {
	limited, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	c, err := new(net.Dialer).DialContext(limited, "tcp", addr)
	if err != nil {
		return Waiter{}, errors.New(unreached(addr, err))
	}
	defer c.Close()
	defer context.AfterFunc(limited, func() { c.Close() })()

	question := append([]byte(waitMagic), make([]byte, nonceBytes)...)
	_, _ = rand.Read(question[len(waitMagic):]) // ends the process when the system gives nothing
	answer := make([]byte, answerBytes)
	if _, err = c.Write(slices.Concat(question, p.Prove(question))); err == nil {
		_, err = io.ReadFull(c, answer)
	}
	rest, ok := bytes.CutPrefix(answer, []byte(waitMagic))
	if err != nil || !ok {
		return Waiter{}, ErrNoWaiter
	}
	state, proof := rest[:stateBytes], rest[stateBytes:]
	if !p.Proves(slices.Concat(question, state), proof) {
		return Waiter{}, ErrOtherSecret
	}
	return Waiter{ID: [16]byte(state), Founding: state[stateBytes-1] != 0}, nil
}

// AnswerWaiter answers [AskWaiter] on c, and closes it. state is called after the question has come.
func AnswerWaiter(ctx context.Context, c net.Conn, p Prover, state func() Waiter) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()

	// The magic first: members wait for an answer to what they send, which may be shorter than a question.
	in := make([]byte, questionBytes)
	if _, err := io.ReadFull(c, in[:len(waitMagic)]); err != nil || string(in[:len(waitMagic)]) != waitMagic {
		return
	}
	if _, err := io.ReadFull(c, in[len(waitMagic):]); err != nil {
		return
	}
	question, proof := in[:len(waitMagic)+nonceBytes], in[len(waitMagic)+nonceBytes:]
	said := make([]byte, stateBytes+sha256.Size) // a stranger gets zeros
	if p.Proves(question, proof) {
		w := state()
		copy(said, w.ID[:])
		if w.Founding {
			said[stateBytes-1] = 1
		}
		copy(said[stateBytes:], p.Prove(slices.Concat(question, said[:stateBytes])))
	}
	_, _ = c.Write(append([]byte(waitMagic), said...)) // who asked asks again
}

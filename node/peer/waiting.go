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

	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/internal/net/network"
)

// Nodes that have not joined or created a cluster have no certificates yet. They probe each other over plain TCP with
// one request, which changes nothing and reveals no secret. Both sides prove that they have the auth secret:
//
//	request:  magic, nonce, proof(magic, nonce)
//	response: magic, id, founding, proof(magic, nonce, id, founding)
//
// A node that belongs to a cluster does not recognize the magic bytes that start the probe from a node without a
// cluster, and closes the connection.
const (
	waitMagic     = "Waiting1"
	nonceBytes    = 16
	questionBytes = len(waitMagic) + nonceBytes + sha256.Size
	stateBytes    = len(Waiter{}.ID) + 1
	answerBytes   = len(waitMagic) + stateBytes + sha256.Size
	waitTimeout   = 3 * time.Second // timeout for one request
)

// Waiter is the state that a node without a cluster reports to its peers.
type Waiter struct {
	ID       [16]byte // random ID of the process
	Founding bool     // the node is about to create a cluster, or has data for a restore or recovery
}

// Errors that [AskWaiter] returns after it has connected to the address.
var (
	ErrNoWaiter    = errors.New("the peer did not identify itself as a node that has yet to join a cluster")
	ErrOtherSecret = errors.New("the peer has a different auth.secret or auth.audience")
)

// AskWaiter checks whether the node at addr is running but has not joined or created a cluster yet.
func AskWaiter(ctx context.Context, via network.Network, addr string, p Prover) (Waiter, error) {
	limited, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	c, err := network.Dial(limited, via, addr)
	if err != nil {
		return Waiter{}, errors.New(unreached(addr, err))
	}
	defer c.Close()
	defer context.AfterFunc(limited, func() { c.Close() })()

	question := append([]byte(waitMagic), make([]byte, nonceBytes)...)
	_, _ = rand.Read(question[len(waitMagic):]) // never returns an error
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

// AnswerWaiter responds to [AskWaiter] on c and closes the connection. It calls the function `state` only after the
// request has arrived. It passes a connection from [DialWaiter] to the function `serve`, once that is authenticated.
func AnswerWaiter(ctx context.Context, c net.Conn, p Prover, state func() Waiter, serve func(net.Conn)) {
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	limit := time.AfterFunc(waitTimeout, func() { c.Close() })
	defer limit.Stop()

	// Check the magic bytes first. A cluster node may send fewer bytes than a full request and then wait for a response.
	in := make([]byte, questionBytes)
	if _, err := io.ReadFull(c, in[:len(waitMagic)]); err == nil && string(in[:len(waitMagic)]) == callMagic {
		if secure, err := acceptCall(ctx, c, p); err == nil && limit.Stop() && connlimit.Hold(c) {
			serve(secure)
		}
		return
	} else if err != nil || string(in[:len(waitMagic)]) != waitMagic {
		return
	}
	if _, err := io.ReadFull(c, in[len(waitMagic):]); err != nil {
		return
	}
	question, proof := in[:len(waitMagic)+nonceBytes], in[len(waitMagic)+nonceBytes:]
	said := make([]byte, stateBytes+sha256.Size) // an unauthenticated peer receives zeros
	if p.Proves(question, proof) {
		w := state()
		copy(said, w.ID[:])
		if w.Founding {
			said[stateBytes-1] = 1
		}
		copy(said[stateBytes:], p.Prove(slices.Concat(question, said[:stateBytes])))
	}
	_, _ = c.Write(append([]byte(waitMagic), said...)) // the peer retries on failure
}

package workload

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Hashing a password takes some 30 ms of a core, so newcomers are rare.
const (
	claimants    = 2 // who want the same name
	newcomerWait = 2 * time.Second
	sessionHeard = 5 * time.Second // how late the end of a session may be noticed
	sessionAsked = 2 * time.Second // after which a node that gets no answer about a session lets it pass for a while
)

// newcomers compete to register the same user names, and then sign out.
type newcomers struct {
	l    *Workload
	rnd  *rand.Rand
	gone []signedOut
	last time.Time // when the newest session has ended
}

type signedOut struct {
	user, session, token string
}

// run works until ctx ends.
func (n *newcomers) run(ctx context.Context) {
	for i := 0; ctx.Err() == nil; i++ {
		name := fmt.Sprintf("new%d", i)
		got := make(chan client.Grant, claimants)
		var wg sync.WaitGroup
		for range claimants {
			at := n.rnd.IntN(1 << 20)
			wg.Go(func() {
				if g, ok := n.register(ctx, name, at); ok {
					got <- g
				}
			})
		}
		wg.Wait()
		close(got)
		for g := range got {
			n.signOut(ctx, g)
		}
		n.l.pause(ctx, newcomerWait)
	}
}

// register retries a registration until it gets a definitive response.
func (n *newcomers) register(ctx context.Context, name string, at int) (g client.Grant, ok bool) {
	op := n.l.invoke(&check.Op{Kind: check.Register, User: name, MsgID: client.NewID().String()})
	body := map[string]string{"user": name, "password": op.MsgID}
	for op.Outcome = check.Unknown; op.Outcome == check.Unknown && ctx.Err() == nil; at++ {
		status, err := n.l.ask(ctx, at, http.MethodPost, "/v1/register", "", op.MsgID, body, &g)
		switch {
		case err != nil:
			n.l.backOff(ctx, 100*time.Millisecond)
		case status == http.StatusCreated:
			op.Outcome = check.OK
		case status == http.StatusConflict:
			op.Outcome = check.Refused
		default:
			n.l.backOff(ctx, time.Second)
		}
	}
	n.l.returned(op)
	return g, op.Outcome == check.OK
}

func (n *newcomers) signOut(ctx context.Context, g client.Grant) {
	ctx = context.WithValue(ctx, revokedKey{}, true) // an earlier attempt may have succeeded
	one := signedOut{user: string(g.User), session: fmt.Sprintf("%s/%s", g.User, g.Device), token: g.Token}
	op := n.l.invoke(&check.Op{Kind: check.SignOut, User: one.user, Device: one.session, Outcome: check.Unknown})
	for at := n.rnd.IntN(1 << 20); op.Outcome == check.Unknown && ctx.Err() == nil; at++ {
		status, err := n.l.ask(ctx, at, http.MethodPost, "/v1/logout", "", "", map[string]string{"refresh_token": g.Refresh}, nil)
		if err == nil && status == http.StatusOK {
			op.Outcome = check.OK
			n.gone, n.last = append(n.gone, one), time.Now()
		} else {
			n.l.backOff(ctx, 100*time.Millisecond)
		}
	}
	n.l.returned(op)
}

// final tries every revoked session on every node. It runs after the faults are removed, because a revocation cannot be
// detected while a Raft group has no leader.
func (n *newcomers) final(ctx context.Context) error {
	ctx = context.WithValue(ctx, revokedKey{}, true)
	mono.Sleep(ctx, time.Until(n.last.Add(sessionHeard+time.Second)))
	for _, one := range n.gone {
		for at, node := range n.l.c.running() {
			op := n.l.invoke(&check.Op{Kind: check.Act, User: one.user, Device: one.session, Node: node.Node})
			err := launch.Until(ctx, "the answer to an ended session", func() error {
				begun := time.Now()
				status, err := n.l.ask(ctx, at, http.MethodGet, "/v1/me", one.token, "", nil, nil)
				switch {
				case status != http.StatusUnauthorized && time.Since(begun) >= sessionAsked:
					mono.Sleep(ctx, sessionHeard)
					err = errors.Join(fmt.Errorf("%s is too slow to tell", node.Node), err)
				case err != nil:
				case status == http.StatusOK:
					op.Outcome = check.OK
				case status == http.StatusUnauthorized:
					op.Outcome = check.Refused
				default:
					err = fmt.Errorf("%s answers %d", node.Node, status)
				}
				return err
			})
			if err != nil {
				return err
			}
			n.l.returned(op)
		}
	}
	return nil
}

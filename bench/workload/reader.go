package workload

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// readersMax is the number of writing users who also get two reader devices.
const readersMax = 4

// tokensKept is the number of sync tokens that a reader keeps, to simulate a device that returns with an old token.
const tokensKept = 12

// reader is a device that syncs its user's conversation list over HTTP, with tokens of any age and on any node. It also updates
// read positions.
type reader struct {
	l      *Workload
	user   string
	device string
	marks  bool // only of users who stay
	as     launch.Operator
	rnd    *rand.Rand
	known  []synced
}

// synced is an answer whose token can be used.
type synced struct {
	op    int64
	token string
}

// newReaders creates two reader devices for some workers and for every guest.
func (l *Workload) newReaders() {
	add := func(user string, marks bool) {
		for _, device := range []string{"tablet", "laptop"} {
			r := &reader{l: l, user: user, device: device, marks: marks, as: l.Operator, rnd: rand.New(rand.NewPCG(l.cfg.Seed, uint64(2000+len(l.readers))))}
			r.as.Token = launch.Token(l.c.Secret, user, "")
			l.readers = append(l.readers, r)
		}
	}
	for _, w := range l.workers[:min(readersMax, len(l.workers))] {
		add(w.user, true)
	}
	for _, g := range l.guests {
		add(g.user, false)
	}
}

// run works until ctx ends.
func (r *reader) run(ctx context.Context) {
	for ctx.Err() == nil {
		nodes := r.l.c.serving()
		if len(nodes) > 0 {
			at := nodes[r.rnd.IntN(len(nodes))].URL
			if r.marks && r.rnd.IntN(3) == 0 {
				r.mark(ctx, at)
			} else {
				var since synced
				if i := r.rnd.IntN(tokensKept + 2); i < len(r.known) {
					since = r.known[i]
				}
				_, _ = r.sync(ctx, at, since, true) // what has no answer proves nothing
			}
		}
		r.l.pause(ctx, time.Duration(r.rnd.IntN(300))*time.Millisecond)
	}
}

// errPartial reports that a response omitted some conversations.
var errPartial = errors.New("some conversations are missing")

// sync requests the changes since an earlier response, if there is one. The response may come from deposed leaders, so it is
// recorded as weak unless the cluster is idle, or is known to have none.
func (r *reader) sync(ctx context.Context, at string, since synced, weak bool) (rows []check.Row, err error) {
	weak = weak && (r.l.c.Deposed == nil || r.l.c.Deposed())
	op := &check.Op{Kind: check.Feed, User: r.user, Device: r.device, Node: at, After: since.op, Weak: weak, Indexed: r.l.c.ListIndex, Call: r.l.Now()}
	query := url.Values{"limit": {"200"}}
	if since.token != "" {
		query.Set("token", since.token)
	}
	r.l.rec.Invoke(op)
	var answer struct {
		Token   string
		Partial bool
		Rows    []struct {
			Conv   string
			Head   uint64
			MsgNo  uint64 `json:"msg_no"`
			Read   uint64
			ReadNo uint64 `json:"read_no"`

			Version uint64
		}
	}
	err = r.as.Call(context.WithoutCancel(ctx), http.MethodGet, at+"/v1/feed?"+query.Encode(), nil, &answer)
	op.Return, op.Outcome = r.l.Now(), check.Unknown
	if err == nil {
		op.Outcome, op.Partial = check.OK, answer.Partial
		for _, row := range answer.Rows {
			op.Rows = append(op.Rows, check.Row(row))
		}
		r.known = append(r.known, synced{op.ID, answer.Token})
		r.known = r.known[max(0, len(r.known)-tokensKept):]
	}
	r.l.rec.Return(op)
	if answer.Partial {
		return nil, errPartial
	}
	return op.Rows, err
}

// mark sets the user's read position in a conversation.
func (r *reader) mark(ctx context.Context, at string) {
	op := &check.Op{Kind: check.Mark, Conv: r.l.convs[r.rnd.IntN(len(r.l.convs))], User: r.user, Device: r.device, Call: r.l.Now()}
	head := r.l.head(op.Conv)
	if head == 0 {
		return
	}
	op.Upto = 1 + r.rnd.Uint64N(head)
	r.l.rec.Invoke(op)
	body := map[string]any{"marks": []any{map[string]any{"conv": op.Conv, "read": op.Upto}}}
	err := r.as.Call(context.WithoutCancel(ctx), http.MethodPost, at+"/v1/marks", body, nil)
	op.Return, op.Outcome = r.l.Now(), check.Unknown
	if err == nil {
		op.Outcome = check.OK
	}
	r.l.rec.Return(op)
}

// finalFeeds syncs every device on the idle cluster: once with each of its tokens, and once on every node without a token.
func (l *Workload) finalFeeds(ctx context.Context) error {
	for _, conv := range l.convs { // from here on the checker knows how far each has to reach
		l.read(ctx, l.owner, &check.Op{Kind: check.Read, Conv: conv, User: owner, Device: "desk", Limit: 1}, wire.Linearizable)
	}
	nodes := l.c.serving()
	if err := l.CheckSleepers(ctx, nodes[0].URL); err != nil {
		return err
	}
	for _, r := range l.readers {
		tokens := append(slices.Clone(r.known), make([]synced, len(nodes))...)
		for i, since := range tokens {
			n := nodes[i%len(nodes)]
			err := launch.Until(ctx, fmt.Sprintf("final feed of %s from %s", r.user, n.Node), func() error {
				_, err := r.sync(ctx, n.URL, since, false)
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

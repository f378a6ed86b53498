package push

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/endpoint"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	hookEntries  = 200 // maximum entries per request
	hookBytes    = 256 << 10
	hookPause    = 100 * time.Millisecond // delay between deliveries, so that new entries are batched
	hookRetry    = time.Second
	hookLook     = time.Minute     // interval for checking that the webhook exists and this node still serves it
	hookHeld     = 5 * time.Second // interval for checking whether a webhook is active again
	hookPatience = 3 * 24 * time.Hour
	clockSkew    = 5 * time.Second // assumed maximum clock skew between nodes

	hooksMax = 10_000 // maximum number of webhooks that one node serves
	postsMax = 64     // maximum number of concurrent webhook requests
)

var errHookRemoved = errors.New("the webhook was removed, revoked or paused, or another node now serves it")

// hookID identifies a webhook.
type hookID struct {
	user   chat.UserID
	device chat.DeviceID
}

// hook is the delivery state of a webhook, which receives all entries of a user's conversations, in order within each conversation.
type hook struct {
	target
	id      hookID
	group   shard.GroupID
	held    bool // its [State] is not active; it keeps its cursors
	cursors map[chat.ConvID]chat.Seq
	known   map[shard.GroupID]uint64      // the log index up to which each Raft group has been read
	rows    map[chat.ConvID]reads.FeedRow // conversations with entries that have not been delivered yet
	late    map[chat.ConvID]pause         // backoff of conversations that could not be read or were rejected
	failing time.Time                     // when the webhook started failing; zero while it works
	rest    pause                         // backoff of the whole webhook

	narrowed map[chat.ConvID]narrowing // conversations in which a request has failed since they were last up to date
	accepted time.Time                 // when the endpoint last accepted a request
}

// narrowing finds the entry or the request size that an endpoint does not accept.
type narrowing struct {
	limit    int       // entries in the next request; 1 after a failure, and then rising
	failures int       // of the next entry, in a request of its own
	since    time.Time // the first of those failures
}

// pause is a backoff state: when to retry, and the number of failures so far.
type pause struct {
	until    time.Time
	failures int
}

// extend returns the backoff after one more failure. The delay is at least `asked`, which is the wait that the endpoint requested.
func (p pause) extend(asked time.Duration) pause {
	delay := backoff.Policy{Min: hookRetry, Max: hookLook, Jitter: true}.Delay(p.failures + 1)
	return pause{time.Now().Add(max(asked, delay)), p.failures + 1}
}

// serve starts delivering to a webhook, unless it is already being served. It returns false if the node has reached its webhook limit.
func (w *Worker) serve(ctx context.Context, id hookID, g shard.GroupID) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, served := w.hooks[id]; served {
		w.homes[id] = g
		return true
	}
	if len(w.hooks) >= hooksMax {
		if held, ok := w.full.Now(time.Now()); ok {
			w.deps.Logger.Warn("this node has reached its limit of active webhooks; other webhooks are delayed", "hooks", hooksMax, "not_logged", held)
		}
		return false
	}
	w.hooks[id], w.homes[id] = time.Time{}, g
	w.busy.Go(func() {
		for moved := true; moved; g, moved = w.leave(id, g) {
			w.follow(ctx, &hook{
				id: id, group: g, known: make(map[shard.GroupID]uint64), rows: make(map[chat.ConvID]reads.FeedRow), late: make(map[chat.ConvID]pause),
				narrowed: make(map[chat.ConvID]narrowing),
			})
		}
	})
	return true
}

// leave stops serving a webhook. If the webhook has meanwhile moved to another Raft group that this node leads, leave returns
// that group instead.
func (w *Worker) leave(id hookID, g shard.GroupID) (home shard.GroupID, moved bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if home = w.homes[id]; home != g {
		return home, true
	}
	delete(w.hooks, id)
	delete(w.homes, id)
	return g, false
}

// follow delivers to a webhook for as long as it exists and this node leads its user's Raft group.
func (w *Worker) follow(ctx context.Context, h *hook) {
	moved, stop := w.moves(h.id.user)
	defer stop()
	for {
		there, err := w.readHook(h)
		if w.mustRetry(h.group, err) && mono.Sleep(ctx, retryLeast) {
			continue
		}
		if !there {
			return
		}
		wait := w.deliver(ctx, h)
		if !mono.Sleep(ctx, hookPause) {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-moved:
		case <-time.After(wait):
		}
	}
}

// readHook reloads the webhook's registration and reports whether it still exists and has not been revoked.
func (w *Worker) readHook(h *hook) (there bool, err error) {
	v, err := w.deps.View(h.group)
	if err != nil {
		return false, err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	all, _, err := readTargets(v, h.group, h.id.user)
	at := slices.IndexFunc(all, func(t user.Target) bool { return t.Device == h.id.device })
	if err != nil || at < 0 {
		return false, err
	}
	t, err := Open(h.id.user, all[at], w.deps.Secret(), w.deps.Clock.Now())
	if err != nil || t.Kind != Hook || t.Notices {
		return false, err
	}
	if h.setMS != all[at].SetMS { // failures of the old URL do not apply to a new one
		h.rest, h.failing = pause{}, time.Time{}
		clear(h.late)
		clear(h.narrowed)
	}
	h.target, h.held = target{t.Target, h.id.device, all[at].JSON, all[at].SetMS}, t.State != Active
	if h.cursors == nil {
		h.cursors, err = user.ReadHookCursors(v, uint32(h.group), h.id.user, h.id.device)
	}
	return err == nil, err
}

// deliver posts all undelivered entries to a webhook and returns when to run again. A conversation that cannot be read or is
// rejected does not block the others.
func (w *Worker) deliver(ctx context.Context, h *hook) time.Duration {
	if h.held {
		return hookHeld
	}
	if rest := max(w.posts.Rests(h.Host()), time.Until(h.rest.until)); rest > 0 {
		return min(rest, hookLook)
	}
	all, err := readFeed(ctx, w.deps.Router, h.id.user, h.known)
	if err != nil {
		return retryLeast
	}
	for _, r := range all.rows {
		h.rows[r.Conv] = r
	}
	wait := hookLook
	if all.partial {
		wait = retryLeast
	}
	rows := slices.SortedFunc(maps.Values(h.rows), func(a, b reads.FeedRow) int {
		return cmp.Or(cmp.Compare(h.late[a.Conv].failures, h.late[b.Conv].failures), cmp.Compare(a.TimeMS, b.TimeMS), cmp.Compare(a.Conv, b.Conv))
	})
	for i := range rows {
		id := rows[i].Conv
		if rest := time.Until(h.late[id].until); rest > 0 {
			wait = min(wait, rest)
			continue
		}
		o, err := w.deliverConv(ctx, h, &rows[i])
		if errors.Is(err, errHookRemoved) {
			return 0
		}
		if err == nil && o.Result == Accepted {
			delete(h.rows, id)
			delete(h.late, id)
			delete(h.narrowed, id)
			continue
		}
		w.deps.Logger.Debug("webhook delivery failed for a conversation; will retry", "user", h.id.user, "conv", id, "host", h.Host(), "err", cmp.Or(err, o.Err))
		if errors.Is(o.Err, errFull) {
			return min(wait, o.After)
		}
		h.late[id] = h.late[id].extend(0)                        // the others go first next time, in case this conversation caused a timeout
		if err == nil && (o.Result != Rejected || o.After > 0) { // the endpoint may fail for other conversations too
			h.rest = h.rest.extend(o.After)
			return min(wait, time.Until(h.rest.until))
		}
		wait = min(wait, time.Until(h.late[id].until))
	}
	return wait
}

// deliverConv posts the entries of one conversation, in order. An error means that the conversation could not be read.
func (w *Worker) deliverConv(ctx context.Context, h *hook, r *reads.FeedRow) (o Outcome, err error) {
	after, known := h.cursors[r.Conv]
	if !known {
		after, err = w.begin(ctx, h.id.user, r.Conv, h.sinceMS(w.deps.Clock)-clockSkew.Milliseconds())
	}
	for err == nil && o.Result == Accepted && after < r.Head {
		select {
		case w.pages <- struct{}{}:
		case <-ctx.Done():
			return o, ctx.Err()
		}
		var next chat.Seq
		next, o, err = w.deliverPage(ctx, h, r.Conv, after, r.Head)
		<-w.pages
		if next == after {
			break
		}
		after = next
	}
	if chat.CodeOf(err) == chat.NotFound {
		return o, nil // the user no longer has access to the conversation
	}
	return o, err
}

// deliverPage posts the next page of entries and returns the sequence number of the last one delivered. It stops at the head that the
// user's conversation list has, because a read of a public channel continues past the user's removal.
func (w *Worker) deliverPage(ctx context.Context, h *hook, id chat.ConvID, after, head chat.Seq) (chat.Seq, Outcome, error) {
	q := reads.Query{
		Conv: id, User: h.id.user, Mode: reads.After, Seq: after, Limit: cmp.Or(h.narrowed[id].limit, hookEntries), Bytes: hookBytes,
		Freshness: reads.Freshness{Level: wire.Leader},
	}
	p, err := router.Ask(ctx, w.deps.Router, q)
	p.Entries = slices.DeleteFunc(p.Entries, func(e chat.Entry) bool { return e.Seq > head })
	if err != nil || len(p.Entries) == 0 {
		return after, Outcome{}, err
	}
	if there, err := w.readHook(h); err != nil || !there || h.held { // delivering a backlog can take much longer than a revocation may
		return after, Outcome{}, errHookRemoved
	}
	last := p.Entries[len(p.Entries)-1].Seq
	page := &wire.Reply{Type: wire.Page, Conv: p.Conv, Head: min(p.Head, head), More: p.After && last < head, Entries: p.Entries}
	if o, err := w.postPage(ctx, h, page); err != nil || o.Result != Accepted {
		return after, o, err
	}
	after = last
	if err := w.deps.Propose(ctx, h.group, user.HookCursor{User: h.id.user, Device: h.device, Conv: id, Seq: after}); err != nil {
		return after, Outcome{}, err
	}
	h.cursors[id] = after
	delete(h.late, id)
	if n, ok := h.narrowed[id]; ok {
		h.narrowed[id] = narrowing{limit: min(n.limit+n.limit/8+1, hookEntries)}
	}
	return after, Outcome{}, nil
}

// postPage posts a page. It narrows a failure to one entry, and replaces an oversized entry with a reference.
func (w *Worker) postPage(ctx context.Context, h *hook, page *wire.Reply) (Outcome, error) {
	body := wire.AppendBody(nil, page)
	o, err := w.post(ctx, h, body)
	if err != nil || o.Result == Accepted || o.Result == Gone || errors.Is(o.Err, errFull) || errors.Is(o.Err, errResting) {
		return o, err
	}
	if len(page.Entries) > 1 {
		if endpoint.ShouldSplit(o.Status, h.late[page.Conv].failures+1) {
			h.narrowed[page.Conv] = narrowing{limit: 1}
		}
		return o, nil
	}
	n, e := h.narrowed[page.Conv], &page.Entries[0]
	n.limit, n.failures = 1, n.failures+1
	if n.failures == 1 {
		n.since = time.Now()
	}
	h.narrowed[page.Conv] = n
	log := w.deps.Logger.With("user", h.id.user, "host", h.Host(), "conv", page.Conv, "seq", e.Seq, "bytes", len(body), "status", o.Status)
	if (endpoint.Attempt{Status: o.Status, Bytes: len(body), Failures: n.failures, OthersAccepted: h.accepted.After(n.since)}).Oversized() {
		reference := endpoint.AppendReference(nil, e, wire.EntryTypeName(e.Type))
		o, err = w.post(ctx, h, fmt.Appendf(nil, `{"conv":%q,"head":%d,"more":%t,"entries":[%s]}`, page.Conv, page.Head, page.More, reference))
	}
	if o.Result == Accepted {
		log.Warn("a webhook received a reference instead of a large entry; raise the endpoint's size limit")
	} else if n.failures == endpoint.PersistentFailures {
		log.Warn("an entry keeps failing at a webhook; its conversation waits until the endpoint accepts it")
	}
	return o, err
}

// post sends one webhook request. It removes the webhook if the endpoint is gone or has been failing for longer than hookPatience. A
// rejection never removes it, because any sender could cause one.
func (w *Worker) post(ctx context.Context, h *hook, body []byte) (Outcome, error) {
	asked := false
	o := w.posts.Do(h.Host(), func() Outcome {
		asked = true
		o := w.deps.Post(ctx, &h.Target, body)
		o.repeated = !h.failing.IsZero()
		w.attempts.WithLabelValues(Hook, o.Result.String()).Inc()
		return o
	})
	switch {
	case !asked:
		return o, nil
	case o.Result == Accepted:
		h.failing, h.rest, h.accepted = time.Time{}, pause{}, time.Now()
	case h.failing.IsZero():
		h.failing = time.Now()
		w.warn(&h.Target, o)
	}
	w.mu.Lock()
	w.hooks[h.id] = h.failing
	w.mu.Unlock()
	if o.Result == Gone || !h.failing.IsZero() && time.Since(h.failing) > hookPatience && endpoint.Classify(o.Status) != endpoint.Rejection {
		w.deps.Logger.Warn("removing a webhook because its endpoint is gone or has been failing for too long", "user", h.id.user, "host", h.Host(), "err", o.Err)
		return o, w.deps.Propose(ctx, h.group, user.SetTarget{User: h.id.user, Device: h.device, Was: h.json})
	}
	return o, nil
}

// begin returns the initial cursor for a conversation: the sequence number of the last entry before the time sinceMS.
func (w *Worker) begin(ctx context.Context, u chat.UserID, id chat.ConvID, sinceMS int64) (after chat.Seq, err error) {
	q := reads.Query{Conv: id, User: u, Mode: reads.Latest, Limit: hookEntries, Freshness: reads.Freshness{Level: wire.Leader}}
	for {
		p, err := router.Ask(ctx, w.deps.Router, q)
		if err != nil || len(p.Entries) == 0 {
			return after, err
		}
		first := slices.IndexFunc(p.Entries, func(e chat.Entry) bool { return e.TimeMS >= sinceMS })
		switch {
		case first < 0 && after == 0:
			return p.Entries[len(p.Entries)-1].Seq, nil
		case first < 0:
			return after, nil
		}
		after = p.Entries[first].Seq - 1
		if first > 0 || !p.Before {
			return after, nil
		}
		q.Mode, q.Seq = reads.Before, p.Entries[0].Seq
	}
}

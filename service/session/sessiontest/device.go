package sessiontest

import (
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/conform"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/wire"
)

// Wait is the timeout of every wait in a test. It is long because the machine may be busy.
const Wait = 60 * time.Second

// Verify is a fake token verifier that accepts any valid user ID as a token for that user.
func Verify(token string) (auth.Principal, error) {
	if !chat.ValidUserID(token) {
		return auth.Principal{}, chat.E("authenticate", chat.Unauthenticated, "", nil)
	}
	return auth.Principal{User: chat.UserID(token), Expires: time.Now().Add(time.Hour)}, nil
}

// Config returns the limits of a session in a test.
func Config() *session.Config {
	c := session.DefaultConfig()
	c.RetryWait = time.Millisecond
	c.ReadWait = Wait / 2 // a busy machine is no fault, and a test can still wait for a timeout
	return &c
}

// Deps returns the dependencies for a session on this cluster.
func (c *Cluster) Deps() *session.Deps {
	log := slog.New(slog.DiscardHandler)
	return &session.Deps{
		Subscriptions: &subscription.Service{
			Backend: c, Tails: c.Tails, Accesses: subscription.NewAccesses(c, log), Registry: subscription.NewRegistry(), Logger: log,
		},
		Backend: c, Marks: writes.NewMarks(c), Follow: c.Follows.OpenList,
		Verify: Verify, Registry: session.NewRegistry(), Sender: writes.NewSender(writes.SenderDeps{Backend: c}),
		Node: "n1", Logger: log,
	}
}

// UseBackend replaces the backend for both the reads and the sends of the sessions that use deps.
func UseBackend(deps *session.Deps, b session.Backend) {
	deps.Backend, deps.Subscriptions.Backend, deps.Sender = b, b, writes.NewSender(writes.SenderDeps{Backend: b})
}

// Device is a session with a fake transport that the test controls.
type Device struct {
	T testing.TB
	S *session.Session

	SkipValidation   atomic.Bool   // for load tests: do not validate frames against ws/asyncapi.json
	SkipConfirmation atomic.Bool   // do not call [session.Session.Confirm], as if the frames were still on their way
	receipt          atomic.Uint64 // the latest receipt that has not been confirmed yet

	mu    sync.Mutex // guards the following fields
	cond  *sync.Cond
	awake bool
	stuck bool
	busy  bool // a frame is being read from the session
	empty bool // the session has reported the end of its output since the device last woke up
	got   []wire.Reply
	end   *session.Ending
	gone  bool
	done  chan struct{}
}

// Connect starts a session. A goroutine reads its output until [Device.Stall] is called.
func Connect(tb testing.TB, cfg *session.Config, deps *session.Deps) *Device {
	tb.Helper()
	d := &Device{T: tb, done: make(chan struct{})}
	d.cond = sync.NewCond(&d.mu)
	d.S = session.New(tb.Context(), cfg, deps, d, "", time.Now())
	go d.pump()
	tb.Cleanup(d.Close)
	return d
}

// Login calls [Connect] and authenticates the session.
func Login(tb testing.TB, cfg *session.Config, deps *session.Deps, user, device string) *Device {
	tb.Helper()
	d := Connect(tb, cfg, deps)
	d.Send(fmt.Sprintf(`{"type":"hello","ref":9000000,"token":%q,"device":%q}`, user, device))
	d.Find("welcome", func(r *wire.Reply) bool { return r.Type == wire.Welcome })
	return d
}

// Close closes the connection abruptly.
func (d *Device) Close() {
	d.mu.Lock()
	was := d.gone
	d.gone = true
	d.cond.Broadcast()
	d.mu.Unlock()
	if was {
		return
	}
	<-d.done
	d.S.Close()
}

// Wake implements [session.Transport].
func (d *Device) Wake() {
	d.mu.Lock()
	d.awake = true
	d.cond.Broadcast()
	d.mu.Unlock()
}

// Stall stops or resumes reading the session's output. No frame is read after Stall(true) has returned.
func (d *Device) Stall(stuck bool) {
	d.mu.Lock()
	d.stuck = stuck
	d.cond.Broadcast()
	for stuck && d.busy {
		d.cond.Wait()
	}
	d.mu.Unlock()
}

func (d *Device) pump() {
	defer close(d.done)
	for {
		d.mu.Lock()
		for (!d.awake || d.stuck) && !d.gone {
			d.cond.Wait()
		}
		if d.gone {
			d.mu.Unlock()
			return
		}
		d.awake, d.empty = false, false
		d.mu.Unlock()
		for d.take() {
		}
	}
}

func (d *Device) take() bool {
	d.mu.Lock()
	if d.stuck || d.gone {
		d.awake = true
		d.mu.Unlock()
		return false
	}
	d.busy = true
	d.mu.Unlock()
	frame, end := d.S.NextFrame()
	d.mu.Lock()
	d.busy, d.empty = false, frame == nil
	defer d.mu.Unlock()
	defer d.cond.Broadcast()
	if frame == nil {
		if end != nil {
			d.end = end
		}
		return false
	}
	defer d.S.Release(frame)
	if frame.Receipt != 0 && !d.SkipConfirmation.Load() {
		d.receipt.Store(frame.Receipt)
	}
	if !d.SkipValidation.Load() {
		if err := conform.Frame("node", frame.Text); err != nil {
			d.T.Error(err)
		}
	}
	for dec := wire.NewDecoder(string(frame.Text)); dec.Next(); {
		var r wire.Reply
		if err := dec.Reply(&r); err != nil {
			d.T.Errorf("the session wrote %q: %v", frame.Text, err)
			return true
		}
		d.got = append(d.got, r)
	}
	return true
}

// Send passes a frame to the session, after confirming the errors that the device has read.
func (d *Device) Send(frame string) {
	if receipt := d.receipt.Swap(0); receipt != 0 {
		d.S.Confirm(receipt)
	}
	d.S.Receive([]byte(frame), time.Now())
}

// Await waits until ok returns true for the frames received so far.
func (d *Device) Await(what string, ok func(got []wire.Reply) bool) {
	d.T.Helper()
	deadline := time.Now().Add(Wait) // set before the timer, so that the deadline has passed when the timer fires
	timer := time.AfterFunc(Wait, d.cond.Broadcast)
	defer timer.Stop()
	d.mu.Lock()
	defer d.mu.Unlock()
	for !ok(d.got) {
		if !time.Now().Before(deadline) {
			d.T.Fatalf("%s did not come; %d frames: %+v", what, len(d.got), d.got)
		}
		d.cond.Wait()
	}
}

// AwaitIdle waits until the session knows that all its output has been read. Until then, advancing the clock makes the device look stalled.
func (d *Device) AwaitIdle() {
	d.T.Helper()
	d.Await("the end of the output", func([]wire.Reply) bool { return d.empty && !d.awake })
}

// Find waits for the first frame for which want returns true.
func (d *Device) Find(what string, want func(*wire.Reply) bool) wire.Reply {
	d.T.Helper()
	var found wire.Reply
	d.Await(what, func(got []wire.Reply) bool {
		for i := range got {
			if want(&got[i]) {
				found = got[i]
				return true
			}
		}
		return false
	})
	return found
}

// Answer waits for the response to the request ref.
func (d *Device) Answer(ref uint64) wire.Reply {
	d.T.Helper()
	return d.Find(fmt.Sprintf("the answer to %d", ref), func(r *wire.Reply) bool { return r.Ref == ref })
}

// Ending waits until the session ends, and returns the reason.
func (d *Device) Ending() session.Ending {
	d.T.Helper()
	d.Await("the end", func([]wire.Reply) bool { return d.end != nil })
	return *d.end
}

// Seqs returns the sequence numbers of the entries in got that were pushed for conv.
func Seqs(got []wire.Reply, conv chat.ConvID) []chat.Seq {
	var seqs []chat.Seq
	for i := range got {
		if got[i].Type == wire.Entries && got[i].Conv == conv {
			for _, e := range got[i].Entries {
				seqs = append(seqs, e.Seq)
			}
		}
	}
	return seqs
}

// Got returns a copy of the frames received so far.
func (d *Device) Got() []wire.Reply {
	d.mu.Lock()
	defer d.mu.Unlock()
	return append([]wire.Reply(nil), d.got...)
}

// DeliveredEntry waits until the device has received the entry seq, in a subscription or a history page.
func (d *Device) DeliveredEntry(id chat.ConvID, seq chat.Seq) (found chat.Entry) {
	d.Find(fmt.Sprint("entry ", seq), func(r *wire.Reply) bool {
		at := slices.IndexFunc(r.Entries, func(e chat.Entry) bool { return e.Seq == seq })
		if at >= 0 {
			found = r.Entries[at]
		}
		return at >= 0
	})
	found.Conv = id
	return found
}

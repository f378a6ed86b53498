package conformance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/internal/mono"
)

const (
	pollInterval = 100 * time.Millisecond
	logLinesMax  = 20
	// numberedPrefix begins the messages that the client must deliver once and in order.
	numberedPrefix = "№ "
)

// trial takes one adapter through the steps. Only its own goroutine uses it; the proxy's handlers share nothing but what a step gives them.
//
// Like a test, a step ends at its first failure: failf panics with a stepEnd, which attempt recovers. The steps then read as scripts.
type trial struct {
	ctx      context.Context //nolint:containedctx // a trial is one operation
	patience time.Duration
	cluster  *target.Target
	all      *barrier
	command  string
	name     string // begins the IDs of its users and conversations

	dir     string
	began   time.Time
	proxy   *proxy
	adapter *adapter // nil while it is not running
	node    int      // the last one that the suite has asked

	user, peer string   // the client's user, and the other member, whom the suite plays
	token      string   // in the user's token file
	conv       string   // the main conversation
	sent       []string // the numbered messages that the client has accepted for it
	canPause   bool
}

// stepEnd ends a step early.
type stepEnd struct {
	err     error
	skipped bool
}

func (t *trial) failf(format string, args ...any) { t.must(fmt.Errorf(format, args...)) }

func (*trial) must(err error) {
	if err != nil {
		panic(stepEnd{err: err})
	}
}

func (*trial) skip() { panic(stepEnd{skipped: true}) }

// attempt runs a step.
func (t *trial) attempt(s step) (result Result) {
	began := time.Now()
	defer func() {
		recovered := recover()
		end, ok := recovered.(stepEnd)
		if recovered != nil && !ok {
			panic(recovered)
		}
		result = Result{Step: s.name, Took: time.Since(began), Skipped: end.skipped, Err: t.withLog(end.err)}
	}()
	if t.proxy == nil {
		t.prepare()
	}
	s.run(t)
	t.proxy.heal()
	return result
}

func (t *trial) withLog(err error) error {
	log, _ := os.ReadFile(t.path("stderr")) // missing if the adapter has never started
	if err == nil || len(log) == 0 {
		return err
	}
	lines := strings.Split(strings.TrimSpace(string(log)), "\n")
	return fmt.Errorf("%w\nThe adapter's standard error ends with:\n%s", err, strings.Join(lines[max(0, len(lines)-logLinesMax):], "\n"))
}

func (t *trial) prepare() {
	t.dir, t.began, t.proxy = filepath.Join(t.cluster.Dir, t.name), time.Now(), newProxy(t.cluster.URLs())
	t.must(os.MkdirAll(t.path("store"), 0o700))
	t.user, t.peer = t.name+".ann", t.name+".bob"
	t.conv = t.create("team")
}

func (t *trial) close() {
	t.kill()
	if t.proxy != nil {
		t.proxy.close()
	}
}

func (t *trial) path(name string) string { return filepath.Join(t.dir, name) }

// await polls a condition until it returns nil, and otherwise fails with its last error.
func (t *trial) await(condition func() error) {
	for deadline := time.Now().Add(t.patience); ; {
		err := condition()
		if err == nil {
			return
		}
		if time.Now().After(deadline) || !mono.Sleep(t.ctx, pollInterval) {
			t.must(err)
		}
	}
}

// awaitTrue is like await, for a condition that needs no details.
func (t *trial) awaitTrue(problem string, condition func() bool) {
	t.await(func() error {
		if !condition() {
			return errors.New(problem)
		}
		return nil
	})
}

func (t *trial) kill() {
	if t.adapter != nil {
		t.adapter.kill()
		t.adapter = nil
	}
}

// restart kills any running adapter, and starts it with a user's token. For "", it gets no token.
func (t *trial) restart(user string) {
	t.kill()
	env := slices.DeleteFunc(os.Environ(), func(variable string) bool { return strings.HasPrefix(variable, "CHATNODE_") })
	env = append(env, "CHATNODE_URLS="+strings.Join(t.proxy.urls(), ","), "CHATNODE_STORE="+t.path("store"))
	if user != "" {
		t.issueToken(user)
		env = append(env, "CHATNODE_USER="+user, "CHATNODE_TOKEN_FILE="+t.path("token"))
	}
	var err error
	t.adapter, err = startAdapter(t.command, env, t.path("stderr"))
	t.must(err)
}

// issueToken replaces the token file's content with a token that differs from all earlier ones.
func (t *trial) issueToken(user string) {
	t.began = t.began.Add(-time.Second)
	t.token = t.cluster.TokenAt(user, t.began)
	t.must(os.WriteFile(t.path("token.new"), []byte(t.token), 0o600))
	t.must(os.Rename(t.path("token.new"), t.path("token")))
}

// ask gives the adapter a command, and decodes its answer into `result` unless that is nil.
func (t *trial) ask(name string, fields object, result any) error {
	ctx, cancel := context.WithTimeout(t.ctx, t.patience)
	defer cancel()
	command := object{"do": name}
	maps.Copy(command, fields)
	if err := t.adapter.ask(ctx, command, result); err != nil {
		return fmt.Errorf("command %s: %w", name, err)
	}
	return nil
}

// do gives the adapter a command that must succeed.
func (t *trial) do(name string, fields object) { t.must(t.ask(name, fields, nil)) }

func (t *trial) openViews(views ...view) {
	for _, v := range views {
		fields := object{"view": v.name()}
		if v.conv != "" {
			fields["conv"] = v.conv
		}
		if v.thread != 0 {
			fields["thread"] = v.thread
		}
		t.do("open", fields)
	}
}

func (t *trial) show(v view) (s screen) {
	t.must(t.ask("show", object{"view": v.name()}, &s))
	return s
}

// timeline is the view of the main conversation.
func (t *trial) timeline() view { return view{conv: t.conv} }

// send has the client send numbered messages to the main conversation.
func (t *trial) send(count int) {
	for range count {
		text := fmt.Sprintf("%s%d 你好 👋", numberedPrefix, len(t.sent)+1)
		t.do("send", object{"conv": t.conv, "message": object{"text": text}})
		t.sent = append(t.sent, text)
	}
}

// awaitDelivery waits until the server has each numbered message once, in order, and from the client's user.
func (t *trial) awaitDelivery() {
	t.await(func() error {
		var delivered []string
		for _, i := range t.stored(t.timeline()) {
			if i.Sender == t.user && strings.HasPrefix(i.Text, numberedPrefix) {
				delivered = append(delivered, i.Text)
			}
		}
		same := 0
		for same < min(len(delivered), len(t.sent)) && delivered[same] == t.sent[same] {
			same++
		}
		if same < max(len(delivered), len(t.sent)) {
			return fmt.Errorf("after %d correct messages, the client has accepted %q, but the server has %q", same, t.sent[same:], delivered[same:])
		}
		return nil
	})
}

// awaitMessage waits until the server has a message with a text in a view, and returns it.
func (t *trial) awaitMessage(v view, text string) (message item) {
	t.awaitTrue(fmt.Sprintf("the server does not get the message %q", text), func() bool {
		items := t.stored(v)
		i := find(items, text)
		if i >= 0 {
			message = items[i]
		}
		return i >= 0
	})
	return message
}

// awaitViews waits until each view shows what the server has, and no message waits in it.
func (t *trial) awaitViews(views ...view) {
	for _, v := range views {
		t.await(func() error {
			s := t.show(v)
			if err := s.differenceFrom(t.stored(v)); err != nil {
				return fmt.Errorf("view %s: %w", v.name(), err)
			}
			if waiting := s.waiting(); len(waiting) > 0 {
				return fmt.Errorf("view %s still shows %q as unsent", v.name(), waiting)
			}
			return nil
		})
	}
}

// settle waits until the client has delivered its messages, and the main timeline and the list are current.
func (t *trial) settle() {
	t.awaitDelivery()
	t.awaitViews(t.timeline(), list)
}

// converse checks that messages flow in both directions.
func (t *trial) converse() {
	t.say("Are you there?")
	t.send(1)
	t.settle()
}

// awaitForgotten waits until no file of the client's store contains a text.
func (t *trial) awaitForgotten(what, text string) {
	t.await(func() error {
		if path := fileContaining(t.path("store"), text); path != "" {
			return fmt.Errorf("the store still has %s in its file %s", what, filepath.Base(path))
		}
		return nil
	})
}

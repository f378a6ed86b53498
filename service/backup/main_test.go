package backup

import (
	"context"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"uuid"

	"filippo.io/age"
	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/service/backup/backuptest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func open(t *testing.T, dest string, o Options) *Repository {
	t.Helper()
	o.Getenv, o.backoff = s3test.Getenv, backoff.Policy{Min: time.Millisecond, Max: 20 * time.Millisecond}
	p, err := Open(dest, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

func take(t *testing.T, c Source, dest string) *Full {
	t.Helper()
	return must(open(t, dest, Options{}).Take(t.Context(), c))
}

func wantError(t *testing.T, err error, code chat.Code, text string) {
	t.Helper()
	if err == nil || chat.CodeOf(err) != code || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want %s with %q", err, code, text)
	}
}

// withKeys gives the options of who makes backups, and of who reads them.
func withKeys() (writing, reading Options) {
	key := must(age.GenerateX25519Identity())
	return Options{Recipients: Recipients{key.Recipient()}}, Options{Identities: Identities{key}}
}

// eachLayout runs a test once for each layout.
func eachLayout(t *testing.T, test func(*testing.T, Layout)) {
	t.Helper()
	for _, layout := range []Layout{LayoutRows, LayoutTables} {
		t.Run(string(layout), func(t *testing.T) { test(t, layout) })
	}
}

// tree lists what is below a directory; there may be none.
func tree(t *testing.T, dir string) []string {
	t.Helper()
	var all []string
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err == nil && !d.IsDir() {
			rel, _ := filepath.Rel(dir, path)
			all = append(all, filepath.ToSlash(rel))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// scene is a cluster and its place, with a clock that goes on by a millisecond whenever it is read.
type scene struct {
	*backuptest.Cluster
	*Repository
	t     *testing.T
	dest  string
	clock atomic.Int64
	convs []chat.ConvID // one in each group, of ann with bob
}

func newScene(t *testing.T, groups int, dest string, o Options) *scene {
	t.Helper()
	s := &scene{Cluster: backuptest.NewChat(t, "c-1", groups), t: t, dest: dest, convs: make([]chat.ConvID, groups)}
	s.clock.Store(time.Now().UnixMilli())
	s.Now = func() time.Time { return time.UnixMilli(s.clock.Add(1)) }
	s.reopen(o)
	for name := range strings.FieldsSeq("tea bread salt wine oil rice figs milk") {
		if g := s.GroupOf(name) - 1; s.convs[g] == "" {
			s.convs[g] = chat.ConvID(name)
			s.accept(fsmtest.Group(s.convs[g], "ann", newID(), chat.Change{User: "bob", Role: chat.Writer}))
		}
	}
	return s
}

func (s *scene) reopen(o Options) {
	o.now = s.Now
	s.Repository = open(s.t, s.dest, o)
}

func newID() chat.ClientID { return chat.ClientID(uuid.NewV4()) }

func (s *scene) pass(d time.Duration) { s.clock.Add(d.Milliseconds()) }

func (s *scene) accept(c fsm.Command) chat.Seq {
	s.t.Helper()
	res := s.Do(s.t, c)
	if res.Refused() {
		s.t.Fatalf("%+v: %+v", c, res)
	}
	return res.Ack.Seq
}

// talk sends a message in each group.
func (s *scene) talk(text string) {
	s.t.Helper()
	for _, c := range s.convs {
		s.accept(fsmtest.Send(c, "bob", newID(), text))
	}
}

func (s *scene) share(content string) chat.Seq {
	s.t.Helper()
	message := fsmtest.Send(s.convs[0], "bob", newID(), "")
	message.Attachments = []chat.Attachment{s.Upload(newID(), []byte(content))}
	return s.accept(message)
}

func redact(in chat.ConvID, by chat.UserID, seq chat.Seq) conv.Act {
	return conv.Act{Conv: in, Sender: by, Device: "phone", ClientID: newID(), Type: chat.Redact, Target: seq}
}

func (s *scene) full() *Full { return must(s.Take(s.t.Context(), s.Cluster)) }

func (s *scene) increment() time.Time {
	return must(s.Increment(s.t.Context(), s.Cluster, func(*Full) {}))
}

// content checks the groups of a state, and gives their hashes.
func (s *scene) content(state *store.State) (hashes string) {
	s.t.Helper()
	for g := range uint32(len(s.convs)) {
		v := must(must(state.Group(shard.GroupID(g + 1))).View())
		must(verify.Group(v, g+1))
		hash := must(fsm.Fingerprint(v, g+1))
		hashes += hex.EncodeToString(hash[:4]) + " "
		v.Close()
	}
	return hashes
}

// restore builds the state of a moment.
func (s *scene) restore(at time.Time) (*Point, *store.State) {
	s.t.Helper()
	pt, err := s.Point(s.t.Context(), at)
	if err != nil {
		s.t.Fatal(err)
	}
	return pt, s.build(pt)
}

func (s *scene) build(pt *Point) *store.State {
	s.t.Helper()
	state := must(store.OpenState(s.t.TempDir(), store.StateOptions{CacheBytes: 1 << 20, BufferBytes: 1 << 20}))
	s.t.Cleanup(func() { state.Close() })
	for g := range s.convs {
		if err := pt.build(s.t.Context(), must(state.Group(shard.GroupID(g+1))), func(*fsm.SlotOwnership, int64) error { return nil }); err != nil {
			s.t.Fatal(err)
		}
	}
	return state
}

// wantRestored compares the state of a moment, and gives the contents of its files and previews.
func (s *scene) wantRestored(at time.Time, want string) (contents []string) {
	s.t.Helper()
	pt, state := s.restore(at)
	if got := s.content(state); got != want {
		s.t.Errorf("at %s the groups are %s, want %s", FormatTime(at), got, want)
	}
	v := must(must(state.Group(1)).View())
	defer v.Close()
	rows.ScanFiles(v, 1, rows.FileKey{}, func(f rows.File) bool {
		for _, c := range CopiesOf(&f) {
			r, err := pt.OpenFile(s.t.Context(), c)
			if err != nil {
				s.t.Fatalf("the file of message %d: %v", f.Seq, err)
			}
			contents = append(contents, string(must(io.ReadAll(r))))
			r.Close()
		}
		return true
	})
	return contents
}

func (s *scene) wantIntact() Verified {
	s.t.Helper()
	v := must(s.Verify(s.t.Context()))
	if len(v.Faults) > 0 {
		s.t.Errorf("verify finds %q", v.Faults)
	}
	return v
}

// follower begins to follow, for tests that make the rounds themselves.
func (s *scene) follow(rounds func(ctx context.Context, f *follower)) {
	s.t.Helper()
	err := s.following(s.t.Context(), s.Cluster, func(*Full) {}, func(f *follower) error {
		rounds(s.t.Context(), f)
		return nil
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

var newest time.Time

package rebuild

import (
	"encoding/hex"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/late"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

// attempt applies a command as the router does for a request with an idempotency key.
func (c *tea) attempt(cmd fsm.Command) fsm.Attempt {
	c.t.Helper()
	encoded := fsm.Encode(nil, cmd)
	p, _ := late.Protect(encoded, late.Key{Caller: "ann", ID: newID(100)})
	a := fsm.Attempt{Command: encoded, ID: p.ID, Subjects: p.Subjects, ArrivedMS: c.Now().UnixMilli()}
	c.accept(a)
	return a
}

// TestRememberedRequestsAreRestored restores requests from a snapshot and from the log, across a slot move and into more Raft groups.
func TestRememberedRequestsAreRestored(t *testing.T) {
	c := newTea(t)
	inSnapshot := c.attempt(conv.Follow{Conv: "tea", User: "ann", Target: 2})
	c.increment()
	c.moveTo(c.other)
	inLog := c.attempt(conv.Follow{Conv: "tea", User: "ann", Target: 2, Stop: true})

	c.attempt(conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: newID(101), Type: chat.Edit, Target: 2, Text: "secret"})
	c.attempt(user.SetProfile{User: "bob", Profile: []byte("secret")})
	c.attempt(user.SetSetting{User: "bob", Name: "secret", Value: []byte("secret")})
	c.accept(conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: newID(102), Type: chat.Redact, Target: 2})
	c.accept(user.EraseAccount{User: "bob"})
	c.increment()

	point, err := c.place.Point(t.Context(), time.Time{})
	check(t, err)
	later, err := point.LaterDeletions(t.Context())
	check(t, err)
	r, err := Restore(t.Context(), point, later, Options{DataDir: t.TempDir(), Node: "r1", Log: "segment", Groups: 5})
	check(t, err)
	groups := openGroups(t, filepath.Join(r.DataDir, "state"), r.Groups)
	for key, val := range dump(t, groups) {
		if strings.Contains(key, "secret") || strings.Contains(val, hex.EncodeToString([]byte("secret"))) {
			t.Errorf("the row %q holds erased content", key)
		}
	}
	g := groups[shard.Spread(r.Groups)[shard.SlotOf("tea")]-1]
	check(t, fsm.VerifyRequests(view(t, g), uint32(g.ID())))
	for _, a := range []fsm.Attempt{inSnapshot, inLog} {
		index, term := g.Applied()
		b := g.Begin()
		results, err := newReplayer(g).machine.Apply(b, index+1, batchOf(index+1, a.ArrivedMS, a), nil)
		check(t, err)
		check(t, b.Commit(index+1, term))
		if got, err := fsm.Read[fsm.Outcome](results[0].Data); err != nil || got.Verdict != fsm.Duplicate {
			t.Errorf("the repeated request got %+v, %v, want a duplicate", got, err)
		}
	}
}

package rebuild

import (
	"fmt"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
)

// TestRevocationsAcrossASlotMove uses a webhook whose name is in the slot that moves. Its row leaves the source without being deleted.
func TestRevocationsAcrossASlotMove(t *testing.T) {
	for _, deleted := range []bool{false, true} {
		t.Run(fmt.Sprint("deleted: ", deleted), func(t *testing.T) {
			c := newTea(t)
			settings := webhook.Settings{URL: "http://127.0.0.1", Lanes: 1}
			c.accept(webhook.Put{Name: "tea", ID: 1, Secret: "s", Settings: settings, Offsets: make([]changes.Offset, shard.Slots)})
			c.accept(user.Register{User: "root", Password: "hash", Flags: user.Admin})
			c.increment()
			moment := c.Now()
			for c.Now().UnixMilli() == moment.UnixMilli() { // a restore includes the writes of that millisecond
				runtime.Gosched()
			}
			c.moveTo(c.other)
			c.accept(user.ChangeAccount{User: "root", Mask: user.Admin})
			if deleted {
				c.accept(webhook.Delete{Name: "tea"})
			}
			c.increment()

			point, err := c.place.Point(t.Context(), moment)
			check(t, err)
			later, err := point.LaterDeletions(t.Context())
			check(t, err)
			r, err := Restore(t.Context(), point, later, Options{DataDir: t.TempDir(), Node: "r1", Log: "segment", Groups: 5})
			check(t, err)
			g := openGroups(t, filepath.Join(r.DataDir, "state"), r.Groups)[shard.Spread(r.Groups)[shard.SlotOf("tea")]-1]
			if all, err := webhook.All(view(t, g), uint32(g.ID())); err != nil || (len(all) == 0) != deleted || r.Repeated.Revocations != 2-len(all) {
				t.Errorf("deleted: %v, but %d webhooks are restored after %d revocations: %v", deleted, len(all), r.Repeated.Revocations, err)
			}
			if plan, _, err := datadir.ReadPlan(disk.OS, r.DataDir); err != nil || plan.Admin == "" {
				t.Errorf("the next user to register would become an administrator: %v", err)
			}
		})
	}
}

// TestHandlesAreFreedInOtherGroups swaps two identities after the restore point. Each handle must be freed before it is claimed.
func TestHandlesAreFreedInOtherGroups(t *testing.T) {
	c := newTea(t)
	handle := user.IdentityHandle
	link := func(u, identity chat.UserID) {
		c.accept(user.ClaimHandle{Handle: handle(identity), User: u})
		c.accept(user.LinkIdentity{SessionID: user.SessionID{User: u}, Identity: identity})
	}
	swapped := map[chat.UserID]chat.UserID{"ann": "corp:bob", "bob": "corp:ann"}
	for u, identity := range swapped {
		c.accept(user.Register{User: u})
		link(u, identity)
	}
	full, err := c.place.Take(t.Context(), c.Cluster)
	check(t, err)
	c.Now = func() time.Time { return full.Ended.Add(time.Hour) }
	for u, identity := range swapped {
		c.accept(user.FreeHandle{Handle: handle(identity), User: u})
		c.accept(user.UnlinkIdentity{User: u, Identity: identity})
	}
	for u := range swapped {
		link(u, "corp:"+u)
	}
	c.increment()

	point, err := c.place.Point(t.Context(), full.Ended)
	check(t, err)
	later, err := point.LaterDeletions(t.Context())
	check(t, err)
	r, err := Restore(t.Context(), point, later, Options{DataDir: t.TempDir(), Node: "r1", Log: "segment", Groups: 7})
	check(t, err)
	groups := openGroups(t, filepath.Join(r.DataDir, "state"), r.Groups)
	for u := range swapped {
		q := user.HandleQuery{Handle: handle("corp:" + u)}
		if got := ask(t, groups[shard.Spread(r.Groups)[shard.SlotOf(q.Handle)]-1], q); got != u || len(r.Notes) > 0 {
			t.Errorf("corp:%s signs in as %q, and the notes are %q", u, got, r.Notes)
		}
	}
}

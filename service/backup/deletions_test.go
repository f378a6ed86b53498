package backup

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// TestLaterDeletions: what was deleted after the moment stays deleted and nothing else goes, whether increments or only
// a later full backup tell of it.
func TestLaterDeletions(t *testing.T) {
	for _, increments := range []bool{true, false} {
		t.Run(fmt.Sprint("increments: ", increments), func(t *testing.T) {
			s := newScene(t, 1, t.TempDir(), Options{Note: func(text string) { t.Errorf("note: %s", text) }})
			tea := s.convs[0]
			say := func(in chat.ConvID, text string) chat.Seq { return s.accept(fsmtest.Send(in, "bob", newID(), text)) }
			for _, in := range []chat.ConvID{"deleted", "expiring"} {
				s.accept(fsmtest.Group(in, "ann", newID(), chat.Change{User: "bob", Role: chat.Writer}))
				say(in, "in "+string(in))
			}
			s.accept(fsmtest.Change(tea, "ann", newID(), chat.Admin, "ida"))
			s.accept(fsmtest.Change(tea, "ann", newID(), chat.Writer, "max"))
			own, byNewAdmin, refused := say(tea, "taken back"), say(tea, "deleted by a later admin"), say(tea, "stays")
			s.accept(user.Register{User: "bob"})
			s.accept(user.Register{User: "joe"})
			s.full()
			moment := s.Now()

			s.pass(48 * time.Hour)
			s.accept(fsmtest.Change(tea, "ann", newID(), chat.Writer, "ida"))
			if res := s.Do(t, redact(tea, "ida", refused)); !res.Refused() { // which she could have done at the moment
				t.Fatal("a writer has deleted another's message")
			}
			s.accept(redact(tea, "bob", own))
			s.accept(redact(tea, "bob", say(tea, "never there")))
			s.accept(fsmtest.Change(tea, "ann", newID(), chat.Admin, "max"))
			s.accept(redact(tea, "max", byNewAdmin))
			s.accept(fsmtest.Change("deleted", "ann", newID(), chat.Owner, "bob"))
			s.accept(conv.Delete{Conv: "deleted", Actor: "bob", Device: "phone", ClientID: newID()})
			day := chat.Settings{RetentionMS: 24 * time.Hour.Milliseconds()}
			s.accept(conv.Alter{Conv: "expiring", Actor: "ann", Device: "phone", ClientID: newID(), Fields: chat.AlterRetention, Settings: day})
			s.accept(conv.Trim{Conv: "expiring", UpTo: 2})
			s.accept(user.DeleteUser{User: "joe"})
			if increments {
				s.increment()
			} else {
				s.full()
			}

			pt, state := s.restore(moment)
			group := must(state.Group(1))
			texts := func() (all []string) {
				v := must(group.View())
				defer v.Close()
				for _, in := range []chat.ConvID{tea, "deleted", "expiring"} {
					p := rows.PrefixOf(1, string(in))
					rows.ScanEntries(v, &p, 1, 100, false, func(e *rows.Stored) (bool, error) {
						if e.Type == chat.Message && !e.Erased() {
							all = append(all, string(e.Text))
						}
						return true, nil
					})
				}
				return all
			}
			if got := texts(); len(got) != 5 {
				t.Errorf("at the moment there were %q", got)
			}
			later := repeat(t, pt, group)
			if got := texts(); !cmp.Equal(got, []string{"stays"}) || later.Messages != 2 || later.Conversations != 1 || later.Users != 1 {
				t.Errorf("%q are left after %+v", got, later)
			}
			s.content(state)
		})
	}
}

// TestLaterDeletionsByTheApplication uses conversations in which no member could repeat the deletions.
func TestLaterDeletionsByTheApplication(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{Note: func(text string) { t.Errorf("note: %s", text) }})
	asApp := func(in chat.ConvID, c fsm.Command) chat.Seq { return s.accept(conv.AsApp(in, c)) }
	for _, in := range []chat.ConvID{"order", "deleted"} {
		asApp(in, fsmtest.Group(in, "backend", newID(), chat.Change{User: "bob", Role: chat.Writer}))
	}
	notice := asApp("order", fsmtest.Send("order", "backend", newID(), "a notice"))
	erased := s.accept(fsmtest.Send("order", "bob", newID(), "by bob"))
	s.full()
	moment := s.Now()

	s.pass(time.Hour)
	asApp("order", redact("order", "backend", notice))
	asApp("deleted", conv.Delete{Conv: "deleted", Actor: "backend", Device: "http", ClientID: newID()})
	s.accept(user.EraseAccount{User: "bob"})
	s.accept(conv.EraseUser{Conv: "order", User: "bob"})
	s.accept(conv.EraseBatch{Conv: "order", User: "bob", Through: erased, Seqs: []chat.Seq{erased}})
	s.increment()

	pt, state := s.restore(moment)
	group := must(state.Group(1))
	if later := repeat(t, pt, group); later.Messages != 2 || later.Conversations != 1 {
		t.Fatalf("repeated %+v, want two messages and one conversation", later)
	}
	v := must(group.View())
	defer v.Close()
	p := rows.PrefixOf(1, "order")
	for _, seq := range []chat.Seq{notice, erased} {
		if e := must(rows.ReadEntry(v, &p, seq)); !e.Erased() {
			t.Errorf("message %d has reappeared: %q", seq, e.Text)
		}
	}
	if pending := must(user.PendingErasures(v, 1, "", 10)); len(pending) != 1 || pending[0].User != "bob" {
		t.Errorf("pending erasures = %+v, want that of bob", pending)
	}
}

func TestDeletionsByAnImportAreRepeated(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{Note: func(text string) { t.Errorf("note: %s", text) }})
	extend := func(after chat.Seq, entries ...conv.ImportEntry) {
		for i := range entries {
			entries[i].TimeMS, entries[i].Sender = 1, "outsider"
		}
		s.accept(conv.Import{Conv: "old", Source: "s", After: after, Extend: true, Last: true, Entries: entries})
	}
	extend(0, conv.ImportEntry{Op: conv.ImportCreate, Kind: chat.Channel, Changes: []chat.Change{{User: "bob", Role: chat.Writer}}})
	extend(1, conv.ImportEntry{Op: conv.ImportMessage, Text: "mistake", Ref: 1}, conv.ImportEntry{Op: conv.ImportSettings, Public: true})
	s.full()
	moment := s.Now()
	s.pass(time.Hour)
	extend(3, conv.ImportEntry{Op: conv.ImportErase, Target: 2}, conv.ImportEntry{Op: conv.ImportMembers, Changes: []chat.Change{{User: "bob"}}},
		conv.ImportEntry{Op: conv.ImportSettings, Set: conv.ImportSetPublic})
	s.increment()

	pt, state := s.restore(moment)
	if later := repeat(t, pt, must(state.Group(1))); later.Messages != 1 || later.Revocations != 2 {
		t.Errorf("repeated %+v", later)
	}
	s.content(state)
}

// repeat compares each restored Raft group with all later ones, and passes the notes to the repository.
func repeat(t *testing.T, pt *Point, groups ...*store.GroupState) (sum Repeated) {
	t.Helper()
	later, spread := must(pt.LaterDeletions(t.Context())), shard.Spread(len(groups))
	scratch := &LaterState{Disk: store.LocalDisk(), Dir: t.TempDir()}
	defer scratch.Close()
	var routed []RoutedCommand
	record := func(a Amendment) {
		sum.Add(a.Repeated)
		routed = append(routed, a.Routed...)
		for _, note := range a.Notes {
			pt.repo.o.Note(note)
		}
	}
	for _, g := range groups {
		how := Repetition{From: slices.Sorted(maps.Keys(must(later.Groups())))}
		for s, owner := range spread {
			if owner == g.ID() {
				how.Slots.Add(shard.Slot(s))
			}
		}
		record(must(later.Repeat(t.Context(), g, &how, scratch)))
	}
	for g, list := range RoutedByGroup(routed, spread) {
		record(must(ApplyRouted(groups[g-1], list)))
	}
	return sum
}

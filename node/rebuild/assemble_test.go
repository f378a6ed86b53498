package rebuild

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

// live gives a world the same history whatever its groups: drawn commands, then one for each kind of row. The second half
// is only logged if tail is set.
func live(t *testing.T, w *world, seed uint64, tail bool) {
	t.Helper()
	const draws = 400
	g := fsmtest.NewGenerator(seed)
	for i := range draws {
		w.frozen = tail && i > draws/2
		cmd := g.NextWithMarks()
		if marks, ok := cmd.(conv.Marks); ok { // the others would count only where they share its group
			marks.Items = slices.DeleteFunc(marks.Items, func(i conv.MarkItem) bool { return i.Conv != marks.Conv })
			cmd = marks
		}
		w.do(t, g.Tick(), cmd)
	}
	for i := range uint64(12) {
		u, room, gone := chat.UserID(fmt.Sprint("user", i)), chat.ConvID(fmt.Sprint("room", i)), chat.ConvID(fmt.Sprint("gone", i))
		file := chat.Attachment{Name: "a", Size: 10 + i, SHA256: strings.Repeat("0f", 32), File: newID(i).String()}
		post := fsmtest.Send(room, "ann", newID(2), "look")
		post.Mentions, post.Attachments = []chat.UserID{u}, []chat.Attachment{file}
		w.do(t, g.Now,
			fsmtest.Group(room, "ann", newID(1), chat.Change{User: u, Role: chat.Writer}), post,
			conv.Alter{Conv: room, Actor: "ann", Device: "phone", ClientID: newID(3), Fields: chat.AlterRetention, Settings: chat.Settings{RetentionMS: 1e9}},
			fsmtest.Group(gone, "ann", newID(1)), conv.Delete{Conv: gone, Actor: "ann", Device: "phone", ClientID: newID(4)},
			user.Register{User: u, Password: "hash"}, user.SetTarget{User: u, Device: "phone", Target: []byte("{}")},
			user.SetHandle{User: u, Handle: string(u) + "@example.org"}, user.ClaimHandle{User: u, Handle: string(u) + "@example.org"},
			user.Register{User: u + "x"}, user.DeleteUser{User: u + "x"})
		link := user.Link{Subject: make([]byte, user.LinkNameBytes), SID: []byte(strings.Repeat("s", user.LinkNameBytes))}
		w.do(t, g.Now,
			user.SetIdentity{User: u, Identity: user.Identity{Known: true}}, user.SetActive{User: u, Active: true, Stamp: 1},
			user.MakeLinkedTicket{MakeTicket: user.MakeTicket{User: u, Number: 1, EndsMS: g.Now + 1}, EveryMS: 1, Link: link},
			user.OpenSession{User: u, Device: "laptop", Ticket: 1, Request: newID(5)},
			user.SetRecord{Roster: fmt.Sprint("roster", i), Record: user.Record{ID: newID(6), Standing: user.Standing{User: u}, Key: "k", Terms: []string{"t"}}})
		w.index++
		w.in(t, w.groupOf(string(gone)), g.Now, conv.MoveFile{Key: rows.FileOf(gone, &file), To: rows.InBucket})
	}
}

// TestRegroup: the rows are those of a cluster that has had the new number of groups all along.
func TestRegroup(t *testing.T) {
	t.Parallel()
	for seed, tt := range []struct {
		from, to int
		level    fsm.Level
	}{{3, 3, fsm.Level3}, {3, 5, fsm.Level3}, {4, 1, fsm.Level3}, {1, 7, fsm.Level2}, {2, 3, fsm.Level1}} {
		t.Run(fmt.Sprintf("%d to %d at level %d", tt.from, tt.to, tt.level), func(t *testing.T) {
			old, native := newWorld(t, tt.from, tt.level), newWorld(t, tt.to, tt.level)
			live(t, old, uint64(seed), true)
			live(t, native, uint64(seed), false)
			r, groups := built(t, old, tt.to)
			got := dump(t, groups)
			if diff := cmp.Diff(dump(t, native.states()), got); diff != "" {
				t.Errorf("rows (-native +rebuilt):\n%s", diff)
			}
			was, is := shard.Spread(tt.from), shard.Spread(tt.to)
			for s := range was {
				tail := old.tails[was[s]]
				if index, term := groups[is[s]-1].Applied(); index < tail[len(tail)-1].Index || term != worldTerm {
					t.Fatalf("group %d begins at %d of term %d, and its rows may be of index %d", is[s], index, term, tail[len(tail)-1].Index)
				}
			}
			if tt.level < fsm.Level3 {
				return
			}
			if r.Files.Missing != 12 || len(r.LostFiles) != 12 || r.LostFiles[0].Seq != 2 {
				t.Errorf("missing files: %d, %v, want the 12 that the source lacks", r.Files.Missing, r.LostFiles)
			}
			kinds := map[string]bool{}
			for key := range got {
				kinds[key[fsm.GroupBytes:][:1]], kinds[key[fsm.GroupBytes:][:2]] = true, true
			}
			const moved = "\x02 \x04 \x05 \x06 \x07 \x08 \x0c \x0d \x0f \x11 \x01B \x01D \x01E \x01F \x01I \x01L \x01R \x01T \x01U \x01V"
			for kind := range strings.SplitSeq(moved, " ") {
				if !kinds[kind] {
					t.Errorf("the test moves no row that begins with %q", kind)
				}
			}
		})
	}
}

// TestRegroupDuringAnUpgrade: one group had been raised and had not finished its backfill, the other had not been raised.
func TestRegroupDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	old := newWorld(t, 2, fsm.Level1)
	live(t, old, 1, false)
	old.index++
	old.in(t, 1, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.Level3})
	_, groups := built(t, old, 3)
	for _, g := range groups {
		r := newReplayer(g)
		if level, err := r.level(); level != fsm.Level3 || err != nil {
			t.Errorf("group %d has level %d, %v", g.ID(), level, err)
		}
		check(t, r.add(conv.Backfill{}))
		if has, err := rows.HasFeeds(view(t, g), uint32(g.ID())); !has || err != nil {
			t.Errorf("group %d does not finish its backfill: %v", g.ID(), err)
		}
	}
	dump(t, groups) // with all rows for feeds
}

func TestRegroupRefuses(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		row    string
		groups int
		code   chat.Code
	}{
		{"\xf0" + strings.Repeat("x", 20), 2, chat.UnsupportedVer}, {"\x01?", 2, chat.UnsupportedVer}, {"\x0cshort", 2, chat.UnsupportedVer},
		{"\x01D1", -1, chat.Invalid}, {"\x01D1", shard.GroupsMax + 1, chat.Invalid}, {"\x01D1", shard.GroupsBeforeLevel6 + 1, chat.Invalid},
	} {
		w, dir := newWorld(t, 1, fsm.Level3), t.TempDir()
		b, key := w.groups[0].state.Begin(), []byte("\x00\x00\x00\x01"+tt.row)
		check(t, b.Set(key, fsm.AppendChecksum(key, nil)))
		check(t, b.Commit(w.index+1, worldTerm))
		_, err := Build(t.Context(), w, Options{DataDir: dir, Node: "r1", Log: "segment", Groups: tt.groups})
		if left, _ := os.ReadDir(dir); chat.CodeOf(err) != tt.code || len(left) > 0 {
			t.Errorf("row %q into %d groups: %v, and %d files are left; want %s and none", tt.row, tt.groups, err, len(left), tt.code)
		}
	}
}

// TestEveryRowHasASlot fails when an area, or a row of the whole group, is added without a slot rule.
func TestEveryRowHasASlot(t *testing.T) {
	t.Parallel()
	hasRule := func(begin ...byte) bool {
		id := bytes.Repeat([]byte{1}, 32)
		_, _, err := fsm.SlotOfRow(slices.Concat(begin, id, []byte{0}, id)) // some keys consist of two IDs
		return err == nil
	}
	known := func(area uint64, where string) {
		if a := byte(area); !hasRule(a) && !slices.Contains([]byte{fsm.AreaStore, fsm.AreaGroup, fsm.AreaMeta, fsm.AreaEnd}, a) {
			t.Errorf("area %#02x of %s has no slot rule", area, where)
		}
	}
	for _, k := range fsm.RowKinds {
		known(uint64(k.Area), "fsm/rowkinds.go")
	}
	doc, err := os.ReadFile("../../docs/internals/key-layout.md")
	check(t, err)
	section := func(heading string) string {
		_, text, _ := strings.Cut(string(doc), "\n## "+heading+"\n")
		text, _, _ = strings.Cut(text, "\n## ")
		return text
	}
	documented := regexp.MustCompile(`(?m)^\| (0x\w\w) \|`).FindAllStringSubmatch(section("Key areas"), -1)
	for _, m := range documented {
		area, err := strconv.ParseUint(m[1], 0, 8)
		check(t, err)
		known(area, "docs/internals/key-layout.md")
	}
	found := regexp.MustCompile("(?:\n\\||,) `([A-Za-z])`").FindAllStringSubmatch(section("Per-group rows"), -1)
	for _, m := range found {
		if !hasRule(fsm.AreaGroup, m[1][0]) {
			t.Errorf("row %s of docs/internals/key-layout.md is not in fsm/rowkinds.go", m[1])
		}
	}
	if len(documented) < 15 || len(found) < 10 {
		t.Errorf("found only %d areas and %d letters in the page: this test reads the wrong places", len(documented), len(found))
	}
}

func FuzzSlotOf(f *testing.F) {
	f.Add(rows.MarkKey(nil, 1, "ann", "tea")[fsm.GroupBytes:])
	f.Add(rows.MentionKey(1, "ann", rows.Mention{TimeMS: 1, Conv: "tea", Seq: 2})[fsm.GroupBytes:])
	f.Add([]byte("\x01F"))
	f.Fuzz(func(t *testing.T, key []byte) {
		if slot, moves, err := fsm.SlotOfRow(key); slot >= shard.Slots || moves && err != nil {
			t.Errorf("SlotOfRow(%x) = %d, %v, %v", key, slot, moves, err)
		}
	})
}

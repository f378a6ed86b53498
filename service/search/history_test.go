package search_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
)

// entryCounter counts the entries that are read through a view.
type entryCounter struct {
	search.View
	entries *int
}

func (v entryCounter) count(key []byte) {
	if _, ok := rows.EntryNumber(key); ok {
		*v.entries++
	}
}

func (v entryCounter) Get(key []byte) ([]byte, bool, error) {
	v.count(key)
	return v.View.Get(key)
}

func (v entryCounter) Scan(lower, upper []byte, reverse bool, fn func(k, val []byte) (bool, error)) error {
	return v.View.Scan(lower, upper, reverse, func(k, val []byte) (bool, error) {
		v.count(k)
		return fn(k, val)
	})
}

// fill sends the entries first to last to each conversation, and indexes them. It returns the positions of the messages with the word
// "kettle", in the order of search results. The others have a word in the same index row. Several messages share each timestamp.
func (r *replica) fill(convs []chat.ConvID, first, last chat.Seq, hit func(room int, seq chat.Seq) bool) (hits []search.Place) {
	r.t.Helper()
	const batch = 50
	for ; first <= last; first += batch {
		r.ms++
		for room, id := range convs {
			r.write(int(min(batch, last-first+1)), func(i int) fsm.Command {
				seq := first + chat.Seq(i)
				text := fmt.Sprint("keys ", seq*7919)
				if hit(room, seq) {
					text, hits = "kettle", append(hits, search.Place{TimeMS: r.ms, Conv: id, Seq: seq})
				}
				return fsmtest.Send(id, "ann", r.id(), text)
			})
		}
	}
	r.follow()
	slices.SortFunc(hits, search.Place.Compare)
	return hits
}

func kettleQuery(limit int) search.Query {
	return search.Query{User: "ann", Limit: limit, Terms: search.Terms{Phrases: []string{"kettle"}}}
}

func TestRareWordReadsOnlyItsHits(t *testing.T) {
	t.Parallel()
	r := newReplica(t)
	r.write(len(rooms), func(i int) fsm.Command { return fsmtest.Group(rooms[i], "ann", r.id()) })
	want := r.fill(rooms, 2, 5000, func(room int, seq chat.Seq) bool {
		return slices.Contains([][]chat.Seq{{2, 512, 513, 3000}, {256, 514, 1025}, {257, 511, 2400}}[room], seq)
	})
	for i, hit := range want {
		q := kettleQuery(i + 1)
		if got := r.find(q); !slices.Equal(got, want) {
			t.Errorf("pages of %d have %v, want %v", q.Limit, got, want)
		}
		q.AfterMS, q.BeforeMS = hit.TimeMS, hit.TimeMS+1
		within := slices.DeleteFunc(slices.Clone(want), func(p search.Place) bool { return p.TimeMS != hit.TimeMS })
		if got := r.find(q); !slices.Equal(got, within) {
			t.Errorf("at the time %d: got %v, want %v", hit.TimeMS, got, within)
		}
	}
	v, err := r.state.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	entries := 0
	if f, err := r.index.Find(entryCounter{v, &entries}, group, kettleQuery(2)); err != nil || len(f.Hits) != 2 || entries != 2 {
		t.Errorf("found %d hits by reading %d entries (%v), want 2 and 2", len(f.Hits), entries, err)
	}
}

func TestChangingAMessageCostsTheSameInALongerHistory(t *testing.T) {
	t.Parallel()
	r := newReplica(t)
	r.apply(fsmtest.Group("tea", "ann", r.id()))
	entries := 0
	r.index.View = func(shard.GroupID) (search.View, error) {
		v, err := r.state.View()
		return entryCounter{v, &entries}, err
	}
	const segment = search.SegmentEntries
	hit := func(_ int, seq chat.Seq) bool { return seq%segment <= 1 || seq%3000 == 0 }
	want := r.fill(rooms[:1], 2, segment, hit)
	before, err := r.index.RowsPurgedWith(group, reads.PlaceOf("tea"), 700)
	if err != nil {
		t.Fatal(err)
	}
	want = append(r.fill(rooms[:1], segment+1, segment+4096, hit), want...)
	if after, err := r.index.RowsPurgedWith(group, reads.PlaceOf("tea"), 700); after != before || err != nil {
		t.Errorf("the purged range grew from %d to %d rows (%v)", before, after, err)
	}
	for _, act := range []conv.Act{{Type: chat.Edit, Target: 700, Text: "pot"}, {Type: chat.Redact, Target: segment + 700}} {
		act.Conv, act.Sender, act.Device, act.ClientID, entries = "tea", "ann", "phone", r.id(), 0
		r.write(1, func(int) fsm.Command { return act })
		r.follow()
		if entries < 512 || entries > 560 {
			t.Errorf("%v: the indexer read %d entries, want about one block of 512", act.Type, entries)
		}
	}
	for _, limit := range []int{1, 20} {
		if got := r.find(kettleQuery(limit)); !slices.Equal(got, want) {
			t.Errorf("pages of %d across two segments have %v, want %v", limit, got, want)
		}
	}
}

// indexBytes restarts the index, and returns the size of its tables.
func (r *replica) indexBytes() (size int64) {
	r.t.Helper()
	r.index.Close()
	tables, _ := filepath.Glob(filepath.Join(r.deps.Dir, "*.sst"))
	for _, name := range tables {
		info, err := os.Stat(name)
		if err != nil {
			r.t.Fatal(err)
		}
		size += info.Size()
	}
	r.index = search.Open(r.deps)
	return size
}

func TestIndexFreesTheSpaceOfErasedHistory(t *testing.T) {
	t.Parallel()
	const dayMS, last = 24 * 3600 * 1000, 8200
	for name, command := range map[string]func(id chat.ClientID) fsm.Command{
		"deleted": func(id chat.ClientID) fsm.Command {
			return conv.Delete{Conv: "tea", Actor: "ann", Device: "phone", ClientID: id}
		},
		"expired": func(id chat.ClientID) fsm.Command {
			return conv.Alter{Conv: "tea", Actor: "ann", Device: "phone", ClientID: id, Fields: chat.AlterRetention, Settings: chat.Settings{RetentionMS: dayMS}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReplica(t)
			r.deps.Groups = func() (local, others []shard.GroupID) { return []shard.GroupID{group}, nil }
			r.apply(fsmtest.Group("tea", "ann", r.id()))
			r.fill(rooms[:1], 2, last, func(int, chat.Seq) bool { return false })
			before := r.indexBytes()
			r.write(1, func(int) fsm.Command { return command(r.id()) })
			r.ms += 2 * dayMS
			for upTo := chat.Seq(0); upTo <= last; {
				r.follow()
				upTo = min(upTo+conv.TrimMax, last+1)
				r.write(1, func(int) fsm.Command { return conv.Trim{Conv: "tea", UpTo: upTo} })
			}
			r.index.Pass(t.Context())
			left, err := r.index.Rows(group, reads.PlaceOf("tea"))
			if after := r.indexBytes(); left > 1 || after > before/10 || err != nil {
				t.Errorf("%d rows and %d of %d bytes remain (%v), want only the row of the indexing progress", left, after, before, err)
			}
		})
	}
}

func TestFiltersReadOnlyTheirHits(t *testing.T) {
	t.Parallel()
	r := newReplica(t)
	do := func(c fsm.Command) { r.write(1, func(int) fsm.Command { return c }) }
	do(fsm.RaiseLevel{To: fsm.Level3})
	do(fsmtest.Group("tea", "ann", r.id(), chat.Change{User: "bob", Role: chat.Writer}))
	file := fsmtest.Send("tea", "ann", r.id(), "")
	file.Attachments = []chat.Attachment{{Name: "map.pdf", Reference: "x"}}
	do(file)
	do(fsmtest.Send("tea", "ann", r.id(), "see WWW.example.org"))
	do(fsmtest.Send("tea", "bob", r.id(), "hello"))
	do(fsmtest.Send("tea", "ann", r.id(), "a link follows"))
	r.write(2000, func(int) fsm.Command {
		return fsmtest.Send("tea", "ann", r.id(), "has file, has link: http and www are words")
	})
	r.follow()
	check := func(when string, indexed bool, want map[string][]chat.Seq) {
		t.Helper()
		v, err := r.state.View()
		if err != nil {
			t.Fatal(err)
		}
		defer v.Close()
		for text, seqs := range want {
			var got []chat.Seq
			entries, q := 0, withOperators(t, "ann", text)
			q.Limit = 10
			f, err := r.index.Find(entryCounter{v, &entries}, group, q)
			for _, h := range f.Hits {
				got = append(got, h.Seq)
			}
			if err != nil || !slices.Equal(got, seqs) || indexed && entries > 10 {
				t.Errorf("%s, %s finds %v by reading %d entries (%v), want %v", when, text, got, entries, err, seqs)
			}
		}
	}
	want := map[string][]chat.Seq{"has:file": {2}, "has:link": {3}, "from:bob": {4}, "has:file from:bob": nil, "from:ann has:link -has:file": {3}}
	check("at first", true, want)

	do(conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: r.id(), Type: chat.Edit, Target: 3, Text: "no more"})
	do(conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: r.id(), Type: chat.Edit, Target: 5, Text: "https://localhost"})
	want = map[string][]chat.Seq{"has:file": {2}, "has:link": {5}}
	check("before the edits are indexed", false, want)
	r.follow()
	check("after the edits", true, want)

	if err := r.index.Relabel(group, 8); err != nil { // the format of version 0.7.0, which has no terms for files and links
		t.Fatal(err)
	}
	r.index.ShortenSlices()
	for more := true; more; {
		check("during the upgrade", false, want)
		var err error
		if more, err = r.index.Follow(t.Context(), group); err != nil {
			t.Fatal(err)
		}
	}
	check("after the upgrade", true, want)
}

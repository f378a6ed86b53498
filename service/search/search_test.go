package search_test

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/feedcache"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const group = 1

// replica is a group with an index beside it, and a model of what the group has.
type replica struct {
	t     *testing.T
	state *store.GroupState
	log   fsmtest.Log
	model *fsmtest.Model
	index *search.Index
	lists *feedcache.Cache
	deps  search.Deps
	ms    int64
	ids   uint64
}

func newReplica(t *testing.T) *replica {
	t.Helper()
	s, err := store.OpenState(t.TempDir(), store.StateOptions{BufferBytes: 4 << 20, CacheBytes: 1 << 20, Number: rows.EntryNumber})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	g, err := s.Group(group)
	if err != nil {
		t.Fatal(err)
	}
	r := &replica{t: t, state: g, log: fsmtest.Log{Machine: fsm.New(group, conv.New())}, model: fsmtest.NewModel(), ms: fsmtest.Epoch}
	r.deps = search.Deps{
		Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler),
		View: func(shard.GroupID) (search.View, error) { return r.state.View() },
	}
	r.index, r.lists = search.Open(r.deps), feedcache.New()
	t.Cleanup(func() { r.index.Close() })
	r.apply(fsm.RaiseLevel{To: fsm.Level2})
	r.model.Raise()
	return r
}

// apply applies a command and tells the model, unless it is none of conversations.
func (r *replica) apply(c fsm.Command) fsm.Result {
	r.t.Helper()
	b := r.state.Begin()
	defer b.Close()
	r.log.Store = b
	res, err := r.log.Apply(r.ms, c)
	if err == nil {
		err = b.Commit(r.log.Index, 1)
	}
	if _, ok := c.(fsm.RaiseLevel); !ok && err == nil {
		err = r.model.Check(r.ms, fsmtest.Salt(r.log.Salts), c, res[0])
	}
	if err != nil {
		r.t.Fatalf("%+v: %v", c, err)
	}
	return res[0]
}

func (r *replica) id() chat.ClientID {
	r.ids++
	return fsmtest.ID(r.ms, r.ids)
}

func (r *replica) follow() {
	r.t.Helper()
	for more := true; more; {
		var err error
		if more, err = r.index.Follow(r.t.Context(), group); err != nil {
			r.t.Fatal(err)
		}
	}
}

// find gives all pages of a search.
func (r *replica) find(q search.Query) (all []search.Place) {
	r.t.Helper()
	for range 10_000 {
		v, err := r.state.View()
		if err != nil {
			r.t.Fatal(err)
		}
		f, err := r.index.Find(r.lists.Over(v).(reads.FeedView), group, q)
		v.Close()
		if err != nil {
			r.t.Fatal(err)
		}
		for i := range f.Hits {
			all = append(all, search.PlaceOf(&f.Hits[i]))
		}
		if f.Next == (search.Place{}) {
			return all
		}
		if q.Behind != (search.Place{}) && q.Behind.Compare(f.Next) >= 0 {
			r.t.Fatalf("the page behind %+v ends at %+v", q.Behind, f.Next)
		}
		q.Behind = f.Next
	}
	r.t.Fatal("a search has no end")
	return nil
}

// scan is find by reading everything that the model has.
func (r *replica) scan(q search.Query) (all []search.Place) {
	for id, c := range r.model.Convs {
		if q.Conv != "" && q.Conv != id {
			continue
		}
		visible := make(map[chat.Seq]bool)
		for _, e := range c.Visible(q.User) {
			visible[e.Seq] = !e.Erased()
		}
		texts := make(map[chat.Seq]string)
		for _, e := range c.Entries {
			switch {
			case e.Type == chat.Message && visible[e.Seq] && !e.Erased():
				texts[e.Seq] = e.Body.Text
			case e.Type == chat.Edit && visible[e.Seq] && texts[e.Target] != "" && !e.Erased():
				texts[e.Target] = e.Body.Text
			}
		}
		for seq, text := range texts {
			e := c.Entries[seq-1]
			ok := (len(q.Senders) == 0 || slices.Contains(q.Senders, e.Sender)) && e.TimeMS >= q.AfterMS && (q.BeforeMS == 0 || e.TimeMS < q.BeforeMS)
			for _, p := range q.Phrases {
				ok = ok && strings.Contains(" "+strings.ToLower(text)+" ", " "+strings.ToLower(p)+" ")
			}
			for _, p := range q.Prefixes {
				ok = ok && strings.Contains(" "+strings.ToLower(text), " "+strings.ToLower(p))
			}
			if ok {
				all = append(all, search.Place{TimeMS: e.TimeMS, Conv: id, Seq: seq})
			}
		}
	}
	slices.SortFunc(all, search.Place.Compare)
	return all
}

var (
	users = []chat.UserID{"ann", "bob", "cas", "dan"}
	rooms = []chat.ConvID{"tea", "soup", "bread"}
	terms = []string{"the", "kettle", "is", "ON", "茶会", "東京", "été", "now", "x1", "kettles", "kettledrum", "kettle4711", "kettle4712"}
)

// TestLikeAScan compares searches with a plain scan while messages are written, changed and
// deleted, members come and go, and the index lags, is lost, or is opened again.
func TestLikeAScan(t *testing.T) {
	t.Parallel()
	likeAScan(t, rooms, terms, 6, 100)
}

// With many conversations and rare words, summaries rule out most conversations.
func TestLongListLikeAScan(t *testing.T) {
	t.Parallel()
	var many []chat.ConvID
	var rare []string
	for i := range 90 {
		many, rare = append(many, chat.ConvID(fmt.Sprint("room", i))), append(rare, fmt.Sprint("w", i))
	}
	likeAScan(t, many, rare, 2, 30)
}

// shorten cuts letters off the last word of a text, of which two stay.
func shorten(text string, letters int) string {
	start := strings.LastIndex(text, " ") + 1
	last := []rune(text[start:])
	return text[:start] + string(last[:max(2, len(last)-letters)])
}

func likeAScan(t *testing.T, rooms []chat.ConvID, terms []string, wordsMax, searchEvery int) {
	t.Helper()
	seed := uint64(time.Now().UnixNano())
	if s := os.Getenv("SEED"); s != "" {
		fmt.Sscan(s, &seed)
	}
	t.Logf("SEED=%d", seed)
	rng := rand.New(rand.NewPCG(seed, 1))
	r := newReplica(t)
	for _, room := range rooms {
		r.apply(fsmtest.Group(room, "ann", r.id(), chat.Change{User: "bob", Role: chat.Writer}, chat.Change{User: "cas", Role: chat.Writer}))
	}
	user := func() chat.UserID { return users[rng.IntN(len(users))] }
	text := func() string {
		words := make([]string, 1+rng.IntN(wordsMax))
		for i := range words {
			words[i] = terms[min(rng.IntN(len(terms)), rng.IntN(len(terms)))]
		}
		return strings.Join(words, " ")
	}
	steps := 6000
	if testing.Short() { // as with the race detector
		steps = 2000
	}
	for n := range steps {
		r.ms += int64(rng.IntN(3)) * 1000
		room := rooms[min(rng.IntN(len(rooms)), rng.IntN(len(rooms)))]
		head := len(r.model.Convs[room].Entries)
		switch k := rng.IntN(100); {
		case k < 4:
			act := conv.Act{Conv: room, Sender: user(), Device: "phone", ClientID: r.id(), Type: chat.Edit, Target: chat.Seq(1 + rng.IntN(head)), Text: text()}
			if k < 2 {
				act.Type, act.Text = chat.Redact, ""
			}
			r.apply(act)
		case k < 6:
			r.apply(fsmtest.Change(room, "ann", r.id(), chat.Role(rng.IntN(2)*2), user()))
		default:
			r.apply(fsmtest.Send(room, user(), r.id(), text()))
		}
		switch rng.IntN(500) {
		case 0:
			r.index.Close()
			if rng.IntN(2) == 0 {
				os.RemoveAll(r.deps.Dir)
			}
			r.index = search.Open(r.deps)
		case 1, 2:
			r.follow()
		}
		if n%searchEvery != 0 {
			continue
		}
		q := search.Query{User: user(), Limit: 1 + rng.IntN(60)}
		for range 1 + rng.IntN(2) {
			p := text()
			if rng.IntN(2) == 0 {
				q.Phrases = append(q.Phrases, p)
			} else {
				q.Prefixes = append(q.Prefixes, shorten(p, rng.IntN(12)))
			}
		}
		if rng.IntN(3) == 0 {
			q.Senders = []chat.UserID{user()}
		}
		if rng.IntN(3) == 0 {
			q.AfterMS = fsmtest.Epoch + rng.Int64N(r.ms-fsmtest.Epoch+1)
		}
		if rng.IntN(3) == 0 {
			q.BeforeMS = fsmtest.Epoch + rng.Int64N(r.ms-fsmtest.Epoch+1)
		}
		if diff := cmp.Diff(r.scan(q), r.find(q)); diff != "" {
			t.Fatalf("after %d commands %+v (-scan +search)\n%s", n, q, diff)
		}
	}
}

package search_test

import (
	"context"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/content/searchquery"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// vocabulary gives words as often as people use them, a quarter of them Chinese.
type vocabulary struct {
	words []string
	zipf  *rand.Zipf
	rng   *rand.Rand
}

func newVocabulary() *vocabulary {
	v := &vocabulary{rng: rand.New(rand.NewPCG(1, 1))}
	for i := range 20_000 {
		var w strings.Builder
		if i%4 == 3 {
			for range 1 + v.rng.IntN(3) {
				w.WriteRune(rune(0x4e00 + v.rng.IntN(3500)))
			}
		} else {
			for range 2 + v.rng.IntN(8) {
				w.WriteByte(byte('a' + v.rng.IntN(26)))
			}
			w.WriteByte(' ')
		}
		v.words = append(v.words, w.String())
	}
	v.zipf = rand.NewZipf(v.rng, 1.1, 8, uint64(len(v.words)-1))
	return v
}

func (v *vocabulary) text() string {
	var b strings.Builder
	for range 3 + v.rng.IntN(25) {
		b.WriteString(v.words[v.zipf.Uint64()])
	}
	return b.String()
}

// One of eight groups of a user with 200 conversations and a million messages.
const (
	benchConversations = 25
	benchMessages      = 125_000
)

// filled is a group in which ann has many messages.
func filled(b *testing.B, messages int) (*store.GroupState, int) {
	b.Helper()
	s, err := store.OpenState(b.TempDir(), store.StateOptions{Number: rows.EntryNumber})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { s.Close() })
	g, err := s.Group(group)
	if err != nil {
		b.Fatal(err)
	}
	l := fsmtest.Log{Machine: fsm.New(group, conv.New())}
	ids, bytes := uint64(0), 0
	apply := func(ms int64, cmds ...fsm.Command) {
		t := g.Begin()
		l.Store = t
		if _, err := l.Apply(ms, cmds...); err != nil {
			b.Fatal(err)
		}
		if err := t.Commit(l.Index, 1); err != nil {
			b.Fatal(err)
		}
	}
	room := func(i int) chat.ConvID { return chat.ConvID("room" + string(rune('A'+i%20)) + string(rune('a'+i/20))) }
	apply(fsmtest.Epoch, fsm.RaiseLevel{To: fsm.Level2})
	for i := range benchConversations {
		ids++
		apply(fsmtest.Epoch, fsmtest.Group(room(i), "ann", fsmtest.ID(fsmtest.Epoch, ids)))
	}
	v := newVocabulary()
	cmds := make([]fsm.Command, 0, 100)
	for n := 0; n < messages; n += len(cmds) {
		ms := fsmtest.Epoch + int64(n)
		cmds = cmds[:0]
		for range cap(cmds) {
			ids++
			text := v.text()
			bytes += len(text)
			cmds = append(cmds, fsmtest.Send(room(v.rng.IntN(benchConversations)), "ann", fsmtest.ID(ms, ids), text))
		}
		apply(ms, cmds...)
	}
	if err := g.Barrier(); err != nil {
		b.Fatal(err)
	}
	return g, bytes
}

// processorTime is that of this process: other work on the machine does not count.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func BenchmarkSearch(b *testing.B) {
	g, bytes := filled(b, benchMessages)
	deps := search.Deps{
		Dir: b.TempDir(), Logger: slog.New(slog.DiscardHandler),
		View: func(shard.GroupID) (search.View, error) { return g.View() },
	}
	x := search.Open(deps)
	begun := processorTime(b)
	for more := true; more; {
		var err error
		if more, err = x.Follow(context.Background(), group); err != nil {
			b.Fatal(err)
		}
	}
	took := processorTime(b) - begun
	if err := x.Close(); err != nil {
		b.Fatal(err)
	}
	size := 0
	err := filepath.WalkDir(deps.Dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		i, err := e.Info()
		if err == nil {
			size += int(i.Size())
		}
		return err
	})
	if err != nil {
		b.Fatal(err)
	}
	b.Logf("%d messages: %.2f us of processor time each, %.2f bytes on disk for a byte of text", benchMessages,
		float64(took.Microseconds())/benchMessages, float64(size)/float64(bytes))
	x = search.Open(deps)
	b.Cleanup(func() { x.Close() })
	v := newVocabulary()
	word := func(from, to int, han bool) string {
		for {
			if i := from + v.rng.IntN(to-from); (i%4 == 3) == han && (!han || len(v.words[i]) >= 6) {
				return v.words[i]
			}
		}
	}
	prefix := func(from, to, letters int) string {
		w := word(from, to, false)
		return w[:min(letters, len(w)-1)] + " "
	}
	for _, q := range []struct {
		name string
		text func() string
	}{
		{"common word", func() string { return word(0, 50, false) }},
		{"rare word", func() string { return word(2000, 20_000, false) }},
		{"phrase of common words", func() string { return `"` + word(0, 50, false) + word(0, 50, false) + `"` }},
		{"phrase of rare words", func() string { return `"` + word(2000, 20_000, false) + word(2000, 20_000, false) + `"` }},
		{"two common words", func() string { return word(0, 50, false) + word(0, 50, false) }},
		{"two Chinese characters", func() string { return string([]rune(word(0, 20_000, true))[:2]) }},
		{"prefix of two letters", func() string { return prefix(0, 20_000, 2) }},
		{"prefix of a rare word", func() string { return prefix(2000, 20_000, 4) }},
		{"prefixes of two words", func() string { return prefix(0, 50, 3) + prefix(0, 2000, 3) }},
		{"prefix of one letter behind a word", func() string { return word(0, 2000, false) + prefix(0, 2000, 1) }},
	} {
		b.Run(strings.ReplaceAll(q.name, " ", "_"), func(b *testing.B) {
			hits, pages, begun := 0, 0, processorTime(b)
			for b.Loop() {
				terms, err := searchquery.Parse(q.text(), searchquery.Options{Zone: time.UTC, Prefix: strings.HasPrefix(q.name, "prefix")})
				if err != nil {
					b.Fatal(err)
				}
				query := search.Query{Terms: terms, User: "ann", Limit: 20}
				for got := 0; got < 20; pages++ {
					view, err := g.View()
					if err != nil {
						b.Fatal(err)
					}
					f, err := x.Find(view, group, query)
					view.Close()
					if err != nil {
						b.Fatal(err)
					}
					got += len(f.Hits)
					hits += len(f.Hits)
					query.Behind = f.Next
					if f.Next == (search.Place{}) {
						break
					}
				}
			}
			b.ReportMetric(float64((processorTime(b)-begun).Microseconds())/1000/float64(b.N), "cpu-ms/op")
			b.ReportMetric(float64(hits)/float64(b.N), "hits/op")
			b.ReportMetric(float64(pages)/float64(b.N), "pages/op")
		})
	}
}

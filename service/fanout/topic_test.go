package fanout

import (
	"bytes"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
)

// TestReadersKeepWhatIsDropped reads a tail while it moves on. What a reader has
// taken must stay as it was, also after the tail has let go of it.
func TestReadersKeepWhatIsDropped(t *testing.T) {
	const entries = 40 * TailEntriesMax
	top := newTopic(nil, "c")
	top.known = true
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			w := &Watch{t: top, a: top.audiences[0]}
			for last := chat.Seq(0); last < entries; {
				out, next, _, ok := w.Append(nil, last, 0, "", 1<<20)
				if !ok { // it was too slow: the log has the rest
					next = w.Head()
				}
				for i, got := range bytes.SplitAfter(out, []byte(`"},`)) {
					want := fmt.Sprintf(`"seq":%d,`, last+chat.Seq(i)+1)
					if len(out) > 0 && !bytes.Contains(got, []byte(want)) {
						t.Errorf("behind %d: entry %d is %q", last, i+1, got)
						return
					}
				}
				last = next
			}
		})
	}
	for seq := chat.Seq(1); seq <= entries; seq++ {
		top.deliver(&chat.Entry{Seq: seq, Type: chat.Message, Conv: "c", Body: chat.Body{Text: "x"}})
	}
	wg.Wait()
}

// TestDroppedEntriesAreLetGo: large entries behind which many small ones come must
// not stay in memory.
func TestDroppedEntriesAreLetGo(t *testing.T) {
	top := newTopic(nil, "c")
	top.known = true
	large := string(bytes.Repeat([]byte("x"), TailBytesMax/4))
	for seq := chat.Seq(1); seq <= 4000; seq++ {
		e := chat.Entry{Seq: seq, Type: chat.Message, Conv: "c", Body: chat.Body{Text: "x"}}
		if seq%1000 > 900 {
			e.Body.Text = large
		}
		top.deliver(&e)
		held := 0
		for _, t := range top.tail {
			held += len(t.json)
		}
		if held != top.bytes || held > TailBytesMax || top.dropped > TailBytesMax {
			t.Fatalf("seq %d: %d bytes held, %d counted, %d dropped and still there; at most %d", seq, held, top.bytes, top.dropped, TailBytesMax)
		}
	}
}

// TestTailIsLongForRoundsOnly: what is between two rounds is kept for them, and let go then.
func TestTailIsLongForRoundsOnly(t *testing.T) {
	top := newTopic(nil, "c")
	top.planned = true // nobody comes for the next round
	everybody := top.audiences[0]
	for range roundsFrom {
		everybody.watchers[new(Watch)] = struct{}{}
	}
	seq := chat.Seq(0)
	say := func(n int) {
		for range n {
			seq++
			top.deliver(&chat.Entry{Seq: seq, Type: chat.Message, Conv: "c", Body: chat.Body{Text: "x"}})
		}
	}
	everybody.roundAt = mono.Now() + int64(time.Hour)
	say(3 * TailEntriesMax)
	if n := len(top.tail); n != 3*TailEntriesMax {
		t.Errorf("the tail holds %d entries before their round, want all %d", n, 3*TailEntriesMax)
	}
	for range 3 {
		everybody.roundAt = 0
		say(1)
	}
	if n := len(top.tail); n > TailEntriesMax {
		t.Errorf("the tail holds %d entries after their round, want at most %d", n, TailEntriesMax)
	}
}

// TestReadWithReclaimedEntries checks that a topic that has missed the deletion of its conversation does not wait for entries that are gone.
func TestReadWithReclaimedEntries(t *testing.T) {
	top := newTopic(nil, "c")
	top.jump(5)
	if _, more := top.addRead([]chat.Entry{{Conv: "c", Seq: 16}, {Conv: "c", Seq: 17}}, 17, true); more || top.last != 17 || top.access != 17 {
		t.Errorf("more = %v, last = %d, access = %d; want the topic at entry 17", more, top.last, top.access)
	}
}

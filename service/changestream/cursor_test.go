package changestream

import (
	"reflect"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/changes"
)

var example = Cursor{Cluster: "c-1", First: 4093, Offsets: []changes.Offset{1, 300, 1 << 40}}

func TestDamagedCursorsAreRejected(t *testing.T) {
	text := example.String()
	if got, err := ParseCursor(text); err != nil || !reflect.DeepEqual(got, example) {
		t.Fatalf("parsed %+v, %v", got, err)
	}
	damaged := []string{text + "AAAA", Cursor{Cluster: "c-1", First: 4095, Offsets: example.Offsets}.String(), Cursor{Cluster: "c-1"}.String()}
	for i := range len(text) - 1 {
		damaged = append(damaged, text[:i], text[:i]+string(text[i]^1)+text[i+1:])
	}
	for _, d := range damaged {
		if got, err := ParseCursor(d); chat.CodeOf(err) != chat.Invalid {
			t.Errorf("%q was parsed as %+v, %v", d, got, err)
		}
	}
}

func FuzzParseCursor(f *testing.F) {
	f.Add(example.String())
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseCursor(text)
		if err != nil {
			return
		}
		if slots, err := ParseSlots(c.Slots().String()); err != nil || slots != c.Slots() {
			t.Errorf("the cursor covers %v: %v", c.Slots(), err)
		}
	})
}

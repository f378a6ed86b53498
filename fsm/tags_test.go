package fsm_test

import (
	"encoding/hex"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

func TestAllow(t *testing.T) {
	send := fsm.Encode(nil, fsmtest.Send("c1", "ann", fsmtest.IDv4(1), "text"))
	tests := []struct {
		name  string
		holds fsm.Level
		cmd   []byte
		want  chat.Code
	}{
		{"of this level", 1, send, chat.OK},
		{"of an earlier one", fsm.LevelMax + 1, send, chat.OK},
		{"of a later one", 0, send, chat.Busy},
		{"unknown, which is for others to refuse", 0, fsmtest.Wrap(98, nil), chat.OK},
		{"nothing", 0, nil, chat.OK},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := chat.CodeOf(tt.holds.Allow(tt.cmd)); got != tt.want {
				t.Errorf("Allow at level %d = %q, want %q", tt.holds, got, tt.want)
			}
		})
	}
}

func TestGoldenRaiseLevel(t *testing.T) {
	if got := hex.EncodeToString(fsm.Encode(nil, fsm.RaiseLevel{To: 1})); got != "c20c020801" {
		t.Errorf("Encode = %s", got)
	}
}

// TestNoTagIsAboveTheNewestLevel: no cluster could use such a command.
func TestNoTagIsAboveTheNewestLevel(t *testing.T) {
	for tag := range fsm.Tag(1000) {
		if l := fsm.LevelOf(tag); l > fsm.LevelMax {
			t.Errorf("tag %d came with level %d, and the newest is %d", tag, l, fsm.LevelMax)
		}
	}
}

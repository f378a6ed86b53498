package fsm_test

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/fsm"
)

// releasedCommands lists the command tags that each released feature level introduced. They are
// numbers rather than constants because the numbers are what Raft logs store. Add a row when a
// level is released, and never edit an existing row.
var releasedCommands = map[fsm.Level][]fsm.Tag{
	fsm.Level1: {
		1, 2, 3, 100, 101, 102, 103, 104, 105, 106, 200,
	},
	fsm.Level2: {
		4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 107, 201, 202, 300, 301, 302, 303, 304, 305, 306, 307, 308, 309, 310, 311,
		312, 313, 314, 315, 320, 321,
	},
	fsm.Level3: {
		14, 15, 17, 18, 19, 21, 22, 23, 30, 31, 40, 41, 42, 108, 109, 110, 111, 115, 120, 121, 122, 123, 124, 126,
		127, 128, 129, 210, 211, 212, 213, 214, 326, 340, 350, 351, 352, 353, 354, 360, 361, 362,
	},
	fsm.Level4: {
		43, 44, 45, 46, 47, 48, 49, 50, 51, 54, 55, 58, 59, 65, 66, 67, 68, 72, 73, 74, 75, 78, 83, 220, 221, 355,
		363, 366, 367, 370, 371, 372, 380, 381, 382, 383, 384, 385, 390,
	},
}

// TestReleasedLevelsAreFrozen fails if a command is added to, removed from or moved between
// released levels. Nodes of those releases would stop at a command that they do not know.
func TestReleasedLevelsAreFrozen(t *testing.T) {
	current := map[fsm.Level][]fsm.Tag{}
	for tag := range fsm.Tag(1 << 16) {
		if level := fsm.LevelOf(tag); level != 0 {
			current[level] = append(current[level], tag)
		}
	}
	for level, want := range releasedCommands {
		if got := current[level]; !slices.Equal(got, want) {
			t.Errorf("feature level %d is released, so its commands must not change; new commands belong to the newest level\n got: %v\nwant: %v", level, got, want)
		}
	}
}

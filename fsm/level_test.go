package fsm_test

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/releaselist"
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
	fsm.Level5: {
		84, 85, 86, 87, 88, 89, 230, 231, 240, 247, 248, 391, 392, 393, 394, 395, 400, 401, 402, 403, 404, 405,
	},
	fsm.Level6: {
		94, 95, 96, 97, 130, 250, 251, 252, 415, 430, 431, 432, 440, 470, 471, 472, 473, 510, 520,
	},
	fsm.Level7: {
		76, 521, 522, 523, 524, 525, 560, 561, 562, 563, 564,
	},
	fsm.Level8: {
		600, 601, 620, 621, 630, 640, 641, 642,
	},
	fsm.Level9: {
		406, 700, 701, 710, 720, 721, 740, 741, 760, 761, 780, 781, 782, 783, 784, 799,
	},
}

// releasedRows is like releasedCommands for [fsm.RowKinds]. Each number is an area followed by a kind.
var releasedRows = map[fsm.Level][]uint16{
	fsm.Level1: {
		0x014c, 0x0201, 0x0202, 0x0203, 0x0205, 0x0206, 0x0207, 0x0363, 0x0367, 0x036e, 0x0373, 0x0378,
	},
	fsm.Level2: {
		0x0142, 0x0144, 0x0145, 0x0150, 0x0152, 0x0154, 0x0208, 0x0209, 0x020a, 0x020b, 0x0361, 0x0401, 0x0500, 0x0601, 0x0602, 0x0603,
		0x0604, 0x0605, 0x0606, 0x0607, 0x0608, 0x0609, 0x060a, 0x0700, 0x0800, 0x0c00,
	},
	fsm.Level3: {
		0x0146, 0x0149, 0x014d, 0x0155, 0x0156, 0x020c, 0x020e, 0x020f, 0x0210, 0x0211, 0x0212, 0x0213, 0x0214, 0x021a, 0x021c, 0x0362,
		0x036b, 0x036c, 0x036d, 0x0374, 0x060e, 0x0611, 0x0612, 0x0613, 0x0616, 0x0900, 0x0d00, 0x0f00, 0x1101, 0x1102, 0x1103, 0x1104,
		0x1105, 0x1106,
	},
	fsm.Level4: {
		0x0141, 0x0143, 0x014a, 0x014b, 0x014e, 0x014f, 0x0158, 0x0220, 0x0224, 0x0227, 0x0228, 0x0229, 0x022a, 0x022b, 0x022e, 0x0230,
		0x0231, 0x0621, 0x0624, 0x0627, 0x1107, 0x1108, 0x1109, 0x110a, 0x110b, 0x1200, 0x1300, 0x1500,
	},
	fsm.Level5: {
		0x0147, 0x0151, 0x0157, 0x0159, 0x0232, 0x0233, 0x0234, 0x0239, 0x023c, 0x023d, 0x0630, 0x0631, 0x0634, 0x0635, 0x1700, 0x1800,
		0x1b00,
	},
	fsm.Level6: {
		0x0148, 0x015a, 0x0644, 0x0645, 0x2b00, 0x2c00, 0x2d00, 0x2e00, 0x2f00, 0x3000, 0x3600, 0x3c00, 0x3d00,
	},
	fsm.Level7: {
		0x0248, 0x0646, 0x3e00, 0x4801, 0x4802,
	},
	fsm.Level8: {
		0x0652, 0x5200,
	},
	fsm.Level9: {
		0x0658, 0x5800,
	},
}

// TestEveryReleasedLevelIsListed fails if a release was recorded without freezing its feature level and starting the next one.
func TestEveryReleasedLevelIsListed(t *testing.T) {
	for _, r := range releaselist.All(t, "..") {
		level := fsm.Level(r.Level)
		_, hasCommands := releasedCommands[level]
		_, hasRows := releasedRows[level]
		if !hasCommands || !hasRows {
			t.Errorf("%s has released feature level %d: add it to releasedCommands and releasedRows", r.Version, level)
		}
		if level >= fsm.LevelMax {
			t.Errorf("%s has released feature level %d: add the next one to level.go", r.Version, level)
		}
	}
}

// TestReleasedRowsAreFrozen fails if a kind of row is added to, removed from or moved between released levels.
func TestReleasedRowsAreFrozen(t *testing.T) {
	current := map[fsm.Level][]uint16{}
	for _, k := range fsm.RowKinds {
		current[k.Level] = append(current[k.Level], uint16(k.Area)<<8|uint16(k.Kind))
	}
	for level, want := range releasedRows {
		if got := slices.Sorted(slices.Values(current[level])); !slices.Equal(got, want) {
			t.Errorf("feature level %d is released, so its rows must not change; new rows belong to the newest level\n got: %#04x\nwant: %#04x", level, got, want)
		}
	}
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

package fsm

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/invariant"
)

// Level is a feature level: a version of the rules by which a Raft group applies its log and
// stores its rows. The level of a Raft group changes only through [RaiseLevel], which is proposed
// once every replica supports the new level. Until then, a node can be downgraded.
type Level uint32

// The feature levels. A released level is frozen: its commands, rows and results never change.
// test/compat/released.txt says which release introduced each of them. New commands, rows and peer
// messages belong to the newest level, which is not released. Give a new command that level in
// tags.go, and describe the feature in levelfeatures.go.
const (
	Level1      Level = 1
	Level2      Level = 2
	Level3      Level = 3
	Level4      Level = 4
	Level5      Level = 5
	Level6      Level = 6
	Level7      Level = 7
	Level8      Level = 8
	Level9      Level = 9
	Level10     Level = 10
	levelNewest       = Level10

	// LevelMax is the highest feature level that this binary supports.
	LevelMax = levelNewest + levelsAhead
)

// Require returns an error with the code [chat.Invalid] if l is below the level that a feature needs. The feature is a singular noun
// phrase, such as "erasing a user".
func (l Level) Require(need Level, op, feature string) error {
	return l.RequireAs(chat.Invalid, need, op, feature)
}

// RequireAs is like [Level.Require], for requests that were released with another error code.
func (l Level) RequireAs(code chat.Code, need Level, op, feature string) error {
	if l >= need {
		return nil
	}
	return chat.E(op, code, need.RequiredBy(feature), nil).WithReason(chat.ReasonUpgradeRequired)
}

// RequiredBy returns the message of [Level.Require], for protocols that have their own error format.
func (l Level) RequiredBy(feature string) string {
	return fmt.Sprintf("%s requires feature level %d; an operator can enable it with chatnode upgrade --finalize", feature, l)
}

// Allow returns an error if the encoded command requires a higher feature level than l. The error
// has the retryable code [chat.Busy], because the level may already have been raised on other nodes.
func (l Level) Allow(cmd []byte) error {
	if l >= LevelMax {
		return nil // this binary cannot encode a command of a higher level
	}
	if need := Needs(cmd); need > l {
		return l.tooLow(need)
	}
	return nil
}

const levelRetry = time.Second

func (l Level) tooLow(need Level) error {
	return &chat.Error{
		Op: "propose", Code: chat.Busy, Reason: chat.ReasonUpgradeRequired, RetryAfter: levelRetry,
		Msg: fmt.Sprintf("this operation requires feature level %d, but the cluster is at level %d; run \"chatnode upgrade\" for the next step", need, l),
	}
}

// levelOrder returns the byte order of the row that stores a Raft group's feature level. Raft
// group 0 has used a different order from the others since the first release.
func levelOrder(group uint32) binary.ByteOrder {
	if group == 0 {
		return binary.LittleEndian
	}
	return binary.BigEndian
}

func levelKey(group uint32) []byte { return append(AppendPrefix(nil, group, AreaGroup), 'L') }

// ReadLevel returns the stored feature level of a Raft group, or Level1 if none is stored. A level
// above [LevelMax] is an error, because even known commands may behave differently at that level.
func ReadLevel(r Reader, group uint32) (Level, error) {
	key := levelKey(group)
	val, ok, err := r.Get(key)
	if err != nil || !ok {
		return Level1, err
	}
	body, err := VerifyChecksum(key, val)
	if err != nil {
		return 0, err
	}
	if len(body) != 4 {
		return 0, chat.E("read level", chat.Corrupt, "the stored feature level is malformed", nil)
	}
	level := Level(levelOrder(group).Uint32(body))
	if level < Level1 || level > LevelMax {
		return 0, invariant.Broken("the stored state has a feature level that this version does not support", "level", level, "known", LevelMax)
	}
	return level, nil
}

// WriteLevel stores the feature level of a Raft group.
func WriteLevel(w Writer, group uint32, level Level) error {
	key, val := levelKey(group), make([]byte, 4)
	levelOrder(group).PutUint32(val, uint32(level))
	return w.Set(key, AppendChecksum(key, val))
}

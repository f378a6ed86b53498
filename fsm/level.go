package fsm

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/invariant"
)

// Level counts the releases of the log's rules. A group's level rises only by
// [RaiseLevel], proposed once every replica can read it.
type Level uint32

// The levels. Add one with the first command or row that it brings, and say in
// [Level.Brings] what that is.
const (
	Level1      Level = 1
	Level2      Level = 2
	Level3      Level = 3
	levelNewest       = Level3

	// LevelMax is the newest level that this binary reads.
	LevelMax = levelNewest + levelsAhead
)

// Brings says what a level is good for, to those who decide about an upgrade; "" when
// this binary does not know it.
func (l Level) Brings() string {
	switch {
	case l > LevelMax:
		return ""
	case l > levelNewest:
		return "a probe for tests of upgrades"
	case l == Level3:
		return "counts that follow deletions; invitations that end with their maker's rights; no lifetime limits on edits and returns; all emoji; " +
			"TLS between nodes without set-up, one-use join tokens, an audit"
	case l == Level2:
		return "user ids of identity providers, up to 120 characters; accounts; feeds of conversations with what is unread"
	case l == Level1:
		return "conversations"
	}
	return ""
}

// Allow refuses an encoded command that came with a later level than the one that
// holds. The answer is busy: the level may be on its way here.
func (l Level) Allow(cmd []byte) error {
	if l >= LevelMax {
		return nil // all that this binary can make
	}
	v, _ := consumeVarint(cmd)
	if need := LevelOf(Tag(v >> 3)); need > l {
		return l.tooLow(need)
	}
	return nil
}

const levelRetry = time.Second

func (l Level) tooLow(need Level) error {
	return &chat.Error{
		Op: "propose", Code: chat.Busy, RetryAfter: levelRetry,
		Msg: fmt.Sprintf("this needs level %d and the cluster has level %d: chatnode upgrade says how it gets there", need, l),
	}
}

// levelOrder is the order of the bytes in the row of a group's level: group 0 has had
// another one since the first release.
func levelOrder(group uint32) binary.ByteOrder {
	if group == 0 {
		return binary.LittleEndian
	}
	return binary.BigEndian
}

func levelKey(group uint32) []byte { return append(AppendPrefix(nil, group, AreaGroup), 'L') }

// ReadLevel reads a group's level: Level1 until another was written. One that this
// binary does not know is an error: commands that it does know may mean something else.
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
		return 0, chat.E("read level", chat.Corrupt, "the row of the level is malformed", nil)
	}
	level := Level(levelOrder(group).Uint32(body))
	if level < Level1 || level > LevelMax {
		return 0, invariant.Broken("this version can read the state", "level", level, "known", LevelMax)
	}
	return level, nil
}

// WriteLevel writes a group's level.
func WriteLevel(w Writer, group uint32, level Level) error {
	key, val := levelKey(group), make([]byte, 4)
	levelOrder(group).PutUint32(val, uint32(level))
	return w.Set(key, AppendChecksum(key, val))
}

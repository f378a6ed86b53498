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
// tags.go, and name the feature in [Level.Brings].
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

	// LevelServed is the level of the previous release. Users are served from this level on, and only with peers that support it. Code
	// outside the state machines, the Raft log, backups and restores therefore never checks for it, or for a lower one.
	LevelServed = Level9
)

// Served returns the error for users of a cluster whose level l is below [LevelServed].
func (l Level) Served() error {
	if l >= LevelServed {
		return nil
	}
	return chat.E("serve", chat.Unavailable, fmt.Sprintf("the cluster uses feature level %d, and this version serves users only from level %d on: "+
		"an operator must run chatnode upgrade --finalize", l, LevelServed), nil).WithReason(chat.ReasonUpgradeRequired)
}

// TooOldAdvice says what to do about a process that does not support [LevelServed].
const TooOldAdvice = "this version runs only beside 0.9.0 or later: upgrade all nodes to 0.9.0 and finalize first, " +
	"or stop all nodes and front-ends, and upgrade them together"

// Brings returns what l adds to the level before it, for an operator who decides whether to finalize an upgrade.
func (l Level) Brings() string {
	switch {
	case l <= LevelServed:
		return "serving users with this version"
	case l > levelNewest:
		return "a probe for tests of upgrades"
	}
	return "replies that are unread for everyone in a ticket or a small group conversation without a title; " +
		"sealed secrets of authenticator apps and webhooks; pausing the webhooks and push subscriptions of a leaked auth secret; " +
		"expiry of push subscriptions without a session; filtering conversation lists by name or for archived channels"
}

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

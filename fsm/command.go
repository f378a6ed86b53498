package fsm

import (
	"fmt"
	"math"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/chatnode/chatnode/chat"
)

// Limits of what is replicated.
const (
	CommandBytesMax  = 1 << 20 // one encoded command
	BatchCommandsMax = 512
	BatchBytesMax    = 1 << 20 // of a batch with more than one command
)

// Command is one command of a machine.
//
// It is encoded as one protobuf field: the tag, a length, and the message of the command.
type Command interface {
	// Tag is the number of the command.
	Tag() Tag
	// AppendBody appends the encoded message of the command to dst.
	AppendBody(dst []byte) []byte
}

// Encode appends the encoded command to dst. The body is written where it will
// be when its length takes three bytes, and moved when it takes fewer.
func Encode(dst []byte, c Command) []byte {
	const room = 3
	dst = protowire.AppendTag(dst, protowire.Number(c.Tag()), protowire.BytesType)
	start := len(dst)
	dst = c.AppendBody(append(dst, make([]byte, room)...))
	body := dst[start+room:]
	n := protowire.SizeVarint(uint64(len(body)))
	if n > room {
		return protowire.AppendBytes(dst[:start], append([]byte(nil), body...))
	}
	protowire.AppendVarint(dst[:start], uint64(len(body)))
	copy(dst[start+n:], body)
	return dst[:start+n+len(body)]
}

// Deferrable reports whether an encoded command may wait for a fraction of a second to share a Raft log entry with others. No user waits for
// the result of such a command, and no sender proposes them one after another.
func Deferrable(cmd []byte) bool {
	tag := tagOf(cmd)
	return tag == TagMarks || tag == TagPushed
}

// recordBytesMax is far below the size of a full batch of records, after which the sender has more to propose.
const recordBytesMax = 2 << 10

// BrieflyDeferrable is like [Deferrable], and includes commands that may wait only if another entry is likely to follow very soon.
func BrieflyDeferrable(cmd []byte) bool {
	return Deferrable(cmd) || tagOf(cmd) == TagDue && len(cmd) <= recordBytesMax
}

// BriefDeferral is the longest wait of a [BrieflyDeferrable] command in a busy Raft group.
const BriefDeferral = 180 * time.Millisecond

const opDecode = "decode command"

func malformed(what string) error {
	return chat.E(opDecode, chat.Invalid, "malformed command: "+what, nil)
}

// UnknownTag is the error for a command that this binary does not know.
func UnknownTag(tag Tag) error {
	return chat.E(opDecode, chat.UnknownType, fmt.Sprintf("this version of chatnode does not support command %d: upgrade this node", tag), nil)
}

// CheckCommand reports whether b is a well-formed command that may be used at a
// level. What it refuses must not reach a log. body checks the message of the commands
// of one part of the group, and returns [UnknownTag] for those of others.
func CheckCommand(holds Level, b []byte, body ...func(Tag, []byte) error) error {
	tag, msg, err := Split(b)
	if err != nil {
		return err
	}
	if need := Needs(b); need > holds {
		return holds.tooLow(need)
	}
	switch tag {
	case TagRaiseLevel:
		return checkRaise(holds, msg)
	case TagAttempt:
		return checkAttempt(holds, msg, body)
	case TagForgetRequests:
		_, err := Read[ForgetRequests](msg)
		return err
	}
	for _, check := range body {
		if err = check(tag, msg); chat.CodeOf(err) != chat.UnknownType {
			return err
		}
	}
	return UnknownTag(tag)
}

// RaiseLevel lets the group use the commands and rules up to a level.
type RaiseLevel struct {
	To Level
}

// Tag implements [Command].
func (RaiseLevel) Tag() Tag { return TagRaiseLevel }

// AppendBody implements [Command].
func (c RaiseLevel) AppendBody(b []byte) []byte { return Write(b, c) }

// Walk implements [Walker].
func (c *RaiseLevel) Walk(f *Codec) { Uint(f, 1, &c.To, math.MaxUint32) }

func checkRaise(holds Level, body []byte) error {
	c, err := Read[RaiseLevel](body)
	switch {
	case err != nil:
		return err
	case c.To > LevelMax:
		return chat.E(opDecode, chat.UnsupportedVer, "this version of chatnode does not support the requested feature level: upgrade this node", nil)
	case c.To > holds:
		return holds.tooLow(c.To) // the cluster goes first
	}
	return nil
}

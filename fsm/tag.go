package fsm

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/chatnode/chatnode/chat"
)

// Tag identifies the type of a command. It is the command's field number in the protobuf oneof that wraps every command. The file tags.go
// declares the tags, and the packages of the state machines define the command structs.
type Tag uint32

// declaration holds the properties of one tag in tags.go.
type declaration struct {
	since      Level
	about      scope
	late       Lateness
	base, next Tag // the first and the next version of the command; see [Tag.also]
}

// commands is written only while the package is initialized.
var commands [1024]declaration

// scope determines how a command is routed to a Raft group.
type scope uint8

const (
	keyed      scope = 1 // field 1 of the command is a conversation or user ID, whose slot determines the Raft group
	wholeGroup scope = 2 // the command has no routing key and applies to the Raft group that it is sent to
)

func declare(tag Tag, since Level, about scope, late Lateness) Tag {
	if commands[tag].base != 0 {
		panic(fmt.Sprintf("fsm: the tag %d is declared twice", tag))
	}
	commands[tag] = declaration{since: since, about: about, late: late, base: tag}
	return tag
}

// also declares another version of a command: the tag that it has if it uses a field of a later feature level. A wrapper needs no version
// for what it wraps, although those up to level 6 have them.
func (t Tag) also(version Tag, since Level) Tag {
	last := t
	for commands[last].next != 0 {
		last = commands[last].next
	}
	commands[last].next = declare(version, since, commands[t].about, commands[t].late)
	commands[version].base = t
	return t
}

func (t Tag) declared() *declaration {
	if t >= Tag(len(commands)) {
		t = 0
	}
	return &commands[t]
}

// Base returns the first version of a command, which is the tag that has a name. Use it to compare a tag with a command that has versions.
func (t Tag) Base() Tag { return t.declared().base }

// At returns the version of a command that carries content of the given feature level. If that is not declared, the tag is invalid.
func (t Tag) At(level Level) Tag {
	d := t.declared()
	if t == 0 || d.since >= level || d.next == 0 && d.late.wrapped != 0 {
		return t
	}
	return d.next.At(level)
}

// LevelOf returns the feature level that introduced a command tag, or 0 if this binary does not know the tag.
func LevelOf(tag Tag) Level { return tag.declared().since }

// Needs returns the feature level that an encoded command requires. That includes the commands inside it, except for an [Attempt], which
// checks its command separately.
func Needs(cmd []byte) (level Level) {
	for ; len(cmd) > 0; cmd = Inner(cmd) {
		level = max(level, LevelOf(tagOf(cmd)))
	}
	return level
}

func tagOf(cmd []byte) Tag {
	v, _ := consumeVarint(cmd)
	return Tag(v >> 3)
}

// Inner returns the command inside an encoded wrapper without validating it. It returns nil for an [Attempt] and for all other commands.
func Inner(cmd []byte) []byte {
	if field := tagOf(cmd).declared().late.wrapped; field != 0 {
		_, body, _ := Split(cmd)
		f := ReadFields(body)
		for f.Next() {
			if f.Num == field {
				return f.Bytes()
			}
		}
	}
	return nil
}

// Keyed reports whether field 1 of the command is the conversation or user ID that routes it.
func (t Tag) Keyed() bool { return LevelOf(t) != 0 && commands[t].about == keyed }

// Creates reports whether the command creates an unencrypted conversation, or one with settings.
func (t Tag) Creates() bool { return t == TagCreate || t.Base() == TagCreateWithPermissions }

// KeyOf returns the routing key of an encoded command: the conversation or user ID that determines the command's Raft group. A
// command that applies to a whole Raft group has no routing key, and isKeyed is then false.
func KeyOf(cmd []byte) (key string, isKeyed bool, err error) {
	tag, body, err := Split(cmd)
	if tag == TagAttempt {
		c, err := readAttempt(body)
		if err != nil {
			return "", false, err
		}
		return KeyOf(c.Command)
	}
	if err != nil || commands[tag].about == wholeGroup {
		return "", false, err
	}
	f := ReadFields(body)
	if !f.Next() || f.Num != 1 || f.varint {
		return "", false, malformed("the conversation or user ID that routes the command is missing")
	}
	return string(f.val), true, nil
}

// Split splits an encoded command into its tag and its body. The returned body shares memory with cmd.
func Split(cmd []byte) (tag Tag, body []byte, err error) {
	if len(cmd) > CommandBytesMax {
		return 0, nil, chat.E(opDecode, chat.TooLarge, "the command is too large: the limit is 1 MiB", nil)
	}
	v, n := consumeVarint(cmd)
	if n <= 0 || v&7 != uint64(protowire.BytesType) || v>>3 == 0 || v>>3 > uint64(protowire.MaxValidNumber) {
		return 0, nil, malformed("the command tag is invalid")
	}
	size, m := consumeVarint(cmd[n:])
	if m <= 0 || size != uint64(len(cmd)-n-m) {
		return 0, nil, malformed("the declared length is invalid or does not match the size of the command")
	}
	if tag = Tag(v >> 3); LevelOf(tag) == 0 {
		return 0, nil, UnknownTag(tag)
	}
	return tag, cmd[n+m:], nil
}

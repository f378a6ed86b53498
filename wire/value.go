package wire

import (
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// This file decodes individual values. Each method consumes the next value, whatever its type. If the value is invalid, the
// method records an error that includes the field name.

func (d *Decoder) atString() bool { return d.p.peek() == '"' }
func (d *Decoder) atBool() bool   { return d.p.peek() == 't' || d.p.peek() == 'f' }

// view reads a string that may share memory with the frame.
func (d *Decoder) view(name string) string {
	if !d.atString() {
		d.skipAndRefuse(name, "must be a string")
		return ""
	}
	s, _ := d.p.str()
	return s
}

func (d *Decoder) string(name string) string {
	if d.copies {
		return strings.Clone(d.view(name))
	}
	return d.view(name)
}

func (d *Decoder) uint(name string) uint64 {
	n, ok := d.p.uint()
	if !ok {
		d.refuse(name, "must be an integer from 0 to 2^53-1")
	}
	return n
}

func (d *Decoder) bool(name string) bool {
	if !d.atBool() {
		d.refuse(name, "must be true or false")
	}
	v := d.p.peek() == 't'
	d.p.skip()
	return v
}

func (d *Decoder) clientID(name string) (chat.ClientID, chat.Capitals) {
	s := d.view(name)
	id, lower, ok := parseUUID(s)
	switch {
	case !ok:
		d.refuse(name, "must be a UUID")
		return chat.ClientID{}, 0
	case lower:
		return id, 0
	}
	return id, chat.CapitalsOf(s)
}

// uuidAt holds, for each byte of a UUID, the offset of its two hexadecimal digits in the text form.
var uuidAt = [16]uint8{0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34}

func parseUUID(s string) (id chat.ClientID, lower, ok bool) {
	if len(s) != 36 || s[8] != '-' || s[13] != '-' || s[18] != '-' || s[23] != '-' {
		return id, false, false
	}
	var bad byte
	small := byte('a' - 'A') // this bit is set in digits and lowercase letters, but not in uppercase letters
	for i, at := range uuidAt {
		hi, lo := unhexTable[s[at]], unhexTable[s[at+1]]
		bad |= hi | lo
		small &= s[at] & s[at+1]
		id[i] = hi<<4 | lo
	}
	return id, small != 0, bad < 16
}

// unhexTable has the value of each hexadecimal digit, and 0xFF for any other byte.
var unhexTable = func() (t [256]byte) {
	for i := range t {
		t[i] = byte(strings.Index(hexDigits, strings.ToLower(string(rune(i)))))
	}
	return t
}()

func (d *Decoder) hex(name string, v []byte) {
	s := d.view(name)
	if len(s) != 2*len(v) {
		d.refuse(name, "has the wrong length")
		return
	}
	var bad byte
	for i := range v {
		hi, lo := unhexTable[s[2*i]], unhexTable[s[2*i+1]]
		bad |= hi | lo
		v[i] = hi<<4 | lo
	}
	if bad >= 16 {
		d.refuse(name, "must be hexadecimal")
	}
}

// word reads a string that must be one of the given names, and returns the index of that name.
func (d *Decoder) word(name string, names []string, otherwise string) uint8 {
	n, ok := numberOf[uint8](names, d.view(name))
	if !ok {
		d.refuse(name, otherwise)
	}
	return n
}

func (d *Decoder) role(name string) chat.Role {
	return chat.Role(d.word(name, roleNames, "must be none, reader, writer, admin or owner"))
}

func (d *Decoder) kind(name string) chat.Kind {
	return chat.Kind(d.word(name, kindNames, "must be direct, group or channel"))
}

func (d *Decoder) policy(name string) chat.HistoryPolicy {
	return chat.HistoryPolicy(d.word(name, policyNames, "must be from_join or all"))
}

func (d *Decoder) notify(name string) chat.Notify {
	return chat.Notify(d.word(name, notifyNames, "must be all, mentions, none or default"))
}

func (d *Decoder) onlyThread(name string) bool {
	return d.word(name, []string{1: "thread"}, "must be thread or be omitted") == 1
}

func (d *Decoder) level(name string) Level {
	return Level(d.word(name, levelNames, "must be linearizable, leader or stale"))
}

// state reads a presence state. A state from a later release is decoded as StateUnknown.
func (d *Decoder) state(name string) PresenceState {
	s, _ := ParseState(d.view(name))
	return s
}

// entryType reads an entry type. It leaves v unchanged for "erased" and for types from later releases, because such entries
// still occupy a sequence number.
func (d *Decoder) entryType(name string, v *chat.EntryType) {
	if t, ok := numberOf[chat.EntryType](entryTypeNames, d.view(name)); ok {
		*v = t
	}
}

// anyRole reads the role of a membership change. An unknown role becomes a value above all valid roles, which checkRole
// rejects.
func (d *Decoder) anyRole(name string) chat.Role {
	return chat.Role(slices.Index(roleNames, d.view(name)))
}

// checkRole rejects an unknown role. It also rejects a missing role, which would otherwise remove the user.
func (d *Decoder) checkRole(r chat.Role, seen fieldSet) {
	if r > chat.Owner || !seen.has(fRole) {
		d.refuse("role", "must be none, reader, writer, admin or owner")
	}
}

func (d *Decoder) membersMax(name string) uint32 {
	n := d.uint(name)
	if n > chat.ChannelMembersMax {
		d.refuse(name, fmt.Sprint("must be at most ", chat.ChannelMembersMax))
	}
	return uint32(n)
}

func (d *Decoder) mention(name string) chat.UserID {
	user := d.string(name)
	if !chat.ValidUserID(user) {
		d.refuse(name, "must contain user IDs of "+chat.UserIDRule)
	}
	return chat.UserID(user)
}

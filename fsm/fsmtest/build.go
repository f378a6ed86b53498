package fsmtest

import (
	"encoding/binary"
	"fmt"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// Epoch is the time at which tests begin, in Unix milliseconds.
const Epoch = int64(1_800_000_000_000)

// ID is a UUIDv7 of the time ms with n in its random part.
func ID(ms int64, n uint64) (id chat.ClientID) {
	binary.BigEndian.PutUint64(id[:8], uint64(ms)<<16)
	binary.BigEndian.PutUint64(id[8:], n)
	id[6] = 0x70
	id[8] = id[8]&0x3f | 0x80
	return id
}

// IDv4 is a UUIDv4 with n in it.
func IDv4(n uint64) (id chat.ClientID) {
	id[0], id[6], id[8] = 0xf4, 0x40, 0x80
	binary.BigEndian.PutUint32(id[12:], uint32(n))
	return id
}

// Salt is the salt that tests give to the command number n of a log.
func Salt(n uint64) (s chat.Salt) {
	binary.BigEndian.PutUint64(s[:], n)
	binary.BigEndian.PutUint64(s[8:], ^n)
	return s
}

// Wrap is an encoded command of any tag and message.
func Wrap(tag fsm.Tag, body []byte) []byte {
	b := protowire.AppendTag(nil, protowire.Number(tag), protowire.BytesType)
	return protowire.AppendBytes(b, body)
}

// Send is an Append with the usual device.
func Send(in chat.ConvID, from chat.UserID, id chat.ClientID, text string) conv.Append {
	return conv.Append{Conv: in, Sender: from, Device: "phone", ClientID: id, Text: text}
}

// Group is a Create of a group.
func Group(in chat.ConvID, creator chat.UserID, id chat.ClientID, members ...chat.Change) conv.Create {
	return conv.Create{
		Conv: in, Kind: chat.Group, Title: "a group", Creator: creator, Device: "phone", ClientID: id, Members: members,
	}
}

// Change is a ChangeMembers of users who all get the same role.
func Change(in chat.ConvID, actor chat.UserID, id chat.ClientID, role chat.Role, users ...chat.UserID) conv.ChangeMembers {
	c := conv.ChangeMembers{Conv: in, Actor: actor, Device: "phone", ClientID: id}
	for _, u := range users {
		c.Changes = append(c.Changes, chat.Change{User: u, Role: role})
	}
	return c
}

// Log feeds commands to a machine as a group would.
type Log struct {
	Machine fsm.Machine
	Store   fsm.Writer
	Index   uint64
	Salts   uint64
	Results []fsm.Result // of the last Apply
}

// Apply applies commands as one batch and returns their results.
func (l *Log) Apply(ms int64, cmds ...fsm.Command) ([]fsm.Result, error) {
	payload := l.Payload(ms, cmds...)
	l.Index++
	var err error
	l.Results, err = l.Machine.Apply(l.Store, l.Index, payload, l.Results[:0])
	if err == nil && len(l.Results) != len(cmds) {
		err = fmt.Errorf("the state machine returned %d results for %d commands", len(l.Results), len(cmds))
	}
	return l.Results, err
}

// Payload is the batch of commands, with the next salts.
func (l *Log) Payload(ms int64, cmds ...fsm.Command) []byte {
	var w fsm.BatchWriter
	for _, c := range cmds {
		l.Salts++
		w.Add(Salt(l.Salts), fsm.Encode(nil, c))
	}
	return w.Finish(fsm.Stamp{TimeMS: ms})
}

// Must applies one command and fails the test unless it is accepted.
func (l *Log) Must(tb testing.TB, ms int64, c fsm.Command) chat.Ack {
	tb.Helper()
	res, err := l.Apply(ms, c)
	if err != nil {
		tb.Fatalf("Apply(%+v) = %v, want no error", c, err)
	}
	if res[0].Code != chat.OK {
		tb.Fatalf("Apply(%+v) was rejected: %s %s", c, res[0].Code, res[0].Msg)
	}
	return res[0].Ack
}

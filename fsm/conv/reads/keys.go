package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

const (
	opKeys = "keys"

	keyEntriesMax = chat.PageEntriesMax
	keysBytesMax  = 512 << 10 // low enough that a response between nodes can hold one more statement
)

// KeysQuery asks for the key statements and member changes of a conversation or of a user's key log (the signed history of the
// user's devices), together with the user's wrapped keys. The entries are not limited to the user's periods of membership,
// because a client needs all these entries to determine the current members.
type KeysQuery struct {
	Conv  chat.ConvID
	User  chat.UserID
	After chat.Seq
	Bytes int // size limit; 0 means the maximum; at least one entry is always returned
}

// Keys is the response to a [KeysQuery].
type Keys struct {
	Head    chat.Seq // 0 if the log does not exist or the user may not read it
	More    bool
	Entries []chat.Entry
	Boxes   []chat.Box
	Bytes   int // size of the entries and wrapped keys
}

func (q *KeysQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Uint(c, &q.After)
	flat.Count(c, &q.Bytes, keysBytesMax)
}

func (k *Keys) walk(c *flat.Codec, entries *string) {
	flat.Uint(c, &k.Head)
	c.Flags(&k.More)
	flat.Str(c, entries, 2*keysBytesMax)
	for i := range flat.List(c, &k.Boxes, keyEntriesMax*chat.UserBoxesMax) {
		flat.Uint(c, &k.Boxes[i].Seq)
		flat.Str8(c, &k.Boxes[i].For)
		flat.Str(c, &k.Boxes[i].Box, chat.BoxBytesMax)
	}
}

// Request encodes the query.
func (q KeysQuery) Request() ([]byte, error) {
	q.Bytes = bounded(q.Bytes, keysBytesMax)
	return request(fsm.ReadHeader{Kind: fsm.QueryKeys, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (KeysQuery) Decode(b []byte) (Keys, error) {
	var entries string
	k, err := decode(opKeys, b, func(k *Keys, c *flat.Codec) { k.walk(c, &entries) })
	k.Bytes = len(b)
	for err == nil && entries != "" {
		var e chat.Entry
		e, entries, err = rows.DecodeEntry(entries)
		k.Entries = append(k.Entries, e)
	}
	return k, err
}

func answerKeys(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q KeysQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	var k Keys
	var entries []byte
	in, head, err := openFresh(opKeys, r, group, &Query{Conv: conv, User: q.User})
	switch {
	case chat.CodeOf(err) == chat.NotFound: // not an error, because that would fail the other queries in the same batch
		err = nil
	case err == nil:
		k.Head = head.Seq
		entries, err = in.keyEntries(&q, &k)
	}
	return flat.Encode(dst, func(c *flat.Codec) { k.walk(c, new(string(entries))) }), err
}

// keyEntries returns the encoded entries that a [KeysQuery] asks for, and adds the user's wrapped encryption keys for those
// entries to k.
func (in *reading) keyEntries(q *KeysQuery, k *Keys) (entries []byte, err error) {
	if q.After >= k.Head {
		return nil, nil
	}
	events, err := rows.Keys(in.r, in.prefix.Numbered(rows.KindKeyEvent, q.After+1), in.prefix.Numbered(rows.KindKeyEvent, k.Head+1), keyEntriesMax+1)
	for i := 0; i < len(events) && err == nil; i++ {
		if k.More = i == keyEntriesMax || i > 0 && len(entries)+k.Bytes >= q.Bytes; k.More {
			break
		}
		e := chat.Entry{Conv: in.row.ID, Seq: rows.LastSeq(events[i])}
		var stored rows.Stored
		if stored, err = rows.ReadEntry(in.r, &in.prefix, e.Seq); err != nil {
			break
		}
		rows.Fill(&e, &stored.View)
		if stored.Packed {
			if e.Salt, err = in.unpacker.Salt(in.r, &in.prefix, e.Seq, stored.SeedSeq()); err != nil {
				break
			}
		}
		entries = rows.AppendEntry(entries, &e)
		if e.Type == chat.Key {
			err = in.addBoxes(k, e.Seq, q.User)
		}
	}
	return entries, err
}

// addBoxes adds the user's wrapped key for the statement seq to k. In the user's own key log (the signed history of the user's
// devices), it adds the wrapped keys of all the user's devices.
func (in *reading) addBoxes(k *Keys, seq chat.Seq, user chat.UserID) error {
	lower := rows.BoxKey(&in.prefix, seq, string(user))
	upper := rows.BoxKey(&in.prefix, seq, string(user)+"\x00")
	switch owner := chat.KeyLogUser(in.row.ID); owner {
	case "":
	case user:
		lower, upper = rows.BoxKey(&in.prefix, seq, ""), rows.BoxKey(&in.prefix, seq+1, "")
	default:
		return nil
	}
	return rows.Scan(in.r, lower, upper, func(key []byte, box rows.Box) bool {
		k.Boxes = append(k.Boxes, chat.Box{Seq: seq, For: string(key[rows.PrefixBytes+1+8:]), Box: string(box)})
		k.Bytes += len(key) + len(box)
		return true
	})
}

// Package reads serves read-only queries about conversations from their stored rows, and encodes the queries and
// responses for forwarding between nodes. A user sees only the entries within that user's membership intervals.
package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// The kinds of conversation reads, as values for the Kind field of [fsm.ReadHeader].
const (
	readPage     = 1
	readInfo     = 3
	readProof    = 4
	readFeed     = 8
	readMarks    = 9
	readMessages = 10
	readTimeline = 11

	readSource     = 14
	readInvitation = 15
	readAccesses   = 16
	readSharing    = 17
	readThread     = 18
	readPins       = 19
	readUnread     = 20
	readFollowing  = 21
	readReactors   = 22
	readMembers    = 24
	readCommon     = 25
	readCircle     = 26
	readHeld       = 27
	readFile       = 30
	readGallery    = 31
	readFileUsage  = 32
	readPicture    = 33
	readFates      = 34
	readKeys       = 35

	readConversations = 47
	readErasure       = 48

	readChannel = 59
	readGrants  = 83
)

// since maps each kind of read to the minimum peer protocol version that the read requires, so that the read is not sent to
// older nodes. A kind that is missing here is rejected. A new option for an existing kind raises the required version only for
// the requests that use the option.
var since = [...]uint8{
	readPage: 1, readInfo: 1, readProof: 1,
	readFeed: 2, readMarks: 2, readMessages: 2, readAccesses: 2, readSharing: 2, readThread: 2, readPins: 2,
	readWebhook: 4, readWebhooks: 4,
	readInvitation: 3, readMembers: 3, readCommon: 3, readCircle: 3, readHeld: 3,
	readGrants:   4,
	readTimeline: 3, readUnread: 3, readFollowing: 3,
	readFile: 3, readGallery: 3, readFileUsage: 3, readFates: 3,
	readPicture: 3, readSource: 3, readReactors: 3, readKeys: 3,

	readConversations: 4, readErasure: 4,

	readRestrictions: 4, readInviteLinks: 4, readDuties: 4, readRanking: 4, readMentioners: 4, readCases: 4,
	readChannel: 4, readRestrictedIn: 4,
}

func request(h fsm.ReadHeader, walk func(*flat.Codec)) ([]byte, error) {
	h.Wire = since[h.Kind]
	b, err := h.Append(make([]byte, 0, 64))
	c := flat.Writer(b)
	walk(c)
	if !c.OK() {
		err = chat.E("read", chat.Invalid, "an ID in the request is longer than 255 bytes", nil)
	}
	return c.Bytes(), err
}

func decode[T any](op string, b []byte, walk func(*T, *flat.Codec)) (none T, err error) {
	var v T
	if !flat.Decode(b, func(c *flat.Codec) { walk(&v, c) }) {
		return none, rows.Corrupt(op, "the encoded read response is malformed")
	}
	return v, nil
}

// Request encodes the query.
func (q Query) Request() ([]byte, error) { return q.request(readPage) }

// Request encodes the query.
func (q InfoQuery) Request() ([]byte, error) { return Query(q).request(readInfo) }

// Request encodes the query.
func (q ProofQuery) Request() ([]byte, error) { return Query(q).request(readProof) }

// Decode decodes the response.
func (Query) Decode(b []byte) (Page, error) { return DecodePage(b) }

// Decode decodes the response.
func (InfoQuery) Decode(b []byte) (chat.Info, error) { return decode("info", b, walkInfo) }

// Decode decodes the response.
func (ProofQuery) Decode(b []byte) (Proof, error) { return decode(opProof, b, (*Proof).Walk) }

// request encodes the query. The header's first option is the mode, and the second is 1 if All is set.
func (q Query) request(kind uint8) ([]byte, error) {
	if !chat.ValidConvID(q.Conv) {
		return nil, chat.E("read", chat.Invalid, "the conversation ID is malformed", nil)
	}
	h := fsm.ReadHeader{Kind: kind, Level: q.Level, Options: [2]byte{byte(q.Mode), 0}, Key: string(q.Conv)}
	if q.All {
		h.Options[1] = 1
	}
	q.Limit, q.Bytes = min(max(q.Limit, 0), chat.PageEntriesMax), min(max(q.Bytes, 0), chat.PageBytesMax)
	return request(h, q.walk)
}

// Answer executes an encoded read request and appends the encoded response to dst.
func Answer(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	h, rest, err := fsm.CutReadHeader(req)
	switch {
	case err != nil:
		return dst, err
	case h.Kind == readConversations:
		return answerConversations(dst, r, group, rest)
	case h.Kind == readErasure:
		return answerErasure(dst, r, group, rest)
	case h.Kind == readFeed:
		return answerFeed(dst, r, group, rest)
	case h.Kind >= readRestrictions && h.Kind <= readRestrictedIn:
		return answerModeration(dst, r, group, h, rest)
	case h.Kind == readAccesses:
		return answerAccesses(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == readFile:
		return answerFile(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == readFileUsage:
		return answerFileUsage(dst, r, group, rest)
	case h.Kind == readFates:
		return answerFates(dst, r, group, rest)
	case h.Kind == readSharing:
		return answerSharing(dst, r, group, rest)
	case h.Kind == readInvitation:
		return answerInvitation(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == readWebhook || h.Kind == readWebhooks:
		return answerWebhooks(dst, r, group, h, rest)
	case h.Kind == readMembers:
		return answerMembers(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == readChannel:
		return answerChannel(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == readGrants:
		return answerGrants(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == readCommon:
		return answerCommon(dst, r, group, rest)
	case h.Kind == readCircle:
		return answerCircle(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == readHeld:
		return answerHeld(dst, r, group, rest)
	case h.Kind == readSource:
		return answerSource(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == readKeys:
		return answerKeys(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == readReactors:
		return answerReactors(dst, r, group, chat.ConvID(h.Key), rest)
	}
	return answerQuery(dst, r, group, h, rest)
}

// answerQuery executes the kinds of read whose parameters are a [Query].
func answerQuery(dst []byte, r fsm.Reader, group uint32, h fsm.ReadHeader, rest []byte) ([]byte, error) {
	q := Query{Conv: chat.ConvID(h.Key), Freshness: Freshness{Level: h.Level}, Mode: Mode(h.Options[0]), All: h.Options[1] == 1}
	if !flat.Decode(rest, q.walk) || h.Options[1] > 1 {
		return dst, fsm.ErrRead()
	}
	switch h.Kind {
	case readPage:
		return AppendPage(dst, r, group, q)
	case readInfo:
		info, err := ReadInfo(r, group, InfoQuery(q))
		if err != nil {
			return dst, err
		}
		return AppendInfo(dst, &info), nil
	case readProof:
		p, err := ReadProof(r, group, ProofQuery(q))
		if err != nil {
			return dst, err
		}
		return flat.Encode(dst, p.Walk), nil
	case readMessages:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q})
	case readThread:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Thread: q.Size})
	case readGallery:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Files: true})
	case readPins:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Pinned: true})
	case readPicture:
		return appendPicture(dst, r, group, q)
	case readTimeline:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Timeline: true})
	case readUnread:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Answers: true})
	case readFollowing:
		t, err := ReadThread(r, group, ThreadQuery(q))
		if err != nil {
			return dst, err
		}
		return flat.Encode(dst, t.walk), nil
	case readMarks:
		marks, err := ReadMarks(r, group, q.Conv, q.User)
		if err != nil {
			return dst, err
		}
		return AppendMarks(dst, marks), nil
	}
	return dst, fsm.ErrRead()
}

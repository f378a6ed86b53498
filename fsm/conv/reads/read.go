// Package reads serves read-only queries about conversations from their stored rows, and encodes the queries and
// responses for forwarding between nodes. A member sees only the entries within their membership intervals.
package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

func request(h fsm.ReadHeader, walk func(*flat.Codec)) ([]byte, error) {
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
func (q Query) Request() ([]byte, error) { return q.request(fsm.QueryPage) }

// Request encodes the query.
func (q InfoQuery) Request() ([]byte, error) { return Query(q).request(fsm.QueryInfo) }

// Request encodes the query.
func (q ProofQuery) Request() ([]byte, error) { return Query(q).request(fsm.QueryProof) }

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
	case h.Kind == fsm.QueryConversations:
		return answerConversations(dst, r, group, rest)
	case h.Kind == fsm.QueryImports:
		return answerImports(dst, r, group, rest)
	case h.Kind == fsm.QueryImportLog:
		return answerImportLog(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryErasure:
		return answerErasure(dst, r, group, rest)
	case h.Kind == fsm.QueryFeed:
		return answerFeed(dst, r, group, rest)
	case h.Kind >= fsm.QueryRestrictions && h.Kind <= fsm.QueryRestrictedIn:
		return answerModeration(dst, r, group, h, rest)
	case h.Kind == fsm.QueryAccesses:
		return answerAccesses(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryFile:
		return answerFile(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryFileUsage:
		return answerFileUsage(dst, r, group, rest)
	case h.Kind == fsm.QueryFates:
		return answerFates(dst, r, group, rest)
	case h.Kind == fsm.QuerySharing:
		return answerSharing(dst, r, group, rest)
	case h.Kind == fsm.QueryInvitation:
		return answerInvitation(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryWebhook || h.Kind == fsm.QueryWebhooks:
		return answerWebhooks(dst, r, group, h, rest)
	case h.Kind == fsm.QueryMembers:
		return answerMembers(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryRoster:
		return answerRoster(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryRoles:
		return answerRoles(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryMemberKeys:
		return answerMemberKeys(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryChannel:
		return answerChannel(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryGrants:
		return answerGrants(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryBlocked:
		return answerBlocked(dst, r, group, rest)
	case h.Kind == fsm.QueryMissed:
		return answerMissed(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryTie:
		return answerTie(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryAcquaintances:
		return answerAcquaintances(dst, r, group, rest)
	case h.Kind == fsm.QueryCommon:
		return answerCommon(dst, r, group, rest)
	case h.Kind == fsm.QueryCircle:
		return answerCircle(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryHeld:
		return answerHeld(dst, r, group, rest)
	case h.Kind == fsm.QuerySource:
		return answerSource(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryKeys:
		return answerKeys(dst, r, group, chat.ConvID(h.Key), rest)
	case h.Kind == fsm.QueryReactors:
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
	case fsm.QueryPage:
		return AppendPage(dst, r, group, q)
	case fsm.QueryInfo:
		info, err := ReadInfo(r, group, InfoQuery(q))
		if err != nil {
			return dst, err
		}
		return AppendInfo(dst, &info), nil
	case fsm.QueryProof:
		p, err := ReadProof(r, group, ProofQuery(q))
		if err != nil {
			return dst, err
		}
		return flat.Encode(dst, p.Walk), nil
	case fsm.QueryMessages:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q})
	case fsm.QueryThread:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Thread: q.Size})
	case fsm.QueryGallery:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Files: true})
	case fsm.QueryPins:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Pinned: true})
	case fsm.QuerySent:
		return appendSent(dst, r, group, q)
	case fsm.QueryCall:
		return appendCall(dst, r, group, q)
	case fsm.QueryPicture:
		return appendPicture(dst, r, group, q)
	case fsm.QueryTimeline:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Timeline: true})
	case fsm.QueryUnread:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Answers: true})
	case fsm.QueryReacted:
		return AppendMessages(dst, r, group, MessagesQuery{Query: q, Reacted: true})
	case fsm.QueryFollowing:
		t, err := ReadThread(r, group, ThreadQuery(q))
		if err != nil {
			return dst, err
		}
		return flat.Encode(dst, t.walk), nil
	case fsm.QueryOpening:
		return appendOpening(dst, r, group, q)
	case fsm.QueryMarks:
		marks, err := ReadMarks(r, group, q.Conv, q.User)
		if err != nil {
			return dst, err
		}
		return AppendMarks(dst, marks), nil
	}
	return dst, fsm.ErrRead()
}

package reads

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// ErasureQuery asks a Raft group how far the erasure of a deleted user has progressed in one page of the conversations that the user is or
// was a member of.
type ErasureQuery struct {
	User    chat.UserID
	SinceMS int64  // jobs that were started before this time do not count
	After   string // the cursor from the previous page

	// Exhaustive examines every conversation of the Raft group instead of the user's read state rows. That is far slower, but also finds the
	// conversations that the user left below feature level 2.
	Exhaustive bool
	// Authors is like Exhaustive, but also finds the conversations in which the user wrote without being a member, and those that store
	// reports. It is slow only until the Raft group's [rows.AuthorBackfill] is done.
	Authors bool
	// Indexed is [Erasure.Indexed] of the previous page.
	Indexed bool
}

// Erasure is the response to an [ErasureQuery].
type Erasure struct {
	Unstarted []chat.ConvID // the conversations in which a job must be started
	Running   bool          // the job is incomplete in one of the other conversations
	Next      string        // the cursor of the next page; "" for the last page

	// These fields are set only for [ErasureQuery.Authors].
	Outside []chat.ConvID // the conversations of which the user is an author, but has never been a member
	Reports []chat.ConvID // the conversations that store reports about anyone
	Indexed bool          // Next is a conversation ID instead of a place
}

func (q *ErasureQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Uint(c, &q.SinceMS)
	flat.Str8(c, &q.After)
	c.Flags(&q.Exhaustive, &q.Authors, &q.Indexed)
}

func (e *Erasure) walk(c *flat.Codec) {
	flat.Str8s(c, &e.Unstarted, ConversationsMax)
	c.Flags(&e.Running, &e.Indexed)
	flat.Str8(c, &e.Next)
	if c.More(len(e.Outside)+len(e.Reports) > 0) {
		flat.Str8s(c, &e.Outside, ConversationsMax)
		flat.Str8s(c, &e.Reports, ConversationsMax)
	}
}

// Request encodes the query.
func (q ErasureQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryErasure, Level: wire.Leader}, q.walk)
}

// Decode decodes the response.
func (ErasureQuery) Decode(b []byte) (Erasure, error) { return decode("erase", b, (*Erasure).walk) }

func answerErasure(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q ErasureQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	var page Erasure
	var convs []chat.ConvID
	var err error
	if q.Exhaustive || q.Authors {
		convs, err = q.inAllConversations(r, group, &page)
	} else {
		convs, page.Next, err = q.byReadState(r, group)
	}
	if err != nil {
		return dst, err
	}
	for _, id := range convs {
		p := rows.PrefixOf(group, id)
		head, _, err := rows.ReadHead(r, &p)
		if err != nil {
			return dst, err
		}
		switch job, err := rows.ReadErasure(r, &p, q.User); {
		case err != nil:
			return dst, err
		case head.Card.Kind == 0: // deleting the conversation erases all its messages
		case job.UpTo == 0 || job.StartedMS < q.SinceMS:
			page.Unstarted = append(page.Unstarted, id)
		case job.Running():
			page.Running = true
		}
	}
	return flat.Encode(dst, page.walk), nil
}

// byReadState lists the user's conversations in the order of their IDs.
func (q *ErasureQuery) byReadState(r fsm.Reader, group uint32) (convs []chat.ConvID, next string, err error) {
	start, scanned := len(rows.MarkKey(nil, group, q.User, "")), 0
	lower, upper := rows.MarkKey(nil, group, q.User, q.After+"\x00"), rows.MarkKey(nil, group, q.User, "\xff")
	err = rows.Scan(r, lower, upper, func(key []byte, k rows.Mark) bool {
		if !k.OfDeleted() {
			convs = append(convs, chat.ConvID(key[start:]))
		}
		if scanned++; scanned == ConversationsMax {
			next = string(key[start:])
		}
		return next == ""
	})
	return convs, next, err
}

// authorScanBytes limits the entries that one response scans.
const authorScanBytes = 8 << 20

// candidates returns the next conversations to examine, and sets the cursor of the page. Unless the page is indexed, the cursor is the place
// of the last conversation that was examined. If its scan is incomplete, the last scanned sequence number follows.
func (q *ErasureQuery) candidates(r fsm.Reader, group uint32, page *Erasure, scan *authorScan) (heads []placedHead, err error) {
	const placeBytes = rows.PrefixBytes - fsm.GroupBytes - 1
	switch backfill, err := rows.ReadAuthorBackfill(r, group); {
	case err != nil:
		return nil, err
	case q.Authors && (q.Indexed || q.After == "" && backfill.Done):
		return q.indexed(r, group, page)
	case len(q.After) == placeBytes+8:
		page.Next, scan.after = q.After[:placeBytes], rows.LastSeq([]byte(q.After))
		return []placedHead{{place: page.Next}}, nil
	}
	heads, page.Next, err = headsAfter(r, group, q.After, headsScannedMax, false)
	return heads, err
}

// indexed returns the next conversations that store reports, or in which the user has a read state row or an author row.
func (q *ErasureQuery) indexed(r fsm.Reader, group uint32, page *Erasure) (heads []placedHead, err error) {
	const most = (ConversationsMax - 1) / 3 // they do not fill the page even if each is in all three of its lists
	marked, markedErr := rows.MarkedBy(r, group, q.User, chat.ConvID(q.After), most)
	authored, authoredErr := rows.AuthoredBy(r, group, q.User, chat.ConvID(q.After), most)
	reports, err := rows.AuthoredBy(r, group, rows.HasReports, chat.ConvID(q.After), most)
	if err := cmp.Or(err, markedErr, authoredErr); err != nil {
		return nil, err
	}
	ids := slices.Concat(marked, authored, reports)
	slices.Sort(ids)
	if ids = slices.Compact(ids); len(ids) >= most {
		ids, page.Next = ids[:most], string(ids[most-1])
	}
	page.Indexed = true
	for _, id := range ids {
		p := rows.PrefixOf(group, id)
		head, _, err := rows.ReadHead(r, &p)
		if err != nil {
			return nil, err
		}
		if head.Card.Kind != 0 {
			heads = append(heads, placedHead{place: string(p[fsm.GroupBytes+1:])})
		}
	}
	return heads, nil
}

// inAllConversations lists the user's conversations, and fills the other lists and the cursor of the page.
func (q *ErasureQuery) inAllConversations(r fsm.Reader, group uint32, page *Erasure) (convs []chat.ConvID, err error) {
	scan := authorScan{room: authorScanBytes}
	heads, err := q.candidates(r, group, page, &scan)
	if err != nil {
		return nil, err
	}
	if page.Indexed { // its cursor cannot interrupt a scan, which only a slot that arrived after the first page can need
		scan.room = math.MaxInt
	}
	for _, h := range heads {
		p := rows.PrefixAt(group, []byte(h.place))
		_, member, err := rows.ReadMember(r, p, q.User)
		var outside, reports bool
		if err == nil && q.Authors && !member {
			outside, err = scan.wrote(r, p, q.User)
		}
		if err == nil && q.Authors {
			reports, err = rows.StoresReports(r, p)
		}
		if err != nil {
			return nil, err
		}
		if !member && !outside && scan.room <= 0 {
			page.Next = string(binary.BigEndian.AppendUint64([]byte(h.place), uint64(scan.after)))
			return convs, nil
		}
		scan.after = 0
		if !member && !outside && !reports {
			continue
		}
		row, err := rows.ConvAt(r, p)
		if err != nil {
			return nil, err
		}
		if member || outside {
			convs = append(convs, row.ID)
		}
		if outside {
			page.Outside = append(page.Outside, row.ID)
		}
		if reports {
			page.Reports = append(page.Reports, row.ID)
		}
		if len(convs)+len(page.Outside)+len(page.Reports) >= ConversationsMax {
			page.Next = h.place
			break
		}
	}
	return convs, nil
}

// authorScan is the state of a search for a user's entries.
type authorScan struct {
	after chat.Seq // the last scanned entry of the current conversation
	room  int      // the bytes that may still be scanned
}

// wrote reports whether a user who has no member row is the sender of an entry. It gives up when no room is left.
func (s *authorScan) wrote(r fsm.Reader, p *rows.Prefix, user chat.UserID) (found bool, err error) {
	if found, err = rows.Get(r, rows.Named(p, rows.KindAuthor, user), nil); err != nil || found {
		return found, err
	}
	if complete, err := rows.Get(r, p.Numbered(rows.KindAuthor), nil); err != nil || complete {
		return false, err
	}
	err = rows.ScanEntries(r, p, s.after+1, rows.End, false, func(e *rows.Stored) (bool, error) {
		found, s.after, s.room = string(e.Sender) == string(user), e.Seq, s.room-e.Size
		return !found && s.room > 0, nil
	})
	return found, err
}

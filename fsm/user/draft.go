package user

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// Limits of the drafts of one user.
const (
	DraftsMax           = 200 // with a text or a reply
	ClearedDraftsMax    = 200 // that are remembered, so that a device that was away cannot bring them back; the oldest gives way
	draftsPageBytesSoft = 256 << 10
)

// SaveDraft replaces what a user is about to write in a conversation or thread. Without a text and a reply it clears the draft.
//
// It is a compare-and-set: a device can only replace the version that it has seen. Versions count the changes of all drafts of the user.
type SaveDraft struct {
	User   chat.UserID
	Conv   chat.ConvID
	Thread chat.Seq // its first message; 0 for the conversation itself
	Text   string
	Reply  chat.Seq // the message that it answers
	Base   uint64   // the version that it replaces; 0 for none
}

// Tag implements [fsm.Command].
func (SaveDraft) Tag() fsm.Tag { return fsm.TagSaveDraft }

// AppendBody implements [fsm.Command].
func (c SaveDraft) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *SaveDraft) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Conv)
	fsm.Uint(f, 3, &c.Thread, wire.RefMax)
	fsm.Text(f, 4, &c.Text)
	fsm.Uint(f, 5, &c.Reply, wire.RefMax)
	fsm.Uint(f, 6, &c.Base, wire.RefMax)
}

func (c SaveDraft) user() chat.UserID { return c.User }

// Saved reads the result of the command: the draft as it is stored.
func (c SaveDraft) Saved(r fsm.Result) (wire.SavedDraft, error) {
	d, err := readRow[draft](r.Data)
	d.Text = c.Text
	return wire.SavedDraft(d), err
}

// draft is the row of a draft, which stays for a while after it was cleared.
type draft wire.SavedDraft

// Walk implements [fsm.Walker].
func (d *draft) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &d.Conv)
	fsm.Uint(f, 2, &d.Thread, wire.RefMax)
	fsm.Text(f, 3, &d.Text)
	fsm.Uint(f, 4, &d.Reply, wire.RefMax)
	fsm.Uint(f, 5, &d.Version, wire.RefMax)
	fsm.Uint(f, 6, &d.TimeMS, math.MaxInt64)
}

func (d *draft) cleared() bool { return d.Text == "" && d.Reply == 0 }

// name is the end of its key. No id has a zero byte.
func (d *draft) name() string {
	return string(binary.BigEndian.AppendUint64(append([]byte(d.Conv), 0), uint64(d.Thread)))
}

// result answers with the draft, without the text that the caller has.
func (d *draft) result() fsm.Result {
	short := *d
	short.Text = ""
	return fsm.Result{Data: fsm.Write(nil, short)}
}

// draftCounts is the row without a name among the drafts of a user.
type draftCounts struct {
	version uint64 // of the last change
	open    uint64
	cleared uint64
}

// Walk implements [fsm.Walker].
func (c *draftCounts) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &c.version, wire.RefMax)
	fsm.Uint(f, 2, &c.open, DraftsMax)
	fsm.Uint(f, 3, &c.cleared, ClearedDraftsMax)
}

func (c *draftCounts) of(d *draft) *uint64 {
	if d.cleared() {
		return &c.cleared
	}
	return &c.open
}

func (in *change) saveDraft(c SaveDraft) (fsm.Result, error) {
	switch {
	case !chat.ValidConvID(c.Conv):
		return fsm.Refuse(chat.Invalid, "the conversation ID is malformed"), nil
	case len(c.Text) > wire.DraftBytesMax:
		return overLimit("the draft is too large: the limit is %d bytes", wire.DraftBytesMax), nil
	}
	next := draft{Conv: c.Conv, Thread: c.Thread, Text: c.Text, Reply: c.Reply, TimeMS: in.TimeMS}
	key := in.key(kindDraft, next.name())
	old, had, err := find[draft](in.W, key)
	if err != nil {
		return fsm.Result{}, err
	}
	// A draft is often the text of a message, which may be erased later, so no earlier version may stay in the files.
	// A command that changes nothing is in the log with its text, too.
	in.Erase(key, key)
	switch {
	case had && old.Text == c.Text && old.Reply == c.Reply: // a retry, or another tab was faster
		return old.result(), nil
	case had && old.Version != c.Base, !had && c.Base != 0:
		return fsm.Refuse(chat.Conflict, "another device has changed this draft: fetch the drafts again and send the draft's current version as `base`"), nil
	}
	counts, _, err := find[draftCounts](in.W, in.key(kindDraft, ""))
	if err != nil {
		return fsm.Result{}, err
	}
	if had {
		*counts.of(&old)--
	}
	switch {
	case !next.cleared() && counts.open == DraftsMax:
		return overLimit("you have reached the limit of %d drafts: send or discard one first", DraftsMax), nil
	case next.cleared() && counts.cleared == ClearedDraftsMax:
		err = in.forgetOldestCleared()
	default:
		*counts.of(&next)++
	}
	counts.version++
	next.Version = counts.version
	err = cmp.Or(err, set(in.W, key, fsm.Write(nil, next)), set(in.W, in.key(kindDraft, ""), fsm.Write(nil, counts)))
	if err == nil && !in.known {
		_, err = in.keep()
	}
	return next.result(), err
}

func (in *change) forgetOldestCleared() error {
	all, err := readDrafts(in.W, in.Group, in.User, 0)
	if i := slices.IndexFunc(all, func(d draft) bool { return d.cleared() }); i >= 0 && err == nil {
		return in.W.Delete(in.key(kindDraft, all[i].name()))
	}
	return err
}

// readDrafts reads the drafts that have changed after a version, the oldest change first.
func readDrafts(r fsm.Reader, group uint32, user chat.UserID, since uint64) (all []draft, err error) {
	err = each(r, group, user, kindDraft, "", func(name string, val []byte) (bool, error) {
		if name == "" {
			return true, nil
		}
		d, err := readRow[draft](val)
		if d.Version > since {
			all = append(all, d)
		}
		return true, err
	})
	slices.SortFunc(all, func(a, b draft) int { return cmp.Compare(a.Version, b.Version) })
	return all, err
}

// DraftsQuery asks for the drafts of a user that have changed after a version, cleared ones included.
type DraftsQuery struct {
	User  chat.UserID
	Since uint64
}

// Request encodes the query for who answers it.
func (q DraftsQuery) Request() ([]byte, error) {
	b, err := request(aboutDrafts, string(q.User), wire.Linearizable, "")
	return fsm.Write(b, count{q.Since}), err
}

// Decode reads the answer.
func (DraftsQuery) Decode(b []byte) (wire.DraftPage, error) {
	page, err := fsm.Read[draftPage](b)
	return wire.DraftPage(page), err
}

type draftPage wire.DraftPage

// Walk implements [fsm.Walker].
func (p *draftPage) Walk(f *fsm.Codec) {
	fsm.List(f, 1, &p.Drafts, 0, func(d *wire.SavedDraft, f *fsm.Codec) { (*draft)(d).Walk(f) })
	fsm.Bool(f, 2, &p.More)
}

func answerDrafts(dst []byte, r fsm.Reader, group uint32, user chat.UserID, query []byte) ([]byte, error) {
	since, err := fsm.Read[count](query)
	if err != nil {
		return dst, fsm.ErrRead()
	}
	all, err := readDrafts(r, group, user, since.n)
	var page draftPage
	size := 0
	for _, d := range all {
		if page.More = size >= draftsPageBytesSoft || len(page.Drafts) == wire.DraftsPageMax; page.More {
			break
		}
		page.Drafts, size = append(page.Drafts, wire.SavedDraft(d)), size+len(d.Text)
	}
	return fsm.Write(dst, page), err
}

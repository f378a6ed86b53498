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

// Limits on the drafts of one user.
const (
	DraftsMax           = 200 // non-empty drafts, which have a text or a reply target
	ClearedDraftsMax    = 200 // tombstones that stop an offline device from restoring a cleared draft; the oldest is evicted
	draftsPageBytesSoft = 256 << 10
)

// SaveDraft replaces a user's draft for a conversation or thread. If Text and Reply are both empty, it clears the draft. The
// command is a compare-and-set operation, so a device can replace only the version of the draft that the device has seen.
// Versions come from one counter for all of the user's drafts.
type SaveDraft struct {
	User   chat.UserID
	Conv   chat.ConvID
	Thread chat.Seq // the thread's first message; 0 for the conversation itself
	Text   string
	Reply  chat.Seq // the message that the draft replies to
	Base   uint64   // the version of the draft that the command replaces; 0 for none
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

// Saved returns the stored draft, given the result of the command.
func (c SaveDraft) Saved(r fsm.Result) (wire.SavedDraft, error) {
	d, err := readRow[draft](r.Data)
	d.Text = c.Text
	return wire.SavedDraft(d), err
}

// draft is the row of a draft. A cleared draft is kept as a tombstone for a while.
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

// name returns the last part of the draft's key. The separator is a zero byte, which no ID contains.
func (d *draft) name() string {
	return string(binary.BigEndian.AppendUint64(append([]byte(d.Conv), 0), uint64(d.Thread)))
}

// result returns the draft as a command result. It omits the text, which the caller already has.
func (d *draft) result() fsm.Result {
	short := *d
	short.Text = ""
	return fsm.Result{Data: fsm.Write(nil, short)}
}

// draftCounts holds the totals of a user's drafts. The totals are stored in a special draft row whose name is empty.
type draftCounts struct {
	version uint64 // the version of the latest change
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
	// A draft often becomes a message that may be deleted later, so the draft's earlier versions must be purged from disk. The
	// purge is needed even if the command changes nothing, because the command's text is still in the Raft log.
	in.Erase(key, key)
	switch {
	case had && old.Text == c.Text && old.Reply == c.Reply: // a retry, or another browser tab saved the same draft first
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
		return overLimit("you have reached the limit of %d drafts: send or discard one first", DraftsMax).
			WithReason(chat.ReasonLimitReached).WithArgs(chat.Args{Limit: DraftsMax}), nil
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

// readDrafts reads the user's drafts that have changed after the version `since`, oldest change first.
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

// DraftsQuery asks for the drafts of a user that have changed after a given version, including drafts that were cleared.
type DraftsQuery struct {
	User  chat.UserID
	Since uint64
}

// Request encodes the query.
func (q DraftsQuery) Request() ([]byte, error) {
	b, err := request(aboutDrafts, string(q.User), wire.Linearizable, "")
	return fsm.Write(b, count{q.Since}), err
}

// Decode decodes the response.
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

// Package verify checks that the derived rows of each conversation are consistent with its entries. It only reads.
package verify

import (
	"bytes"
	"cmp"
	"encoding/hex"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv/ids"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/merkle"
)

// Totals counts the conversations and entries that [Group] has verified.
type Totals struct {
	Conversations int
	Entries       uint64
}

// Group verifies the conversations of a Raft group from their rows alone, and returns the first inconsistency that it finds. It
// checks the checksum of each row, and that sequence numbers, times and counts are in order. It recomputes the Merkle tree from
// the entries and compares it with every stored node and peak (the root of a complete subtree).
//
// Group also checks that the members, their periods of membership and the derived rows ([rows.Summary], [rows.Head] and
// [rows.Mark]) match the entries. It checks that no client ID is missing from the deduplication rows, and that no rejected
// request appears as an entry.
//
// The memory that Group uses is bounded by one batch of client IDs plus the users and the stored rejections of one
// conversation.
func Group(r fsm.Reader, group uint32) (Totals, error) {
	var out Totals
	complete, err := rows.HasFeeds(r, group)
	if err != nil {
		return out, err
	}
	if err := cmp.Or(checkRunningErasures(r, group), checkRestrictionIndex(r, group), checkAuthorLists(r, group), checkReclaimQueue(r, group)); err != nil {
		return out, err
	}
	feeds, summaries := feedRowCount{complete: complete}, 0
	files, listed := 0, 0
	next := fsm.AppendPrefix(nil, group, fsm.AreaConv)
	for {
		place, err := rows.NextConv(r, next)
		if err != nil {
			return out, err
		}
		if place == nil {
			return out, cmp.Or(feeds.check(r, group), countSummaries(r, group, summaries), countFiles(r, group, files), countListings(r, group, listed),
				changes.Verify(r, group), checkListRows(r, group, feeds.awake), checkCallOwners(r, group))
		}
		v := verifier{
			r: r, group: group, prefix: *rows.PrefixAt(group, place), users: map[chat.UserID]*rows.Member{},
			want: map[string]rows.Row{}, notes: map[chat.Seq]*rows.Note{}, bare: map[chat.Seq]bool{}, threads: map[chat.Seq]chat.Seq{},
			mentioned: map[chat.Seq][]chat.UserID{},
			replies:   map[chat.Seq][]reply{},
		}
		if err := v.conversation(); err != nil {
			return out, err
		}
		if err := v.feedRows(&feeds); err != nil {
			return out, err
		}
		if err := v.checkActiveCall(); err != nil {
			return out, err
		}
		if v.summarized {
			summaries++
		}
		if v.row.Listed {
			listed++
		}
		files += len(v.files)
		out.Conversations++
		out.Entries += uint64(v.at.Seq)
		next = v.prefix.Key(next[:0], 0xff)
	}
}

const opVerify = "verify"

// verifyChunk is the number of entries whose client IDs are checked in one batch.
const verifyChunk = 1024

// verifier replays the entries of one conversation and compares the result with the stored rows.
type verifier struct {
	r      fsm.Reader
	group  uint32
	prefix rows.Prefix
	row    rows.Conv
	end    *rows.Tail
	head   rows.Head
	listed bool // the conversation has a head row

	progress rows.Import

	summary    rows.Summary
	idState    rows.IDState // the client ID state of the last checkpoint before the summary
	summarized bool         // the summary row has been verified

	at      rows.HeadInfo // the entry that was checked last
	idTime  int64         // the latest timestamp in any client ID
	tree    merkle.Range
	seed    rows.Seed
	scratch rows.Hasher
	ids     []rows.RecentID
	blocks  []verifyBlock
	spans   rows.Spans
	idRows  int                    // expected number of client ID rows
	refused map[rows.RecentID]bool // stored rejections; the keys have Seq 0

	// The state derived from the entries replayed so far.
	want        map[string]rows.Row // expected rows for members, notes, reactions, replies and deletions, by key
	users       map[chat.UserID]*rows.Member
	notes       map[chat.Seq]*rows.Note
	bare        map[chat.Seq]bool          // entries whose text has been erased
	threads     map[chat.Seq]chat.Seq      // the thread of each reply
	replies     map[chat.Seq][]reply       // the replies in each thread
	deleted     []chat.Seq                 // messages that do not count as unread, at feature level 3 or later
	dropped     []chat.Seq                 // edits that were dropped to stay within the limit
	mentioned   map[chat.Seq][]chat.UserID // the mentioned users of each message
	files       []sentFile
	imported    chat.Seq // the last imported entry
	annotated   rows.Annotated
	called      rows.Called // considers only messages that are not erased
	settings    chat.Settings
	permissions chat.Permissions
	options     rows.Conv // only the fields Policy, Sharing, Listed, Archived, Data, MembersMax and Indexing.Since
	pins        rows.Pins
	keys        rows.Keyring

	restrictions map[chat.UserID]chat.Restriction

	dated   chat.Seq // the latest entry that has a [rows.KindWritten] row
	datedMS int64    // its timestamp
}

func (v *verifier) conversation() error {
	var err error
	if v.row, err = rows.ConvAt(v.r, &v.prefix); err != nil {
		return err
	}
	v.options.Policy = v.row.Policy
	if v.prefix != rows.PrefixOf(v.group, string(v.row.ID)) {
		return rows.Corrupt(opVerify, "a conversation is stored under the wrong key prefix")
	}
	if v.end, err = rows.LoadTail(v.r, &v.prefix, v.row.ID, 0); err != nil {
		return err
	}
	if v.head, v.listed, err = rows.ReadHead(v.r, &v.prefix); err != nil {
		return err
	}
	if v.progress, err = rows.ReadImport(v.r, &v.prefix); err != nil {
		return err
	}
	if v.summary, err = rows.ReadSummary(v.r, &v.prefix); err != nil {
		return err
	}
	if err := cmp.Or(v.refusals(), v.written()); err != nil {
		return err
	}
	if v.row.Deleted {
		if sparse, err := rows.Sparse(v.r, &v.prefix); err != nil {
			return err
		} else if sparse {
			return v.checkSparse()
		}
	}
	for more := true; more; {
		if more, err = v.entries(); err != nil {
			return err
		}
	}
	if v.at != v.end.HeadInfo || v.tree.Root() != v.end.Tree.Root() {
		return v.broken("the Merkle tree built from the checkpoints does not match the entries", "seq", v.at.Seq)
	}
	if err := cmp.Or(v.checkIDRows(), v.checkFiles(), v.checkErasures(), v.checkAuthors(), v.checkSenders()); err != nil {
		return err
	}
	if v.row.Deleted { // its entries are being erased, so take the members from the rows
		return rows.Each(v.r, &v.prefix, rows.KindMember, func(user []byte, row rows.Member) bool {
			v.users[chat.UserID(user)] = &row
			return true
		})
	}
	if err := cmp.Or(v.checkRestrictions(), v.checkCases(), v.checkListing(), v.checkWebhooks()); err != nil {
		return err
	}
	if err := v.checkImport(); err != nil {
		return err
	}
	return cmp.Or(v.wantDeleted(), v.wantMemberIndexes(), v.checkRows(), v.checkMembers(), v.checkGrants(),
		v.checkAltered(), v.checkErased(), v.checkMentions(), v.checkFollowers(), v.checkKeys())
}

func (v *verifier) broken(rule string, details ...any) error {
	return invariant.Broken(rule, append([]any{"conv", v.row.ID}, details...)...)
}

// checkRows compares the rows derived from the entries with the stored rows. Invitations cannot be derived, so it only
// decodes them.
func (v *verifier) checkRows() error {
	kinds := [...]byte{
		rows.KindMember, rows.KindNote, rows.KindReaction, rows.KindReply, rows.KindFiles, rows.KindDeleted, rows.KindQuiet, rows.KindCall,
		rows.KindKeyEvent, rows.KindKeyDebt, rows.KindMemberIndex,
	}
	for _, kind := range kinds {
		err := v.r.Scan(v.prefix.Key(nil, kind), v.prefix.Key(nil, kind+1), false, func(k, val []byte) (bool, error) {
			body, err := fsm.VerifyChecksum(k, val)
			if want, ok := v.want[string(k)]; err == nil && (!ok || !bytes.Equal(body, rows.Append(nil, want))) {
				err = v.broken("a stored row does not match the conversation's entries", "key", hex.EncodeToString(k))
			}
			delete(v.want, string(k))
			return true, err
		})
		if err != nil {
			return err
		}
	}
	picture, err := rows.ReadPicture(v.r, &v.prefix)
	if err != nil {
		return err
	}
	if (len(picture) > 0 || v.row.Picture != "") && chat.PictureVersion(picture) != v.row.Picture {
		return v.broken("the stored avatar does not match the version recorded in the conversation")
	}
	if len(v.want) > 0 {
		return v.broken("rows for members, message notes, reactions, replies or deletions are missing", "missing", len(v.want))
	}
	return rows.Each(v.r, &v.prefix, rows.KindInvitation, func([]byte, rows.Invitation) bool { return true })
}

// entries replays the next chunk of entries and verifies their client IDs.
func (v *verifier) entries() (more bool, err error) {
	first := v.at.Seq
	v.ids, v.blocks = v.ids[:0], v.blocks[:0]
	err = rows.ScanEntries(v.r, &v.prefix, first+1, first+verifyChunk, false, func(e *rows.Stored) (bool, error) { return true, v.entry(e) })
	if err != nil {
		return false, err
	}
	ids := v.ids
	for i := range v.blocks {
		n := 0
		for n < len(ids) && ids[n].Seq <= v.blocks[i].end {
			n++
		}
		v.blocks[i].ids, ids = ids[:n], ids[n:]
		if err := v.block(&v.blocks[i]); err != nil {
			return false, err
		}
	}
	return v.at.Seq-first == verifyChunk, nil
}

func (v *verifier) entry(e *rows.Stored) error {
	seq, msgNo := e.Seq, v.at.MsgNo
	if e.Type == chat.Message {
		msgNo++
	}
	if seq != v.at.Seq+1 || e.MsgNo != msgNo || e.TimeMS < v.at.TimeMS || (seq == 1) != (e.Type == chat.Created) {
		return v.broken("an entry's sequence number, message number, time or type is out of order", "seq", seq, "after", v.at.Seq)
	}
	if since := v.head.Annotated.Since; since != 0 && seq >= since {
		if v.annotated.EndsRun(v.at, &e.View) {
			v.want[string(v.prefix.Numbered(rows.KindQuiet, v.at.Seq))] = new(rows.Number(v.annotated.Quiet))
		}
		v.annotated.Follow(v.at, &e.View)
	}
	if err := v.seed.Follow(e); err != nil {
		return err
	}
	v.at = e.Head()
	if seq == v.dated {
		v.datedMS = e.TimeMS
	}
	if ms, ok := e.ClientID.TimeMS(); ok {
		v.idTime = max(v.idTime, ms)
	}
	nodes := v.tree.AppendNodes(v.scratch.Hash(string(v.row.ID), seq, &e.View), rows.NodeLevel, nil)
	if e.Form != rows.FormPlain {
		if err := v.checkpoint(e, nodes); err != nil {
			return err
		}
	}
	if err := v.followSummary(e); err != nil {
		return err
	}
	v.followFiles(e)
	v.followImport(e)
	if !v.row.Deleted {
		v.annotate(e)
		v.mentions(e)
		v.followRestrictions(e)
		if err := cmp.Or(v.addressed(e), v.changes(e), v.altered(e), v.followKeys(e)); err != nil {
			return err
		}
	}
	if seq <= v.row.Trimmed.Seq && v.row.Textless(&e.View, seq, v.end.Seq) && !e.Erased() {
		return v.broken("an entry that was removed by message retention still has its text", "seq", seq)
	}
	if seq < v.end.KeptSeq && e.TimeMS >= v.end.TimeMS-ids.KeepMS {
		return v.broken("a client ID was discarded before the deduplication window ended", "seq", seq, "kept", v.end.KeptSeq)
	}
	if e.ClientID.IsZero() || seq < v.end.KeptSeq {
		return nil
	}
	if len(v.refused) > 0 && v.refused[rows.RecentID{ID: e.ClientID, Sender: chat.UserID(e.Sender)}] {
		return v.broken("a request that is recorded as rejected also appears as an entry", "seq", seq)
	}
	if saved := v.end.Seq - v.end.Seq%rows.CheckpointEvery; seq <= saved {
		v.ids = append(v.ids, e.ID())
	}
	return nil
}

package export

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"io"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/shard/router"
)

// Cluster exports data from a running cluster. It is used by the server, and requires the server's internal
// services.
type Cluster struct {
	ID       string           // the cluster ID for the header
	Reader   router.Reader    // reads conversations
	Accounts *account.Service // reads account data
	Now      func() time.Time // returns the time for the header
}

// writer writes one export. It stops writing after the first error, so a failed export has no end line and does
// not verify.
type writer struct {
	Summary
	from *Cluster // nil for a member's export
	to   io.Writer
	sum  hash.Hash
	line []byte
	err  error
}

func (c *Cluster) begin(to io.Writer, h Header) *writer {
	h.Format, h.Cluster, h.Time = version, c.ID, c.Now()
	w := begin(to, h)
	w.from = c
	return w
}

func begin(to io.Writer, h Header) *writer {
	h.Type, h.Time = typeHeader, h.Time.UTC().Truncate(time.Second)
	w := &writer{Summary: Summary{Header: h}, to: to, sum: sha256.New()}
	w.write(line(h))
	return w
}

func (w *writer) write(line []byte) {
	if w.err == nil {
		w.sum.Write(line) // a hash never fails
		_, w.err = w.to.Write(line)
	}
}

func (w *writer) end() (Summary, error) {
	w.SHA256 = hex.EncodeToString(w.sum.Sum(nil))
	w.write(endLine(&w.Summary))
	return w.Summary, w.err
}

// Conversation exports all current entries of the conversation with the given ID. If the conversation does not exist
// or was deleted, the error has the code [chat.NotFound].
func (c *Cluster) Conversation(ctx context.Context, to io.Writer, id chat.ConvID) (Summary, error) {
	if !chat.ValidConvID(id) {
		return Summary{}, chat.E(op, chat.Invalid, "invalid conversation ID", nil)
	}
	tree, err := c.tree(ctx, id)
	if err != nil {
		return Summary{}, err
	}
	w := c.begin(to, Header{Conv: id})
	if err := w.entries(ctx, tree); err != nil {
		return Summary{}, err
	}
	return w.end()
}

// User exports a user's account data, and the entries that the user sent. It covers every conversation of which the
// user is a member, a former member or an author. Each entry comes with a Merkle inclusion proof.
func (c *Cluster) User(ctx context.Context, to io.Writer, u chat.UserID) (Summary, error) {
	if !chat.ValidUserID(string(u)) {
		return Summary{}, chat.E(op, chat.Invalid, "invalid user ID: expected "+chat.UserIDRule, nil)
	}
	data, err := c.collect(ctx, u)
	if err != nil {
		return Summary{}, err
	}
	others, err := c.otherAccounts(ctx, u)
	if err != nil {
		return Summary{}, err
	}
	for _, other := range others {
		data.add(kindOtherAccount, otherAccountValue{other, otherAccountNote(other)})
	}
	if len(data.convs)+len(data.rows) == 0 {
		return Summary{}, chat.E(op, chat.NotFound, "no data was found for this user: run 'chatnode user list' to see the user IDs", nil)
	}
	w := c.begin(to, Header{User: u})
	w.OtherAccounts = others
	for _, r := range data.rows {
		w.write(line(r))
	}
	slices.Sort(data.convs)
	for _, id := range slices.Compact(data.convs) {
		tree, err := c.tree(ctx, id)
		if chat.CodeOf(err) == chat.NotFound {
			continue
		}
		if err == nil {
			err = w.entries(ctx, tree)
		}
		if err != nil {
			return Summary{}, err
		}
	}
	return w.end()
}

// tree returns a conversation's current Merkle tree. It reports a deleted conversation as not found, even if its
// messages have not been purged yet.
func (c *Cluster) tree(ctx context.Context, id chat.ConvID) (Tree, error) {
	newest, err := router.Ask(ctx, c.Reader, reads.Query{Conv: id, All: true, Mode: reads.Latest, Limit: 1})
	if err != nil && chat.CodeOf(err) != chat.NotFound {
		return Tree{}, err
	}
	if err != nil || len(newest.Entries) == 0 || deletes(&newest.Entries[0]) {
		return Tree{}, chat.E(op, chat.NotFound, "the conversation does not exist or was deleted", nil)
	}
	p, err := router.Ask(ctx, c.Reader, reads.ProofQuery{Conv: id, All: true, Size: newest.Head})
	return Tree{Conv: id, Size: p.Size, Root: hex.EncodeToString(p.Root[:])}, err
}

func deletes(e *chat.Entry) bool {
	return e.Type == chat.Edit && e.Target == 1 && e.Body.Text == `{"deleted":true}`
}

// entries writes a conversation's tree and its entries. In a user export, it writes only that user's entries,
// each with a proof.
func (w *writer) entries(ctx context.Context, t Tree) error {
	w.Trees = append(w.Trees, t)
	w.write(treeLine(t))
	if w.User == "" {
		return w.between(ctx, t, 0, t.Size)
	}
	for after := chat.Seq(0); after < t.Size; {
		next, err := w.from.Accounts.NextSent(ctx, t.Conv, w.User, after)
		if err != nil {
			return err
		}
		after = min(next.To, t.Size)
		if err := w.between(ctx, t, next.From-1, after); err != nil {
			return err
		}
	}
	return w.err
}

// between writes the entries that follow the entry `after`, up to the entry `last`.
func (w *writer) between(ctx context.Context, t Tree, after, last chat.Seq) error {
	for after < last && w.err == nil {
		limit := int(min(last-after, chat.PageEntriesMax))
		page, err := router.Ask(ctx, w.from.Reader, reads.Query{Conv: t.Conv, All: true, Mode: reads.After, Seq: after, Limit: limit})
		if err != nil {
			return err
		}
		if n := len(page.Entries); n == 0 || page.Entries[n-1].Seq != after+chat.Seq(n) {
			if _, err := w.from.tree(ctx, t.Conv); err != nil { // the conversation was deleted during the export
				return err
			}
			return chat.E(op, chat.Corrupt, "the stored data is inconsistent: conversation "+string(t.Conv)+" has fewer entries than its Merkle tree", nil)
		}
		if err := w.from.concealExpired(ctx, &page); err != nil {
			return err
		}
		for i := range page.Entries {
			if err := w.entry(ctx, t, &page.Entries[i]); err != nil {
				return err
			}
			after = page.Entries[i].Seq
		}
	}
	return w.err
}

// concealExpired removes the content that retention has ended but that is still stored: expired reactions, and the later versions of
// expired messages. The entries keep their hashes. It reads after the page, so a message that is erased there has no edit with a body.
func (c *Cluster) concealExpired(ctx context.Context, page *reads.Page) error {
	mayOutlive := func(e chat.Entry) bool { return rows.IsContent(&e) && e.Type != chat.Message && !e.Erased() }
	if !slices.ContainsFunc(page.Entries, mayOutlive) {
		return nil
	}
	remaining, err := router.Ask(ctx, c.Reader, reads.Query{Conv: page.Conv, User: reads.App, Mode: reads.Latest, Limit: 1})
	if err != nil && chat.CodeOf(err) != chat.NotFound { // nothing remains of a conversation that was deleted during the export
		return err
	}
	for i := range page.Entries {
		if e := &page.Entries[i]; rows.IsContent(e) {
			rows.Access{Intervals: remaining.Visible}.Conceal(e)
		}
	}
	return nil
}

func (w *writer) entry(ctx context.Context, t Tree, e *chat.Entry) (err error) {
	var p reads.Proof
	if w.User != "" {
		if e.Sender != w.User {
			return nil
		}
		if _, isReport := e.Report(); isReport { // it copies another user's message, so the export has a row instead
			return nil
		}
		if p, err = router.Ask(ctx, w.from.Reader, reads.ProofQuery{Conv: t.Conv, All: true, Seq: e.Seq, Size: t.Size}); err != nil {
			return err
		}
	}
	w.count(e)
	w.line = appendEntryLine(w.line[:0], e, p.Inclusion)
	w.write(w.line)
	return w.err
}

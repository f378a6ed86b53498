package export

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"io"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/shard/router"
)

// Cluster is what exports are read from, while it works.
type Cluster struct {
	ID       string
	Reader   router.Reader
	Accounts *account.Service
	Now      func() time.Time
}

// writer writes one file. After an error it writes nothing more, so the file lacks its last line.
type writer struct {
	Summary
	from *Cluster // nil for a member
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

// Conversation writes all entries that a conversation has now.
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

// User writes what is kept of a user, and their entries in all conversations of which they are or were a member.
func (c *Cluster) User(ctx context.Context, to io.Writer, u chat.UserID) (Summary, error) {
	if !chat.ValidUserID(string(u)) {
		return Summary{}, chat.E(op, chat.Invalid, "invalid user ID: expected "+chat.UserIDRule, nil)
	}
	all, err := c.Accounts.Conversations(ctx, u)
	if err != nil {
		return Summary{}, err
	}
	rows, err := c.rows(ctx, u)
	if err != nil {
		return Summary{}, err
	}
	if len(all)+len(rows) == 0 {
		return Summary{}, chat.E(op, chat.NotFound, "no data was found for this user: run 'chatnode user list' to see the user IDs", nil)
	}
	w := c.begin(to, Header{User: u})
	for _, r := range rows {
		w.write(line(r))
	}
	for _, id := range all {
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

// tree reads the tree that a conversation has now. A deleted one is not found, though its texts may take a while to go.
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

// entries writes a tree and its entries: all, or those of the user with their proofs.
func (w *writer) entries(ctx context.Context, t Tree) error {
	w.Trees = append(w.Trees, t)
	w.write(treeLine(t))
	for after := chat.Seq(0); after < t.Size && w.err == nil; {
		limit := int(min(t.Size-after, chat.PageEntriesMax))
		page, err := router.Ask(ctx, w.from.Reader, reads.Query{Conv: t.Conv, All: true, Mode: reads.After, Seq: after, Limit: limit})
		if err != nil {
			return err
		}
		if len(page.Entries) == 0 {
			return chat.E(op, chat.Corrupt, "the stored data is inconsistent: conversation "+string(t.Conv)+" has fewer entries than its Merkle tree", nil)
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

func (w *writer) entry(ctx context.Context, t Tree, e *chat.Entry) (err error) {
	var p reads.Proof
	if w.User != "" {
		if e.Sender != w.User {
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

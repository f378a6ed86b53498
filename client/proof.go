package client

import (
	"cmp"
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/merkle"
	"github.com/chatnode/chatnode/wire"
)

// Root is the Merkle root of the first Size entries of a conversation. Store a root to verify later that the
// server has not changed that history; see [Client.VerifyGrowth].
type Root struct {
	Size chat.Seq  // number of entries that the root covers
	Hash chat.Hash // the root hash
}

// RootOf returns the Merkle root in an acknowledgment. It covers the acknowledged entry, all earlier entries,
// and possibly later entries from the same batch.
func RootOf(a chat.Ack) Root { return Root{Size: a.RootSize, Hash: a.Root} }

// Proof requests a Merkle proof and returns it without verifying it. [Client.VerifyEntry] and
// [Client.VerifyGrowth] request and verify proofs.
func (c *Client) Proof(ctx context.Context, req wire.ProofRequest) (wire.ProofReply, error) {
	r, err := c.do(ctx, &req)
	return r.Proof, err
}

// VerifyEntry verifies that e is part of the history that the given trusted root covers. It uses an inclusion proof
// from the server. It detects a change to any field except MsgNo, which is derived from earlier entries.
//
// If an edit has replaced the entry's content (see [chat.Entry.Replaced]), it verifies the text against that edit, in a history that extends
// the trusted root. It cannot verify the metadata of such an entry.
//
// The error has the code [chat.Corrupt] if verification fails, [chat.Invalid] if the trusted root does not cover
// e.Seq, and [chat.Conflict] if the message has changed again since it was read.
func (c *Client) VerifyEntry(ctx context.Context, e *chat.Entry, trusted Root) error {
	replaced := e.Replaced()
	if err := c.verifyLeaf(ctx, e, trusted); err != nil || replaced == nil {
		return err
	}
	page, err := c.history(ctx, Query{Conv: e.Conv, Page: wire.After, At: max(replaced.Edit, 1) - 1, Limit: 1})
	if err != nil {
		return err
	}
	if len(page.Entries) == 0 || page.Entries[0].Erased() || page.Entries[0].Replaced() != nil {
		return fault(opVerifyEntry, chat.Conflict, "the message has changed since it was read: read it again", nil)
	}
	edit := &page.Entries[0]
	if edit.EditedMessage() != cmp.Or(e.EditedMessage(), e.Seq) || edit.Body.Text != e.Body.Text {
		return fault(opVerifyEntry, chat.Corrupt, "history verification failed: the text is not that of the edit that replaced it", nil)
	}
	if edit.Seq > trusted.Size {
		if trusted, err = c.VerifyGrowth(ctx, e.Conv, trusted); err != nil {
			return err
		}
	}
	return c.verifyLeaf(ctx, edit, trusted)
}

const opVerifyEntry = "verify entry"

func (c *Client) verifyLeaf(ctx context.Context, e *chat.Entry, trusted Root) error {
	const op = opVerifyEntry
	if e.Seq < 1 || e.Seq > trusted.Size {
		return fault(op, chat.Invalid, "the trusted root does not cover this entry: get a later root with VerifyGrowth", nil)
	}
	if e.Type == 0 {
		return errUnknownType(op)
	}
	r, err := c.doAs(ctx, op, &wire.ProofRequest{Header: in(e.Conv), Seq: e.Seq, Size: trusted.Size})
	if err != nil {
		return err
	}
	p := &r.Proof
	if p.Seq != e.Seq || p.Size != trusted.Size {
		return fault(op, chat.Corrupt, "the server returned a proof for the wrong entry or tree size", nil)
	}
	leaf := chat.LeafHash(e)
	if err := merkle.VerifyInclusion(leaf, uint64(e.Seq-1), uint64(p.Size), p.Path, trusted.Hash); err != nil {
		return fault(op, chat.Corrupt, "history verification failed: the entry is not in the Merkle tree of the trusted root", err)
	}
	return nil
}

// errUnknownType reports an entry whose type is newer than this client. Its leaf hash cannot be computed, which
// is not evidence of tampering.
func errUnknownType(op string) error {
	return fault(op, chat.UnsupportedVer, "cannot verify an entry of an unknown type: upgrade the client", nil)
}

// VerifyGrowth verifies that the conversation's current history extends the given trusted root, using a consistency
// proof from the server. It returns the current root, which the caller can trust from then on. If the history was
// rewritten or truncated, the error has the code [chat.Corrupt].
func (c *Client) VerifyGrowth(ctx context.Context, conv chat.ConvID, trusted Root) (Root, error) {
	const op = "verify growth"
	if !chat.ValidConvID(conv) || trusted.Size < 1 {
		return Root{}, fault(op, chat.Invalid, "a valid conversation ID and a trusted root that covers at least one entry are required", nil)
	}
	r, err := c.doAs(ctx, op, &wire.ProofRequest{Header: in(conv), FromSize: trusted.Size})
	if chat.CodeOf(err) == chat.Invalid {
		// The server returns invalid if the conversation never had that size.
		if p, perr := c.history(ctx, Query{Conv: conv, Limit: 1}); perr == nil && p.Head < trusted.Size {
			return Root{}, fault(op, chat.Corrupt, "history verification failed: the conversation has fewer entries than the trusted root covers", err)
		}
	}
	if err != nil {
		return Root{}, err
	}
	p := &r.Proof
	if p.FromSize != trusted.Size || p.Size < trusted.Size {
		return Root{}, fault(op, chat.Corrupt, "the server returned a consistency proof for the wrong tree sizes", nil)
	}
	if err := merkle.VerifyConsistency(uint64(trusted.Size), uint64(p.Size), trusted.Hash, p.Root, p.Path); err != nil {
		return Root{}, fault(op, chat.Corrupt, "the history was rewritten: the current root does not extend the trusted root", err)
	}
	return Root{Size: p.Size, Hash: p.Root}, nil
}

// Tree computes a conversation's Merkle roots locally from its entries. Use it to check that a root from an
// acknowledgment, from [Client.Info] or from another device matches the entries that you have read. A Tree is
// not safe for concurrent use.
type Tree struct {
	conv  chat.ConvID
	tree  merkle.Range
	roots [treeRoots]chat.Hash // the latest roots, indexed by size modulo treeRoots
}

const treeRoots = 256

// NewTree returns an empty Tree for conv.
func NewTree(conv chat.ConvID) *Tree { return &Tree{conv: conv} }

// Add appends the next entry. Entries must be added in order without gaps, starting at sequence number 1.
func (t *Tree) Add(e *chat.Entry) error {
	if e.Conv != t.conv || uint64(e.Seq) != t.tree.Size()+1 {
		return fault("tree", chat.Invalid, "the entry is not the next one in this conversation: add entries in order, starting at sequence number 1", nil)
	}
	if e.Type == 0 {
		return errUnknownType("tree")
	}
	t.tree.Append(chat.LeafHash(e))
	t.roots[uint64(e.Seq)%treeRoots] = t.tree.Root()
	return nil
}

// Root returns the root of all entries added so far.
func (t *Tree) Root() Root { return Root{Size: chat.Seq(t.tree.Size()), Hash: t.tree.Root()} }

// Check compares r with the tree's own root of the same size. The error has the code [chat.Corrupt] if they
// differ, and [chat.Behind] if r.Size is not among the last 256 entries added.
func (t *Tree) Check(r Root) error {
	size := t.tree.Size()
	if uint64(r.Size) > size || uint64(r.Size)+treeRoots <= size || r.Size == 0 {
		return fault("tree", chat.Behind, "cannot check a root of that tree size: the tree keeps the roots of only the last 256 entries added", nil)
	}
	if t.roots[uint64(r.Size)%treeRoots] != r.Hash {
		return fault("tree", chat.Corrupt, "history verification failed: the root does not match the entries that were read", nil)
	}
	return nil
}

package client

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/merkle"
	"github.com/chatnode/chatnode/wire"
)

// Root is the Merkle root over the first Size entries of a conversation. A
// client that keeps one can later have every other root held against it.
type Root struct {
	Size chat.Seq
	Hash chat.Hash
}

// RootOf is the root that an ack states: over its entry, those before it, and
// perhaps some that were appended together with it.
func RootOf(a chat.Ack) Root { return Root{Size: a.RootSize, Hash: a.Root} }

// Proof asks for a proof, and gives it unchecked.
func (c *Client) Proof(ctx context.Context, req wire.ProofRequest) (wire.ProofReply, error) {
	r, err := c.do(ctx, &req)
	return r.Proof, err
}

// VerifyEntry asks for the proof that e is in the tree of trusted and checks it
// against e itself: a node that gives a changed entry is found out. Only MsgNo is
// not covered, which follows from the entries before. The error has the code corrupt
// when the proof does not hold, and invalid when trusted ends before e.
func (c *Client) VerifyEntry(ctx context.Context, e *chat.Entry, trusted Root) error {
	const op = "verify entry"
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

// errUnknownType is for an entry of a type that came after this program: its leaf
// cannot be computed, which says nothing against who gave it.
func errUnknownType(op string) error {
	return fault(op, chat.UnsupportedVer, "cannot verify an entry of an unknown type: upgrade the client", nil)
}

// VerifyGrowth asks for the proof that the tree of trusted is a prefix of the
// present one, checks it, and gives the present root to be trusted next. The error
// has the code corrupt when the history was rewritten or is shorter than it was.
func (c *Client) VerifyGrowth(ctx context.Context, conv chat.ConvID, trusted Root) (Root, error) {
	const op = "verify growth"
	if !chat.ValidConvID(conv) || trusted.Size < 1 {
		return Root{}, fault(op, chat.Invalid, "a valid conversation ID and a trusted root that covers at least one entry are required", nil)
	}
	r, err := c.doAs(ctx, op, &wire.ProofRequest{Header: in(conv), FromSize: trusted.Size})
	if chat.CodeOf(err) == chat.Invalid {
		// A node calls a size invalid that it has never had.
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

// Tree follows a conversation from its first entry and knows its root at every
// size, so that acks, infos and other devices can be held against what was
// read. It is not safe for concurrent use.
type Tree struct {
	conv  chat.ConvID
	tree  merkle.Range
	roots [treeRoots]chat.Hash // of the newest sizes, by size modulo treeRoots
}

const treeRoots = 256

// NewTree follows conv.
func NewTree(conv chat.ConvID) *Tree { return &Tree{conv: conv} }

// Add takes the next entry.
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

// Root is the root over everything added.
func (t *Tree) Root() Root { return Root{Size: chat.Seq(t.tree.Size()), Hash: t.tree.Root()} }

// Check holds a root against the tree. It answers corrupt for another history,
// and behind when the size is not among the newest 256 that were added.
func (t *Tree) Check(r Root) error {
	size := t.tree.Size()
	if uint64(r.Size) > size || uint64(r.Size)+treeRoots <= size || r.Size == 0 {
		return fault("tree", chat.Behind, "no root is available for that size: the tree keeps the roots of only the last 256 entries added", nil)
	}
	if t.roots[uint64(r.Size)%treeRoots] != r.Hash {
		return fault("tree", chat.Corrupt, "history verification failed: the root does not match the entries that were read", nil)
	}
	return nil
}

package reads

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/merkle"
	"github.com/chatnode/chatnode/wire"
)

const opProof = "proof"

// ReadProof builds Merkle inclusion and consistency proofs with O(log n) reads. It rejects tree sizes and entries beyond what
// the reader may see.
func ReadProof(r fsm.Reader, group uint32, q ProofQuery) (Proof, error) {
	in, head, err := openFresh(opProof, r, group, (*Query)(&q))
	if err != nil {
		return Proof{}, err
	}
	p := Proof{Conv: in.row.ID, Size: q.Size, Seq: q.Seq, OldSize: q.OldSize}
	if p.Size == 0 {
		p.Size = head.Seq
	}
	least := max(q.Seq, q.OldSize)
	switch {
	case q.Level == wire.Stale && max(least, q.Size) > head.Seq && (q.Size == 0 || least <= q.Size):
		return Proof{}, chat.E(opProof, chat.Behind, "this replica has not caught up to the requested seq or size yet: try again", nil) // a retry may succeed
	case p.Size > head.Seq:
		return Proof{}, chat.E(opProof, chat.Invalid, "the requested Merkle tree size is greater than the conversation's latest sequence number", nil)
	case q.Seq > p.Size || (q.Seq != 0 && !in.see.Sees(q.Seq)):
		return Proof{}, chat.E(opProof, chat.Invalid, "cannot prove the entry: seq exceeds the requested Merkle tree size, or you may not read the entry", nil)
	case q.OldSize > p.Size:
		return Proof{}, chat.E(opProof, chat.Invalid, "the old Merkle tree size of a consistency proof must not be greater than the new size", nil)
	case in.row.Deleted && (p.Size < head.Seq || least > 0):
		if sparse, err := rows.Sparse(r, &in.prefix); err != nil || sparse { // only the latest root remains
			return Proof{}, cmp.Or(err, notFound(opProof))
		}
	}
	s := rows.Nodes{R: r, Prefix: &in.prefix, Conv: in.row.ID, Size: in.head.Seq}
	return p, p.make(&s)
}

func (p *Proof) make(s *rows.Nodes) (err error) {
	if p.Root, err = merkle.RootAt(s, uint64(p.Size)); err != nil {
		return err
	}
	if p.Seq != 0 {
		if p.Leaf, err = s.Node(0, uint64(p.Seq-1)); err != nil {
			return err
		}
		if p.Inclusion, err = merkle.Inclusion(s, uint64(p.Seq-1), uint64(p.Size)); err != nil {
			return err
		}
	}
	if p.OldSize != 0 {
		if p.OldRoot, err = merkle.RootAt(s, uint64(p.OldSize)); err != nil {
			return err
		}
		p.Consistency, err = merkle.Consistency(s, uint64(p.OldSize), uint64(p.Size))
	}
	return err
}

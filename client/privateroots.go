package client

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/merkle"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// roots tracks the Merkle tree of a conversation's history, as this device has seen it. Every message includes the
// sender's latest root, and recipients check it against their own tree. If the server shows members different
// histories, the next message reveals the difference.
type roots struct {
	newest Root
	tree   merkle.Range           // the tree whose root is in the field `newest`; consecutive entries extend the tree without a proof
	at     map[chat.Seq]chat.Hash // cached roots of this history, by size
}

// follow adds entries to the known history, and fails if they conflict with it. For a filtered page, such as a
// thread, it can verify only the consecutive entries at the end.
func (r *room) follow(ctx context.Context, entries []chat.Entry) error {
	from := len(entries)
	for from > 0 && entries[from-1].Type != 0 && (from == len(entries) || entries[from-1].Seq+1 == entries[from].Seq) {
		from--
	}
	if entries = entries[from:]; len(entries) == 0 {
		return nil
	}
	tree, err := r.treeBefore(ctx, entries[0].Seq)
	if err != nil {
		return err
	}
	run := map[chat.Seq]chat.Hash{entries[0].Seq - 1: tree.Root()}
	for i := range entries {
		tree.Append(chat.LeafHash(&entries[i]))
		run[entries[i].Seq] = tree.Root()
	}
	last := Root{chat.Seq(tree.Size()), tree.Root()}
	for {
		r.mu.Lock()
		was := r.roots.newest
		hash, met := run[was.Size]
		if known, ok := r.roots.at[last.Size]; !met && ok {
			hash, met = was.Hash, known == last.Hash
		}
		r.mu.Unlock()
		same := was.Size == 0 || met && hash == was.Hash
		if !same && !met {
			if same, err = r.consistent(ctx, was, last); err != nil {
				return err
			}
		}
		if !same {
			return fault(opOpen, chat.Corrupt, "history verification failed: the history of "+string(r.id)+" differs from what the server returned earlier", nil)
		}
		if r.extend(was, last, tree, run) {
			return nil
		}
	}
}

// extend records consecutive entries that were verified against the earlier root `was`. It returns false if another
// goroutine changed the root in the meantime.
func (r *room) extend(was, last Root, tree merkle.Range, run map[chat.Seq]chat.Hash) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.roots.newest != was {
		return false
	}
	for size, hash := range run {
		remember(r.roots.at, size, hash)
	}
	if last.Size > was.Size {
		r.roots.newest, r.roots.tree = last, tree
	}
	return true
}

// treeBefore returns the Merkle tree of the entries before seq.
//
// It takes the peaks (the roots of the perfect subtrees) from the consistency proof between the sizes seq-1 and seq.
// That proof lists the peaks smallest first, with the new leaf in second position. If there is only one peak, it is
// the root. The entry's inclusion proof also has the peaks, but is unavailable after the entry expires.
func (r *room) treeBefore(ctx context.Context, seq chat.Seq) (merkle.Range, error) {
	r.mu.Lock()
	size, peaks := r.roots.tree.Size(), slices.Clone(r.roots.tree.Peaks())
	r.mu.Unlock()
	switch {
	case seq == 1:
		peaks = nil
	case size != uint64(seq-1):
		reply, err := r.c.do(ctx, &wire.ProofRequest{Header: in(r.id), FromSize: seq - 1, Size: seq})
		if err != nil {
			return merkle.Range{}, err
		}
		peaks = []chat.Hash{reply.Proof.FromRoot}
		if path := reply.Proof.Path; len(path) > 1 {
			peaks = slices.Delete(path, 1, 2)
			slices.Reverse(peaks)
		}
	}
	tree, ok := merkle.Restore(uint64(seq-1), peaks)
	if !ok {
		return tree, fault(opOpen, chat.Corrupt, "the server returned a proof for the wrong entry or tree size", nil)
	}
	return tree, nil
}

// consistent reports whether the server can prove that one of the two roots extends the other.
func (r *room) consistent(ctx context.Context, a, b Root) (bool, error) {
	if a.Size == b.Size {
		return a.Hash == b.Hash, nil
	}
	if a.Size > b.Size {
		a, b = b, a
	}
	reply, err := r.c.do(ctx, &wire.ProofRequest{Header: in(r.id), FromSize: a.Size, Size: b.Size})
	if chat.CodeOf(err) == chat.Invalid { // the conversation never had that size
		return false, nil
	}
	return err == nil && merkle.VerifyConsistency(uint64(a.Size), uint64(b.Size), a.Hash, b.Hash, reply.Proof.Path) == nil, err
}

// checkRoots rejects messages whose senders saw a different conversation history than this device. One proof per sender
// is enough, because the Merkle root in a sender's latest message covers the earlier ones.
func (in *reading) checkRoots(ctx context.Context) error {
	proven := make(map[chat.UserID]chat.Seq)
	for i, t := range slices.Backward(in.texts) {
		if t == nil || t.Seen == 0 {
			continue
		}
		sender := in.entries[i].Sender
		in.mu.Lock()
		newest := in.roots.newest
		hash, known := in.roots.at[t.Seen]
		in.mu.Unlock()
		same := hash == t.Root
		if !known {
			if newest.Size == 0 || t.Seen <= proven[sender] {
				continue
			}
			var err error
			if same, err = in.consistent(ctx, newest, Root{t.Seen, t.Root}); err != nil {
				return err
			}
		}
		in.mu.Lock()
		switch {
		case !same:
			in.texts[i], in.errs[i], in.differs[chat.UserID(clone(string(sender)))] = nil, sealed.ErrDiffers, true
		case t.Seen <= newest.Size:
			remember(in.roots.at, t.Seen, t.Root)
			fallthrough
		default:
			proven[sender] = max(proven[sender], t.Seen)
		}
		in.mu.Unlock()
	}
	return nil
}

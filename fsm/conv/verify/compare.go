package verify

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/merkle"
)

// Fork returns a conversation that has different entries under the same sequence numbers in two replicas of a Raft group, or "" if there
// is none. The replicas need not have applied the same number of log entries. The cost per conversation is that of a Merkle proof.
func Fork(a, b fsm.Reader, group uint32) (chat.ConvID, error) {
	return ForkFrom(a, group, func(wanted []Root) ([]Root, error) { return Roots(b, group, wanted) })
}

// Root is the Merkle root of the first entries of a conversation.
type Root struct {
	Place []byte // the conversation's part of a row key
	Size  uint64 // the number of entries
	Hash  merkle.Hash
}

// rootsAtOnce is the number of conversations that [ForkFrom] compares in one call.
const rootsAtOnce = 1024

// ForkFrom is like [Fork] for a replica that may be far away. The function other must call [Roots] on that replica.
func ForkFrom(r fsm.Reader, group uint32, other func(wanted []Root) ([]Root, error)) (chat.ConvID, error) {
	for from := fsm.AppendPrefix(nil, group, fsm.AreaConv); ; {
		trees, wanted, err := nextTrees(r, group, from)
		if err != nil || len(trees) == 0 {
			return "", err
		}
		theirs, err := other(wanted)
		if err != nil {
			return "", err
		}
		for i, root := range theirs {
			ours, err := merkle.RootAt(trees[i], root.Size)
			if differs := root.Size > 0 && ours != root.Hash; err != nil || differs {
				return trees[i].Conv, err
			}
		}
		from = trees[len(trees)-1].Prefix.Key(nil, 0xff)
	}
}

// nextTrees returns the trees of the first conversations from a key on, and the request for their roots.
func nextTrees(r fsm.Reader, group uint32, from []byte) (trees []*rows.Nodes, wanted []Root, _ error) {
	for len(trees) < rootsAtOnce {
		place, err := rows.NextConv(r, from)
		if err != nil || place == nil {
			return trees, wanted, err
		}
		prefix := rows.PrefixAt(group, place)
		from = prefix.Key(nil, 0xff)
		tree, err := treeAt(r, prefix, group)
		if err != nil {
			return nil, nil, err
		}
		if tree != nil {
			trees, wanted = append(trees, tree), append(wanted, Root{Place: place, Size: uint64(tree.Size)})
		}
	}
	return trees, wanted, nil
}

// Roots returns the wanted roots, in order. It lowers a root's size to the number of entries that the replica has, which is 0 if it lacks
// the conversation.
func Roots(r fsm.Reader, group uint32, wanted []Root) ([]Root, error) {
	roots := make([]Root, len(wanted))
	for i, want := range wanted {
		tree, err := treeAt(r, rows.PrefixAt(group, want.Place), group)
		if tree != nil {
			roots[i].Size = min(want.Size, uint64(tree.Size))
			roots[i].Hash, err = merkle.RootAt(tree, roots[i].Size)
		}
		if err != nil {
			return nil, err
		}
	}
	return roots, nil
}

// treeAt returns the Merkle tree of a conversation. It returns nil if the replica lacks the conversation or may have only a part of it.
func treeAt(r fsm.Reader, prefix *rows.Prefix, group uint32) (*rows.Nodes, error) {
	holding, err := fsm.ReadHolding(r, group)
	if err != nil || !holding.Serves(prefix.Slot()) {
		return nil, err
	}
	var row rows.Conv
	if found, err := rows.Get(r, prefix.Numbered(rows.KindConv), &row); err != nil || !found || row.Deleted {
		return nil, err
	}
	tail, err := rows.LoadTail(r, prefix, row.ID, 0)
	if err != nil {
		return nil, err
	}
	return &rows.Nodes{R: r, Prefix: prefix, Conv: row.ID, Size: tail.Seq}, nil
}

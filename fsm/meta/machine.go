package meta

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// Machine is all of group 0. It keeps none of the state in memory: its commands are few
// and its rows are small.
type Machine struct{}

// New makes the part.
func New() Machine { return Machine{} }

var _ fsm.Part = Machine{}

// Reset implements [fsm.Part].
func (Machine) Reset() {}

// End implements [fsm.Part].
func (Machine) End(*fsm.Tx) error { return nil }

// Raise implements [fsm.Part]: the level of this group is the cluster's, so every node
// must be able to read it.
func (Machine) Raise(tx *fsm.Tx, to fsm.Level) (fsm.Result, error) {
	c, known, err := readCluster(tx.W)
	if err != nil || !known {
		return notBootstrapped(), err
	}
	behind := false
	err = rows(tx.W, rowNode, func(val []byte) error {
		n, err := shard.DecodeNode(val)
		behind = behind || fsm.Level(n.Level) < to
		return err
	})
	if err != nil {
		return fsm.Result{}, err
	}
	if behind {
		return fsm.Refuse(chat.UnsupportedVer, "a node runs a version that does not support this feature level: upgrade all nodes first"), nil
	}
	return fsm.Result{}, c.changed(tx.W)
}

func notBootstrapped() fsm.Result {
	return fsm.Refuse(chat.NotFound, "the cluster has not been bootstrapped yet")
}

// Apply implements [fsm.Part].
func (Machine) Apply(tx *fsm.Tx, tag fsm.Tag, body []byte) (fsm.Result, error) {
	w := tx.W
	cmd, err := decode(tag, body)
	if err != nil {
		return fsm.Result{}, err
	}
	c, known, err := readCluster(w)
	if err != nil {
		return fsm.Result{}, err
	}
	if boot, ok := cmd.(Bootstrap); ok {
		return applyBootstrap(tx, boot, c, known)
	}
	if !known {
		return notBootstrapped(), nil
	}
	return apply(tx, cmd, c)
}

// apply applies a command to a cluster that is bootstrapped.
func apply(tx *fsm.Tx, cmd fsm.Command, c cluster) (fsm.Result, error) {
	if d, ok := cmd.(Audit); ok {
		return applyAudit(tx, d, c)
	}
	return rules.Apply(&step{tx, c}, cmd.Tag(), cmd.AppendBody(nil)) // decode has checked that this is the original encoding
}

func applyClaim(w fsm.Writer, d ClaimAdmin) (fsm.Result, error) {
	if !chat.ValidUserID(string(d.User)) {
		return fsm.Refuse(chat.Invalid, "the user ID is malformed"), nil
	}
	val, ok, err := get(w, key(rowAdmin, ""))
	switch {
	case err != nil || ok && string(val) == string(d.User):
		return fsm.Result{}, err
	case ok:
		return fsm.Refuse(chat.Exists, "the cluster already has its first administrator"), nil
	}
	return fsm.Result{}, set(w, key(rowAdmin, ""), []byte(d.User))
}

// changed raises the epoch of the map.
func (c *cluster) changed(w fsm.Writer) error {
	c.epoch++
	return set(w, key(rowCluster, ""), fsm.Write(nil, *c))
}

// Fingerprint is a hash of all rows of group 0 in order. Replicas of all versions are
// compared by it, so it keeps its form.
func Fingerprint(r fsm.Reader) (chat.Hash, error) {
	h := sha256.New()
	lower := fsm.AppendPrefix(nil, uint32(shard.Meta), fsm.AreaGroup)
	upper := fsm.AppendPrefix(nil, uint32(shard.Meta), fsm.AreaEnd)
	err := r.Scan(lower, upper, false, func(k, v []byte) (bool, error) {
		val, err := fsm.VerifyChecksum(k, v)
		if err == nil {
			hashField(h, k[fsm.GroupBytes:])
			hashField(h, val)
		}
		return true, err
	})
	return chat.Hash(h.Sum(nil)), err
}

func hashField(h hash.Hash, b []byte) {
	var n [4]byte
	binary.LittleEndian.PutUint32(n[:], uint32(len(b)))
	h.Write(n[:]) // a hash never fails
	h.Write(b)    // a hash never fails
}

func applyBootstrap(tx *fsm.Tx, b Bootstrap, c cluster, known bool) (fsm.Result, error) {
	if known {
		if c.id == b.Cluster {
			return fsm.Result{}, nil
		}
		return fsm.Refuse(chat.Exists, "this Raft group belongs to another cluster"), nil
	}
	b.Founder.State = shard.Active
	w, level := tx.W, fsm.Level1
	if b.Large {
		level = fsm.Level6
	}
	if b.Groups < 1 || int64(b.Groups) > int64(GroupsMax(level)) || !shard.ValidCluster(b.Cluster) || b.Founder.Check() != nil {
		return fsm.Refuse(chat.Invalid, "cannot bootstrap: invalid cluster ID, Raft group count or first node"), nil //nolint:nilerr // a refusal is a result
	}
	if err := set(w, key(rowNode, string(b.Founder.ID)), b.Founder.Append(nil)); err != nil {
		return fsm.Result{}, err
	}
	for g := range b.Groups + 1 {
		row := shard.Group{Epoch: 1, Replicas: []shard.NodeID{b.Founder.ID}}
		if err := set(w, groupKey(shard.GroupID(g)), row.Append(nil)); err != nil {
			return fsm.Result{}, err
		}
	}
	if err := set(w, key(rowSlots, ""), shard.AppendSlots(nil, 1, shard.Spread(int(b.Groups)))); err != nil {
		return fsm.Result{}, err
	}
	if err := fsm.WriteLevel(w, uint32(shard.Meta), level); err != nil {
		return fsm.Result{}, err
	}
	tx.Level = max(tx.Level, level)
	c = cluster{id: b.Cluster, token: b.Token}
	return fsm.Result{}, c.changed(w)
}

func applyReplicas(w fsm.Writer, d SetReplicas) (fsm.Result, bool, error) {
	g, ok, err := readGroup(w, d.Group)
	if err != nil {
		return fsm.Result{}, false, err
	}
	if !ok {
		return fsm.Refuse(chat.NotFound, "the Raft group does not exist"), false, nil
	}
	if slices.Equal(g.Replicas, d.Replicas) {
		return fsm.Result{}, false, nil
	}
	if g.Epoch != d.Epoch {
		return fsm.Refuse(chat.Conflict, "the replicas of the Raft group changed during the request: try again"), false, nil
	}
	if len(d.Replicas) < 1 || len(d.Replicas) > shard.ReplicasMax {
		return fsm.Refuse(chat.Invalid, "a Raft group must have 1 to 9 replicas"), false, nil
	}
	for i, id := range d.Replicas {
		if slices.Contains(d.Replicas[:i], id) {
			return fsm.Refuse(chat.Invalid, "a node can hold at most one replica of each Raft group"), false, nil
		}
		if _, ok, err := readNode(w, id); err != nil || !ok {
			return fsm.Refuse(chat.NotFound, "the node is not part of this cluster"), false, err
		}
	}
	g.Replicas, g.Epoch = d.Replicas, g.Epoch+1
	return fsm.Result{}, true, set(w, groupKey(d.Group), g.Append(nil))
}

package meta

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

func addNode(w fsm.Writer, level fsm.Level, n shard.Node) (fsm.Result, bool, error) {
	n.State = shard.Active
	if n.Check() != nil {
		return fsm.Refuse(chat.Invalid, "the node's ID, addresses or zone are malformed"), false, nil //nolint:nilerr // a refusal is a result
	}
	if _, gone, err := get(w, key(rowRemoved, string(n.ID))); err != nil || gone {
		return fsm.Refuse(chat.Exists, "this node ID was removed from the cluster: join with a new node ID and an empty data directory"), false, err
	}
	old, ok, err := readNode(w, n.ID)
	if err != nil {
		return fsm.Result{}, false, err
	}
	if ok && old.Incarnation != n.Incarnation {
		return fsm.Refuse(chat.Exists, "this node ID is in use by another data directory: choose a different node ID"), false, nil
	}
	if ok {
		n.State = old.State
	} else if res, err := checkRoom(w, level); err != nil || res.Refused() {
		return res, false, err
	}
	if taken, err := addressTaken(w, &n); err != nil || taken {
		return fsm.Refuse(chat.Conflict, "another node already uses this peer address"), false, err
	}
	if fsm.Level(n.Level) < level {
		return fsm.Refuse(chat.UnsupportedVer, "this node's version does not support the cluster's feature level: upgrade this node"), false, nil
	}
	if ok && old == n {
		return fsm.Result{}, false, nil
	}
	return fsm.Result{}, true, set(w, key(rowNode, string(n.ID)), n.Append(nil))
}

func applyUpdate(w fsm.Writer, level fsm.Level, d UpdateNode) (fsm.Result, bool, error) {
	old, ok, err := readNode(w, d.Node.ID)
	if err != nil {
		return fsm.Result{}, false, err
	}
	if !ok || old.Incarnation != d.Node.Incarnation {
		return fsm.Refuse(chat.NotFound, "this node is not part of the cluster"), false, nil
	}
	d.Node.State = old.State
	if d.Node.Check() != nil {
		return fsm.Refuse(chat.Invalid, "the node's addresses or zone are malformed"), false, nil //nolint:nilerr // a refusal is a result
	}
	if taken, err := addressTaken(w, &d.Node); err != nil || taken {
		return fsm.Refuse(chat.Conflict, "another node already uses this peer address"), false, err
	}
	if fsm.Level(d.Node.Level) < level {
		return fsm.Refuse(chat.UnsupportedVer, "this node's version does not support the cluster's feature level: upgrade this node"), false, nil
	}
	if old == d.Node {
		return fsm.Result{}, false, nil
	}
	return fsm.Result{}, true, set(w, key(rowNode, string(d.Node.ID)), d.Node.Append(nil))
}

func applyState(w fsm.Writer, d SetNodeState) (fsm.Result, bool, error) {
	if d.State != shard.Active && d.State != shard.Leaving {
		return fsm.Refuse(chat.Invalid, "unknown node state"), false, nil
	}
	n, ok, err := readNode(w, d.ID)
	if err != nil || !ok {
		return fsm.Refuse(chat.NotFound, "the node is not part of this cluster"), false, err
	}
	if n.State == d.State {
		return fsm.Result{}, false, nil
	}
	n.State = d.State
	return fsm.Result{}, true, set(w, key(rowNode, string(d.ID)), n.Append(nil))
}

func applyRemove(w fsm.Writer, d RemoveNode) (fsm.Result, bool, error) {
	_, ok, err := readNode(w, d.ID)
	if err != nil {
		return fsm.Result{}, false, err
	}
	if !ok {
		_, gone, err := get(w, key(rowRemoved, string(d.ID)))
		if err != nil || gone {
			return fsm.Result{}, false, err
		}
		return fsm.Refuse(chat.NotFound, "the node is not part of this cluster"), false, nil
	}
	var holds bool
	err = rows(w, rowGroup, func(val []byte) error {
		g, err := shard.DecodeGroup(val)
		holds = holds || g.Has(d.ID)
		return err
	})
	if err != nil {
		return fsm.Result{}, false, err
	}
	if holds {
		return fsm.Refuse(chat.Conflict, "the node still holds replicas: wait until they have moved to other nodes before removing it"), false, nil
	}
	if err := w.Delete(key(rowNode, string(d.ID))); err != nil {
		return fsm.Result{}, false, err
	}
	return fsm.Result{}, true, set(w, key(rowRemoved, string(d.ID)), nil)
}

// checkRoom returns a rejection if the cluster cannot have another node.
func checkRoom(w fsm.Writer, level fsm.Level) (res fsm.Result, err error) {
	n := 0
	err = rows(w, rowNode, func([]byte) error { n++; return nil })
	limit := shard.NodesMax
	if level < fsm.Level6 {
		limit = shard.NodesBeforeLevel6
	}
	if n >= limit { // the text is part of the replicated result, so it must match that of earlier releases
		res = fsm.Refuse(chat.MemberLimit, fmt.Sprintf("a cluster can have at most %d nodes", limit))
	}
	return res, err
}

func addressTaken(w fsm.Writer, n *shard.Node) (taken bool, err error) {
	err = rows(w, rowNode, func(val []byte) error {
		other, err := shard.DecodeNode(val)
		taken = taken || other.ID != n.ID && other.Peer == n.Peer
		return err
	})
	return taken, err
}

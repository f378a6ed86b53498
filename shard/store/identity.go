package store

import (
	"encoding/binary"
	"fmt"
	"path/filepath"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard"
)

// Identity records which node and cluster a data directory belongs to, and which feature level is needed to read the
// directory.
type Identity struct {
	Cluster string // the cluster ID
	Node    shard.NodeID
	Level   fsm.Level // the cluster's feature level; a binary that does not support it cannot open the directory
}

const identityMagic = "chatnode-identity"

// Identity returns the directory's identity. ok is false for a new directory.
func (d *Dir) Identity() (id Identity, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.identity, d.identity != Identity{}
}

// IdentityAt reads the identity of the data directory at path, which another process may be using. ok is false if there
// is no readable identity.
func IdentityAt(fsys disk.FS, path string) (id Identity, ok bool) {
	b, err := disk.ReadFile(fsys, filepath.Join(path, IdentityFile))
	if err != nil {
		return Identity{}, false
	}
	id, err = readIdentity(b)
	return id, err == nil
}

// Claim durably assigns the directory to a node of a cluster. It does nothing if the directory already has that
// identity, and returns [ErrIdentity] if the directory has a different identity.
func (d *Dir) Claim(cluster string, node shard.NodeID) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.identity != (Identity{}) {
		if d.identity.Cluster == cluster && d.identity.Node == node {
			return nil
		}
		return fmt.Errorf("the directory belongs to node %q of cluster %q, but this is node %q of cluster %q: %w",
			d.identity.Node, d.identity.Cluster, node, cluster, ErrIdentity)
	}
	if cluster == "" || node == "" || len(cluster) > 255 || len(node) > 255 {
		return chat.E("claim data directory", chat.Invalid, "the cluster ID and the node ID must each be 1 to 255 bytes long", nil)
	}
	id := Identity{Cluster: cluster, Node: node, Level: fsm.Level1}
	if err := d.ReplaceFile(IdentityFile, id.appendTo(nil)); err != nil {
		return chat.E("claim data directory", chat.Internal, "cannot write the identity file of this node", err)
	}
	d.identity = id
	return nil
}

// Raise durably records that the directory may contain data of the given feature level. Binaries that do not support
// that level then refuse to open the directory. The recorded level never decreases.
func (d *Dir) Raise(to fsm.Level) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if to <= d.identity.Level || d.identity.Cluster == "" {
		return nil
	}
	id := d.identity
	id.Level = to
	if err := d.ReplaceFile(IdentityFile, id.appendTo(nil)); err != nil {
		return chat.E("raise the feature level of the data directory", chat.Internal, "cannot write the identity file of this node", err)
	}
	d.identity = id
	return nil
}

// TooNew returns the error for a feature level that this binary does not support.
func TooNew(level fsm.Level) error {
	return chat.E("open data directory", chat.UnsupportedVer, fmt.Sprintf(
		"the cluster uses level %d, by chatnode upgrade --finalize or because a newer version created it, "+
			"but this version supports feature levels only up to %d: start the newer version", level, fsm.LevelMax), nil)
}

// appendTo appends the content of the identity file: the magic string, the level as a u32, the cluster ID and node ID
// with a length byte each, and a CRC-32C of all preceding bytes.
func (id Identity) appendTo(b []byte) []byte {
	start := len(b)
	b = append(b, identityMagic...)
	b = binary.BigEndian.AppendUint32(b, uint32(id.Level))
	b = append(append(b, byte(len(id.Cluster))), id.Cluster...)
	b = append(append(b, byte(len(id.Node))), id.Node...)
	return binary.BigEndian.AppendUint32(b, crcOf(b[start:]))
}

func readIdentity(b []byte) (Identity, error) {
	body := len(b) - 4
	head := len(identityMagic) + 4
	if body < head+2 || string(b[:len(identityMagic)]) != identityMagic ||
		binary.BigEndian.Uint32(b[body:]) != crcOf(b[:body]) {
		return Identity{}, Corrupt("the identity file", nil)
	}
	id := Identity{Level: fsm.Level(binary.BigEndian.Uint32(b[len(identityMagic):]))}
	if id.Level > fsm.LevelMax {
		return Identity{}, TooNew(id.Level)
	}
	rest := b[head:body]
	var ok1, ok2 bool
	var cluster, node string
	cluster, rest, ok1 = cutString(rest)
	node, rest, ok2 = cutString(rest)
	if !ok1 || !ok2 || len(rest) != 0 {
		return Identity{}, Corrupt("the identity file", nil)
	}
	id.Cluster, id.Node = cluster, shard.NodeID(node)
	return id, nil
}

func cutString(b []byte) (s string, rest []byte, ok bool) {
	if len(b) == 0 || len(b)-1 < int(b[0]) {
		return "", nil, false
	}
	n := int(b[0])
	return string(b[1 : 1+n]), b[1+n:], true
}

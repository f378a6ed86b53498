package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// The formats of places and manifests. What is not encrypted keeps the first, so that every release restores it.
const (
	formatPlain     = 1
	formatEncrypted = 2

	// Format is the newest.
	Format = formatEncrypted
)

// Limits of a backup.
const (
	// PartBytes is how much of a stream is packed at once. A stream stands still while a part is stored, and a node
	// ends it after a minute of that, so larger parts would fail on slow lines.
	PartBytes        = 16 << 20
	storedBytesMax   = 128 << 20 // of a part, packed or not; 0.2.0 made parts of 64 MiB
	manifestBytesMax = 256 << 20
	partsMax         = 1 << 20
)

// Manifest says what a backup holds.
type Manifest struct {
	Format  int       `json:"format"`
	Cluster string    `json:"cluster"`
	Level   uint32    `json:"level"` // that the cluster used
	Started time.Time `json:"started"`
	Ended   time.Time `json:"ended"`
	Map     []byte    `json:"map"` // shard.Map.Append, at the end
	Groups  []Group   `json:"groups"`
	Files   FileCount `json:"files,omitzero"`
	Names   []Part    `json:"names,omitempty"` // of the uploaded files, a line each, never encrypted
	Key     *Key      `json:"key,omitempty"`   // nil unless it is encrypted
}

// Group is the state of one group of conversations.
type Group struct {
	Group  shard.GroupID `json:"group"`
	Index  uint64        `json:"index"` // of the last entry in it
	Term   uint64        `json:"term"`
	TimeMS int64         `json:"time_ms"` // when it was asked for
	Rows   uint64        `json:"rows"`
	Bytes  uint64        `json:"bytes"` // of rows
	Parts  []Part        `json:"parts"`
}

// Part is a file with a piece of the group's stream.
type Part struct {
	Name   string `json:"name"`
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"` // both of the file
}

func groupName(g shard.GroupID) string { return fmt.Sprintf("g%04d", g) }

// namesSeries is what the parts of [Manifest.Names] begin with.
const namesSeries = "names"

func partName(series string, i int) string { return fmt.Sprintf("%s/%06d.part", series, i) }

// sumLine begins a manifest, with the SHA-256 of all that follows the line.
const (
	sumHead = "{\n  \"sha256\": \""
	sumTail = "\",\n"
	sumLine = len(sumHead) + 2*sha256.Size + len(sumTail)
)

var (
	errManifest = damage("the backup manifest is corrupt")
	errNewer    = damage("the backup was created by a newer version of chatnode, which is required to restore it")
)

// Encode gives the text of a manifest.
func (m *Manifest) Encode() ([]byte, error) {
	b, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return nil, err
	}
	return sealed(append(b[len("{\n"):], '\n')), nil
}

// sealed puts the checksum before the rest of a manifest.
func sealed(rest []byte) []byte {
	sum := sha256.Sum256(rest)
	return append([]byte(sumHead+hex.EncodeToString(sum[:])+sumTail), rest...)
}

// unseal reads JSON that begins with its checksum.
func unseal(b []byte, into any) bool {
	return len(b) >= sumLine && len(b) <= manifestBytesMax && bytes.Equal(b, sealed(b[sumLine:])) && json.Unmarshal(b, into) == nil
}

// DecodeManifest reads a manifest and checks it.
func DecodeManifest(b []byte) (m Manifest, err error) {
	if !unseal(b, &m) {
		return Manifest{}, errManifest
	}
	if m.Format > Format {
		return m, errNewer
	}
	if !m.sound() {
		return Manifest{}, errManifest
	}
	return m, nil
}

// sound reports whether the manifest names every group from 1 on, and parts by the names
// that they have here.
func (m *Manifest) sound() bool {
	if m.Format < 1 || !shard.ValidCluster(m.Cluster) || m.Level < 1 || len(m.Groups) < 1 || len(m.Groups) > shard.GroupsMax {
		return false
	}
	for i := range m.Groups {
		if !m.Groups[i].sound(shard.GroupID(i + 1)) {
			return false
		}
	}
	return soundParts(namesSeries, m.Names) && (m.Key != nil) == (m.Format == formatEncrypted) && (m.Files.Bytes == 0 || len(m.Names) > 0)
}

func (g *Group) sound(id shard.GroupID) bool {
	return g.Group == id && g.Index >= 1 && g.Term >= 1 && len(g.Parts) >= 1 && soundParts(groupName(id), g.Parts)
}

func soundParts(series string, parts []Part) bool {
	for i, p := range parts {
		if p.Name != partName(series, i) || p.Bytes < 1 || p.Bytes > storedBytesMax || len(p.SHA256) != 2*sha256.Size {
			return false
		}
	}
	return len(parts) <= partsMax
}

// Bytes is how much rows there are in all groups.
func (m *Manifest) Bytes() (n uint64) {
	for i := range m.Groups {
		n += m.Groups[i].Bytes
	}
	return n
}

// Stored is how much the parts take on the disk.
func (m *Manifest) Stored() (n int64) {
	for i := range m.Groups {
		for _, p := range m.Groups[i].Parts {
			n += p.Bytes
		}
	}
	return n
}

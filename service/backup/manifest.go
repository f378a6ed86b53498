package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"regexp"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// Limits of a backup.
const (
	// PartBytes is the uncompressed size of a part of most snapshot streams. The stream stalls while a part is being stored, and a node
	// closes a stream that stalls for a minute. With a larger part size, backups would therefore fail on slow links.
	PartBytes        = 16 << 20
	storedBytesMax   = 128 << 20 // maximum size of a part, compressed or not; release 0.2.0 wrote 64 MiB parts
	manifestBytesMax = 1<<31 - 1 // about 12 million parts
	partsMax         = 1 << 20

	// A stream of more than partsUsual parts has larger ones, because the manifest and every listing of the backup have an entry for each.
	partsUsual     = 4096
	largePartBytes = 120 << 20
)

// Manifest describes the contents of a full backup.
type Manifest struct {
	Format  int       `json:"format"`
	Cluster string    `json:"cluster"`
	Level   uint32    `json:"level"` // the cluster's feature level
	Started time.Time `json:"started"`
	Ended   time.Time `json:"ended"`
	Map     []byte    `json:"map"` // placement map at the end of the backup, encoded by shard.Map.Append
	Groups  []Group   `json:"groups"`
	Files   FileCount `json:"files,omitzero"`
	Names   []Part    `json:"names,omitempty"` // parts that list the attachment objects, one per line; never encrypted
	Key     *Key      `json:"key,omitempty"`   // nil unless the backup is encrypted

	// The fields below pass the state of recurring work to the next backup. A restore does not need them.
	Rotation *Rotation `json:"rotation,omitempty"`  // nil if this backup verified nothing
	FileLock *FileLock `json:"file_lock,omitempty"` // nil without Object Lock

	// ForkedFrom names the backup that was the latest when this one began, if this one does not continue it; see [Fork].
	ForkedFrom string `json:"forked_from,omitempty"`
}

// Group describes the snapshot of one Raft group.
type Group struct {
	Group  shard.GroupID `json:"group"`
	Index  uint64        `json:"index"` // index of the last log entry that the snapshot includes
	Term   uint64        `json:"term"`
	TimeMS int64         `json:"time_ms"` // when the snapshot was requested
	Rows   uint64        `json:"rows"`
	Bytes  uint64        `json:"bytes"` // total size of the rows
	Parts  []Part        `json:"parts"`

	TermNS int64 `json:"term_ns,omitempty"` // the timestamp of the first entry of Term; 0 if unknown

	// Tables is nil if the parts hold rows. Otherwise Rows and Bytes are upper estimates.
	Tables *Tables `json:"tables,omitempty"`
}

// Part is an object that holds one chunk of a stream.
type Part struct {
	Name   string `json:"name"`
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"` // Bytes and SHA256 describe the object as stored
}

func groupName(g shard.GroupID) string { return fmt.Sprintf("g%04d", g) }

// namesSeries is the name prefix of the objects that store a backup's list of attachments ([Manifest.Names]).
const namesSeries = "names"

func partName(series string, i int) string { return fmt.Sprintf("%s/%06d.part", series, i) }

// sumLine is the length in bytes of the fixed start of a manifest, which holds the SHA-256 of the rest of the manifest.
const (
	sumHead = "{\n  \"sha256\": \""
	sumTail = "\",\n"
	sumLine = len(sumHead) + 2*sha256.Size + len(sumTail)
)

var keyID = regexp.MustCompile(`^[0-9a-f]{16}$`)

var (
	errManifest = corruptionError("the backup manifest is corrupt")
	errNewer    = corruptionError("the backup was created by a newer version of chatnode, which is required to restore it")
)

// Encode returns the manifest as JSON with a leading checksum.
func (m *Manifest) Encode() ([]byte, error) {
	b, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return nil, err
	}
	return withChecksum(append(b[len("{\n"):], '\n')), nil
}

// withChecksum prepends the checksum to the rest of a manifest.
func withChecksum(rest []byte) []byte {
	sum := sha256.Sum256(rest)
	return append([]byte(sumHead+hex.EncodeToString(sum[:])+sumTail), rest...)
}

// decodeChecked verifies the leading checksum of b and decodes its JSON. It reports whether both steps succeeded.
func decodeChecked(b []byte, into any) bool {
	return len(b) >= sumLine && len(b) <= manifestBytesMax && bytes.Equal(b, withChecksum(b[sumLine:])) && json.Unmarshal(b, into) == nil
}

// DecodeManifest decodes and validates a manifest.
func DecodeManifest(b []byte) (m Manifest, err error) {
	if !decodeChecked(b, &m) {
		return Manifest{}, errManifest
	}
	if m.Format > Format {
		return m, errNewer
	}
	if !m.valid() {
		return Manifest{}, errManifest
	}
	return m, nil
}

// valid reports whether the manifest is valid: it must list every Raft group starting at group 1, and the manifest's parts must have the
// expected names.
func (m *Manifest) valid() bool {
	if m.Format < 1 || !shard.ValidCluster(m.Cluster) || m.Level < 1 || len(m.Groups) < 1 || len(m.Groups) > shard.GroupsMax {
		return false
	}
	for i := range m.Groups {
		if g := &m.Groups[i]; !g.valid(shard.GroupID(i+1)) || g.Tables != nil && (m.Format < formatTables || !g.Tables.valid()) {
			return false
		}
	}
	if m.Format == formatTablesEncrypted && (m.Key == nil || !keyID.MatchString(m.Key.ID)) { // it is part of the tables' paths
		return false
	}
	return validParts(namesSeries, m.Names) && (m.Key != nil) == isEncrypted(m.Format) && (m.Files.Bytes == 0 || len(m.Names) > 0)
}

func (g *Group) valid(id shard.GroupID) bool {
	return g.Group == id && g.Index >= 1 && g.Term >= 1 && len(g.Parts) >= 1 && validParts(groupName(id), g.Parts)
}

func validParts(series string, parts []Part) bool {
	for i, p := range parts {
		if p.Name != partName(series, i) || p.Bytes < 1 || p.Bytes > storedBytesMax || len(p.SHA256) != 2*sha256.Size {
			return false
		}
	}
	return len(parts) <= partsMax
}

// Bytes returns the total size of the rows in all Raft groups.
func (m *Manifest) Bytes() (n uint64) {
	for i := range m.Groups {
		n += m.Groups[i].Bytes
	}
	return n
}

// Stored returns the total size of the snapshots as stored, including the tables that the backup shares with others.
func (m *Manifest) Stored() (n int64) {
	for i := range m.Groups {
		n += m.Groups[i].partBytes() + m.Groups[i].Tables.bytes()
	}
	return n
}

// Written returns how much of [Manifest.Stored] this backup added to the repository.
func (m *Manifest) Written() (n int64) {
	for i := range m.Groups {
		n += m.Groups[i].partBytes()
		if m.Groups[i].Tables != nil {
			n += m.Groups[i].Tables.Written
		}
	}
	return n
}

// Layout returns the layout of the backup. With [LayoutTables], some Raft groups may still be stored as rows.
func (m *Manifest) Layout() Layout {
	if m.Format >= formatTables {
		return LayoutTables
	}
	return LayoutRows
}

func (g *Group) partBytes() (n int64) {
	for _, p := range g.Parts {
		n += p.Bytes
	}
	return n
}

package backup

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"time"

	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

// An incremental backup is a single object for all Raft groups, because S3 providers charge per request. It consists of the
// header length, the header, and a compressed [tail.Segment] for each group that has new commands.
const (
	incrementFormat = 1
	incrementLayout = "20060102T150405.000Z"
	lengthBytes     = 4
	headerGuess     = 16 << 10 // size of the first read, which usually covers the whole header
)

// Increment describes an incremental backup, using only the information in its object name.
type Increment struct {
	Time      time.Time // when the incremental backup was written
	Bytes     int64
	Truncated bool  // true if the object's size differs from the size recorded in its name
	Fault     error // the damage that is known without reading the object

	object
}

var incrementName = regexp.MustCompile(`^log/\d{8}/(\d{8}T\d{6}\.\d{3}Z)-(\d{1,12})-[0-9a-f]{8}\.inc$`)

// nameIncrement returns the object name of an incremental backup. The name includes a hash of the header, so that two backups
// written in the same millisecond get different names.
func nameIncrement(at time.Time, size int64, header []byte) string {
	return fmt.Sprintf("%s%s/%s-%d-%.8s.inc", logDir, at.UTC().Format("20060102"), at.UTC().Format(incrementLayout), size, hexSum(header))
}

func incrementOf(o object) (Increment, bool) {
	m := incrementName.FindStringSubmatch(o.name)
	if m == nil {
		return Increment{}, false
	}
	at, err := time.Parse(incrementLayout, m[1])
	size, _ := strconv.ParseInt(m[2], 10, 64) // the pattern guarantees a valid number
	return Increment{Time: at, Bytes: size, Truncated: size != o.size, object: o}, err == nil
}

// header describes the contents of an incremental backup. It is never encrypted.
type header struct {
	Format  int       `json:"format"`
	Cluster string    `json:"cluster"`
	Level   uint32    `json:"level"`
	Started time.Time `json:"started"` // the time just before the first Raft group was read
	Ended   time.Time `json:"ended"`
	Groups  []section `json:"groups"` // lists every group, so that the next backup reveals a missing incremental backup
	Files   FileCount `json:"files,omitzero"`
	Names   []string  `json:"names,omitempty"` // attachment objects that this increment references
	Key     *Key      `json:"key,omitempty"`
}

// section is the part of an incremental backup for one Raft group: either the log entries in the range (After, Last], or a
// snapshot at index Last.
type section struct {
	Group   shard.GroupID `json:"group"`
	After   uint64        `json:"after"`
	Last    uint64        `json:"last"`
	Term    uint64        `json:"term"`
	Current bool          `json:"current"`          // true if it includes every write acknowledged before header.Started
	Plain   int64         `json:"plain,omitempty"`  // uncompressed segment size; 0 if there are no commands
	Bytes   int64         `json:"bytes,omitempty"`  // stored segment size
	SHA256  string        `json:"sha256,omitempty"` // hash of the stored segment

	TermNS int64 `json:"term_ns,omitempty"` // see [tail.Segment.TermNS]

	// Gap is set if the log entries up to this index were skipped. The section is then usable only with a snapshot that includes them.
	Gap uint64 `json:"gap,omitempty"`

	Snapshot *snapshot `json:"snapshot,omitempty"`

	at     stored    // location of the segment in the repository
	before time.Time // in a [chain], the time that the chain reaches without this section
}

// snapshot is the full state of a Raft group whose log was truncated before the backup could read it.
type snapshot struct {
	Dir string `json:"dir"` // relative to snapshotsDir
	Group
	Files FileCount `json:"files,omitzero"`
	Names []Part    `json:"names,omitempty"`
}

func (s *snapshot) dir() string { return snapshotsDir + s.Dir + "/" }

// encodeIncrement returns the object name and content of an incremental backup.
func encodeIncrement(h *header, packed [][]byte) (name string, content []byte, err error) {
	text, err := json.Marshal(h)
	if err != nil {
		return "", nil, err
	}
	text = withChecksum(append(text[len("{"):], '\n'))
	content = append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...)
	for _, segment := range packed {
		content = append(content, segment...)
	}
	return nameIncrement(h.Ended, int64(len(content)), text), content, nil
}

// decodeHeader decodes the header of an incremental backup and verifies it against the object name.
func decodeHeader(text []byte, inc Increment) (*header, error) {
	h, damaged := &header{}, damagef(inc.name, "is corrupt")
	if !decodeChecked(text, h) {
		return nil, damaged
	}
	if h.Format > incrementFormat {
		return nil, corruptf("%s was created by a newer version of chatnode", inc.name)
	}
	offset := int64(lengthBytes + len(text))
	for i := range h.Groups {
		s := &h.Groups[i]
		if !s.valid(shard.GroupID(i + 1)) {
			return nil, damaged
		}
		s.at = stored{name: inc.name, offset: offset, size: s.Bytes, sha256: s.SHA256, encrypted: h.Key != nil}
		offset += s.Bytes
	}
	if h.Format < 1 || len(h.Groups) > shard.GroupsMax || nameIncrement(h.Ended, offset, text) != inc.name {
		return nil, damaged
	}
	return h, nil
}

func (s *section) valid(g shard.GroupID) bool {
	if snap := s.Snapshot; snap != nil {
		if !snap.valid(g) || snap.Index != s.Last || !validParts(namesSeries, snap.Names) || snap.Dir != path.Base(snap.Dir) || snap.Dir == ".." {
			return false
		}
	}
	if s.Snapshot != nil && s.Snapshot.Tables != nil { // pruning would not know of them
		return false
	}
	return s.Group == g && s.After <= s.Last && s.Plain >= 0 && s.Bytes >= 0 && s.Bytes <= storedBytesMax && (s.Bytes == 0 || len(s.SHA256) == 2*sha256.Size)
}

func (p *Repository) readHeader(ctx context.Context, l repoConfig, inc Increment) (*header, error) {
	if inc.Truncated || inc.size < lengthBytes {
		return nil, damagef(inc.name, "has %d bytes, but its name records %d bytes", inc.size, inc.Bytes)
	}
	b, err := p.get(ctx, inc.name, 0, min(inc.size, headerGuess))
	if err != nil {
		return nil, err
	}
	end := lengthBytes + int64(binary.BigEndian.Uint32(b))
	if end > min(inc.size, manifestBytesMax) {
		return nil, damagef(inc.name, "is corrupt")
	}
	if end > int64(len(b)) {
		if b, err = p.get(ctx, inc.name, 0, end); err != nil {
			return nil, err
		}
	}
	h, err := decodeHeader(b[lengthBytes:end], inc)
	if err == nil && (h.Cluster != l.Cluster || (h.Key != nil) != l.encrypted()) {
		return nil, damagef(inc.name, "belongs to a different backup destination")
	}
	return h, err
}

// eachHeader reads the headers of the listed incremental backups and passes them to the function `use`, in order.
func (p *Repository) eachHeader(ctx context.Context, l repoConfig, list []Increment, use func(Increment, *header, error) error) error {
	return inOrder(ctx, objectsInFlight, list, func(ctx context.Context, inc Increment) (*header, error) { return p.readHeader(ctx, l, inc) }, use)
}

func (p *Repository) readSegment(ctx context.Context, s *section) (tail.Segment, error) {
	plain, err := p.unpack(ctx, s.at)
	if err != nil {
		return tail.Segment{}, err
	}
	segment, err := tail.Decode(plain)
	if err != nil || segment.Group != s.Group || segment.After != s.After || segment.Last != s.Last {
		return tail.Segment{}, damagef(s.at.name, "has data of Raft group %d that does not match its header", s.Group)
	}
	return segment, nil
}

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

// An increment is one object for all groups, since buckets charge for each: the length of its header, the header, and
// a packed [tail.Segment] for each group that has new commands.
const (
	incrementFormat = 1
	incrementLayout = "20060102T150405.000Z"
	lengthBytes     = 4
	headerGuess     = 16 << 10 // what is read to get a header by one request
)

// Increment is what the name of an increment says.
type Increment struct {
	Time  time.Time // when it was written
	Bytes int64
	Cut   bool // its object has another size than it was written with

	object
}

var incrementName = regexp.MustCompile(`^log/\d{8}/(\d{8}T\d{6}\.\d{3}Z)-(\d{1,12})-[0-9a-f]{8}\.inc$`)

// nameIncrement gives two that are written in the same millisecond different names.
func nameIncrement(at time.Time, size int64, header []byte) string {
	return fmt.Sprintf("%s%s/%s-%d-%.8s.inc", logDir, at.UTC().Format("20060102"), at.UTC().Format(incrementLayout), size, hexSum(header))
}

func incrementOf(o object) (Increment, bool) {
	m := incrementName.FindStringSubmatch(o.name)
	if m == nil {
		return Increment{}, false
	}
	at, err := time.Parse(incrementLayout, m[1])
	size, _ := strconv.ParseInt(m[2], 10, 64) // by the pattern
	return Increment{Time: at, Bytes: size, Cut: size != o.size, object: o}, err == nil
}

// header says what an increment holds. It is never encrypted.
type header struct {
	Format  int       `json:"format"`
	Cluster string    `json:"cluster"`
	Level   uint32    `json:"level"`
	Started time.Time `json:"started"` // before the first group was asked
	Ended   time.Time `json:"ended"`
	Groups  []section `json:"groups"` // all, so that a missing increment shows in the next
	Files   FileCount `json:"files,omitzero"`
	Names   []string  `json:"names,omitempty"` // of the uploaded files that came with it
	Key     *Key      `json:"key,omitempty"`
}

// section is the log of one group behind the entry After up to the entry Last, or a snapshot at that entry.
type section struct {
	Group   shard.GroupID `json:"group"`
	After   uint64        `json:"after"`
	Last    uint64        `json:"last"`
	Term    uint64        `json:"term"`
	Current bool          `json:"current"`          // it reaches to all that was acknowledged before Started
	Plain   int64         `json:"plain,omitempty"`  // bytes of the segment; without commands there is none
	Bytes   int64         `json:"bytes,omitempty"`  // packed
	SHA256  string        `json:"sha256,omitempty"` // the same

	Snapshot *snapshot `json:"snapshot,omitempty"`

	at stored // where the segment is
}

// snapshot is the state of a group whose log was cut before the backup had read it.
type snapshot struct {
	Dir string `json:"dir"` // below snapshotsDir
	Group
	Files FileCount `json:"files,omitzero"`
	Names []Part    `json:"names,omitempty"`
}

func (s *snapshot) dir() string { return snapshotsDir + s.Dir + "/" }

// encodeIncrement gives the name and the content of an increment.
func encodeIncrement(h *header, packed [][]byte) (name string, content []byte, err error) {
	text, err := json.Marshal(h)
	if err != nil {
		return "", nil, err
	}
	text = sealed(append(text[len("{"):], '\n'))
	content = append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...)
	for _, segment := range packed {
		content = append(content, segment...)
	}
	return nameIncrement(h.Ended, int64(len(content)), text), content, nil
}

// decodeHeader reads the header of an increment, and checks it against the name.
func decodeHeader(text []byte, inc Increment) (*header, error) {
	h, damaged := &header{}, damagef("%s is corrupt", inc.name)
	if !unseal(text, h) {
		return nil, damaged
	}
	if h.Format > incrementFormat {
		return nil, damagef("%s was created by a newer version of chatnode", inc.name)
	}
	offset := int64(lengthBytes + len(text))
	for i := range h.Groups {
		s := &h.Groups[i]
		if !s.sound(shard.GroupID(i + 1)) {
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

func (s *section) sound(g shard.GroupID) bool {
	if snap := s.Snapshot; snap != nil {
		if !snap.sound(g) || snap.Index != s.Last || !soundParts(namesSeries, snap.Names) || snap.Dir != path.Base(snap.Dir) || snap.Dir == ".." {
			return false
		}
	}
	return s.Group == g && s.After <= s.Last && s.Plain >= 0 && s.Bytes >= 0 && s.Bytes <= storedBytesMax && (s.Bytes == 0 || len(s.SHA256) == 2*sha256.Size)
}

func (p *Repository) readHeader(ctx context.Context, l repoConfig, inc Increment) (*header, error) {
	if inc.Cut || inc.size < lengthBytes {
		return nil, damagef("%s has %d bytes, expected %d", inc.name, inc.size, inc.Bytes)
	}
	b, err := p.get(ctx, inc.name, 0, min(inc.size, headerGuess))
	if err != nil {
		return nil, err
	}
	end := lengthBytes + int64(binary.BigEndian.Uint32(b))
	if end > min(inc.size, manifestBytesMax) {
		return nil, damagef("%s is corrupt", inc.name)
	}
	if end > int64(len(b)) {
		if b, err = p.get(ctx, inc.name, 0, end); err != nil {
			return nil, err
		}
	}
	h, err := decodeHeader(b[lengthBytes:end], inc)
	if err == nil && (h.Cluster != l.Cluster || (h.Key != nil) != l.encrypted()) {
		return nil, damagef("%s belongs to a different backup destination", inc.name)
	}
	return h, err
}

// eachHeader reads the headers of increments, and hands them to use in order.
func (p *Repository) eachHeader(ctx context.Context, l repoConfig, list []Increment, use func(Increment, *header, error) error) error {
	return inOrder(ctx, objectsAhead, list, func(ctx context.Context, inc Increment) (*header, error) { return p.readHeader(ctx, l, inc) }, use)
}

func (p *Repository) readSegment(ctx context.Context, s *section) (tail.Segment, error) {
	plain, err := p.unpack(ctx, s.at)
	if err != nil {
		return tail.Segment{}, err
	}
	segment, err := tail.Decode(plain)
	if err != nil || segment.Group != s.Group || segment.After != s.After || segment.Last != s.Last {
		return tail.Segment{}, damagef("the data of Raft group %d in %s does not match its header", s.Group, s.at.name)
	}
	return segment, nil
}

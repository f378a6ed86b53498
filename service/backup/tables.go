package backup

import (
	"bufio"
	"context"
	"crypto/aes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// A table object is a table file, encrypted if the repository is, followed by a CRC-32C of the object's name and its stored bytes. With
// that checksum, corruption is found without a secret key, and without hashing the table once more.
const (
	trailerBytes    = crc32.Size
	tableChunkBytes = 256 << 10

	sourcePrefix = "source-" // of an empty object that names the node from which a Raft group's tables come
)

var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	tableName  = regexp.MustCompile(`^([0-9a-f]{64})-([1-9]\d{0,17})$`)
)

// Tables describes the shared objects that a snapshot references. The snapshot's parts then hold only the listing of the tables.
type Tables struct {
	Objects map[string]int64 `json:"objects"` // stored sizes, by name relative to [tableDir]
	Written int64            `json:"written"` // bytes of the objects that this backup added to the repository
}

func (t *Tables) valid() bool {
	for name, size := range t.Objects {
		if !tableName.MatchString(name) || size <= trailerBytes {
			return false
		}
	}
	return true
}

func (t *Tables) bytes() (n int64) {
	if t != nil {
		for _, size := range t.Objects {
			n += size
		}
	}
	return n
}

func groupTablesDir(g shard.GroupID) string { return tablesDir + groupName(g) + "/" }

// tableDir returns the prefix of a Raft group's tables. It changes with the key, so that tables are encrypted again for new recipients.
func tableDir(g shard.GroupID, k *Key) string {
	if k == nil {
		return groupTablesDir(g) + "plain/"
	}
	return groupTablesDir(g) + k.ID + "/"
}

// tablesOf returns the table objects that a Raft group's snapshot references, sorted by name.
func (m *Manifest) tablesOf(g *Group) (all []object) {
	if g.Tables != nil {
		for _, name := range slices.Sorted(maps.Keys(g.Tables.Objects)) {
			all = append(all, object{name: tableDir(g.Group, m.Key) + name, size: g.Tables.Objects[name]})
		}
	}
	return all
}

// tables returns all table objects that the backup references.
func (m *Manifest) tables() (all []object) {
	for i := range m.Groups {
		all = append(all, m.tablesOf(&m.Groups[i])...)
	}
	return all
}

// nameOfTable returns a table's name within [tableDir]. Like an attachment's name, it hides the hash if the repository is encrypted. It
// uses a cipher instead of an HMAC, because a backup must learn from a listing which tables the repository has.
func (s salt) nameOfTable(t store.Table) string {
	return fmt.Sprintf("%x-%d", s.cipherSum(t.Sum, false), t.Size)
}

// tableOf is the inverse of [salt.nameOfTable].
func (s salt) tableOf(name string) (t store.Table, ok bool) {
	m := tableName.FindStringSubmatch(name)
	if m == nil {
		return t, false
	}
	var sum [sha256.Size]byte
	_, _ = hex.Decode(sum[:], []byte(m[1])) // the pattern guarantees valid numbers
	t.Size, _ = strconv.ParseUint(m[2], 10, 64)
	t.Sum = s.cipherSum(sum, true)
	return t, true
}

func (s salt) cipherSum(sum [sha256.Size]byte, decrypt bool) [sha256.Size]byte {
	if s == nil {
		return sum
	}
	block, _ := aes.NewCipher(s.hide([]byte("chatnode backup tables"))) // the key has a valid size
	for half := range slices.Chunk(sum[:], aes.BlockSize) {
		if decrypt {
			block.Decrypt(half, half)
		} else {
			block.Encrypt(half, half)
		}
	}
	return sum
}

func newTrailer(name string) hash.Hash32 {
	crc := crc32.New(castagnoli)
	crc.Write([]byte(name)) // writing to a hash never fails
	return crc
}

// tableDraft is a table object that is being written.
type tableDraft struct {
	object
	draft   draft
	plain   io.WriteCloser
	trailer hash.Hash32
}

func (p *Repository) createTable(name string) (t *tableDraft, err error) {
	t = &tableDraft{object: object{name: name}, trailer: newTrailer(name)}
	if t.draft, err = p.objects.create(name); err != nil {
		return nil, fromDestination(err)
	}
	t.plain, err = p.encrypting(writerFunc(func(b []byte) (int, error) {
		t.size += int64(len(b))
		return io.MultiWriter(t.draft, t.trailer).Write(b)
	}))
	if err != nil {
		t.draft.discard()
		return nil, fromDestination(err)
	}
	return t, nil
}

// commit completes the object and releases the draft.
func (t *tableDraft) commit(ctx context.Context) error {
	defer t.draft.discard()
	if err := t.plain.Close(); err != nil {
		return fromDestination(err)
	}
	t.size += trailerBytes
	if _, err := t.draft.Write(t.trailer.Sum(nil)); err != nil {
		return fromDestination(err)
	}
	return fromDestination(t.draft.commit(ctx))
}

// storedTable reads the stored bytes of a table object. It withholds the last of them unless the trailer matches.
type storedTable struct {
	io.Closer
	from    *bufio.Reader
	name    string
	left    int64
	trailer hash.Hash32
	failed  error
}

func (p *Repository) openStoredTable(ctx context.Context, o object) (*storedTable, error) {
	raw, err := p.objects.open(ctx, o.name, 0, o.size)
	if errors.Is(err, os.ErrNotExist) {
		return nil, damagef(o.name, "is missing")
	}
	if err != nil {
		return nil, err
	}
	from := bufio.NewReaderSize(raw, int(min(o.size, tableChunkBytes)))
	return &storedTable{Closer: raw, from: from, name: o.name, left: o.size - trailerBytes, trailer: newTrailer(o.name)}, nil
}

// Read implements [io.Reader].
func (r *storedTable) Read(p []byte) (int, error) {
	if r.failed != nil {
		return 0, r.failed
	}
	if r.left == 0 {
		return 0, io.EOF
	}
	n, err := io.ReadFull(r.from, p[:min(int64(len(p)), r.left)])
	r.trailer.Write(p[:n]) // writing to a hash never fails
	if r.left -= int64(n); err == nil && r.left == 0 {
		var trailer [trailerBytes]byte
		if _, err = io.ReadFull(r.from, trailer[:]); err == nil && binary.BigEndian.Uint32(trailer[:]) != r.trailer.Sum32() {
			err = damagef(r.name, "is corrupt")
		}
	}
	if err == io.EOF || err == io.ErrUnexpectedEOF { //nolint:errorlint // errors of a broken connection wrap these
		err = damagef(r.name, "is truncated")
	}
	r.failed = err
	if err != nil {
		return 0, err
	}
	return n, nil
}

// openTable opens the table file in an object. It verifies the trailer, but not the SHA-256.
func (p *Repository) openTable(ctx context.Context, o object, encrypted bool) (io.ReadCloser, error) {
	stored, err := p.openStoredTable(ctx, o)
	if err != nil {
		return nil, err
	}
	if !encrypted {
		return stored, nil
	}
	explain := func(err error) error {
		switch {
		case err == nil || err == io.EOF: //nolint:errorlint // a wrapped EOF means that the ciphertext is truncated
			return err
		case stored.failed != nil:
			return stored.failed
		}
		return damagef(o.name, "cannot be decrypted: %v", err)
	}
	plain, err := p.decrypting(stored)
	if err != nil {
		return nil, errors.Join(explain(err), stored.Close())
	}
	return readCloser{readerFunc(func(b []byte) (int, error) {
		n, err := plain.Read(b)
		return n, explain(err)
	}), stored}, nil
}

// checkTable reads a table object. Unless it is encrypted and s is nil, checkTable also compares the table file with its name.
func (p *Repository) checkTable(ctx context.Context, o object, s salt, encrypted bool) error {
	r, err := p.openTable(ctx, o, s != nil)
	if err != nil {
		return err
	}
	defer r.Close()
	if encrypted && s == nil {
		_, err := io.Copy(io.Discard, r)
		return err
	}
	sum := sha256.New()
	size, err := io.Copy(sum, r)
	if want, _ := s.tableOf(path.Base(o.name)); err == nil && (store.TableSum(sum.Sum(nil)) != want.Sum || uint64(size) != want.Size) {
		return damagef(o.name, "is corrupt")
	}
	return err
}

// readListing reads the listing of a snapshot that consists of tables, and checks that the manifest references all of them.
func (p *Repository) readListing(ctx context.Context, parts stream, g *Group, s salt) (*store.Listing, error) {
	survey := store.NewSurvey()
	if err := p.copyStream(ctx, parts, survey); err != nil && chat.CodeOf(err) != chat.Corrupt {
		return nil, err
	}
	got, err := survey.Result()
	if err != nil || got.Listing == nil || got.Group != g.Group || got.Index != g.Index || got.Term != g.Term ||
		slices.ContainsFunc(got.Listing.Tables, func(t store.Table) bool { return g.Tables.Objects[s.nameOfTable(t)] == 0 }) {
		return nil, corruptf("the snapshot %s%s does not match the manifest", parts.dir, groupName(g.Group))
	}
	return got.Listing, nil
}

// copyTables writes the snapshot stream of a chain whose snapshot consists of tables, without those that the chain omits.
func (p *Repository) copyTables(ctx context.Context, c *chain, to io.Writer) error {
	s, err := p.openKey(c.key)
	if err != nil {
		return err
	}
	listing, err := p.readListing(ctx, c.stream, &c.snapshot, s)
	if err != nil {
		return err
	}
	listing.Omit(func(t store.Table) bool { return c.omitted[c.tableObject(s, t).name] })
	err = listing.Write(to, func(t store.Table) (io.ReadCloser, error) { return p.openTable(ctx, c.tableObject(s, t), s != nil) })
	if chat.CodeOf(err) == chat.Corrupt { // the receiver has verified a table
		return corruptf("a table in %s is corrupt: %v", tableDir(c.snapshot.Group, c.key), err)
	}
	return err
}

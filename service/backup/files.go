package backup

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/internal/s3"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	corruptTriesMax = 3  // maximum attempts to fetch a corrupt attachment, each from a different node
	missingNotesMax = 10 // maximum number of missing attachments that are reported individually
	previewSuffix   = ".preview"
)

// FileCount counts the attachments in a backup. Previews are included only in Bytes.
type FileCount struct {
	Files   int64 `json:"files"`
	Bytes   int64 `json:"bytes"`
	Missing int64 `json:"missing"` // attachments that could not be read or stored; not included in Files or Bytes
}

func (n *FileCount) add(more FileCount) {
	n.Files, n.Bytes, n.Missing = n.Files+more.Files, n.Bytes+more.Bytes, n.Missing+more.Missing
}

// CopiesOf returns what a backup stores for an attachment: the file itself and its preview, if any. It makes no difference whether the
// cluster keeps the attachment on nodes or in S3.
func CopiesOf(f *rows.File) []files.Copy {
	onNodes := *f
	if f.Where == rows.InBucket {
		onNodes.Where = rows.OnNodes
	}
	return files.Wanted(&onNodes)
}

// nameOf returns the name under which an attachment or its preview is stored in the repository. Each sender generates its own preview, so
// two identical files can have different previews and do not share a preview object.
func (s salt) nameOf(c files.Copy) string {
	if !c.Preview {
		return s.nameOfSum(c.Sum[:])
	}
	sum := sha256.Sum256(slices.Concat(c.Sum[:], c.Place[:], c.ID[:]))
	return s.nameOfSum(sum[:]) + previewSuffix
}

func (s salt) nameOfSum(sum []byte) string {
	name := hex.EncodeToString(s.hide(sum))
	return filesDir + name[:2] + "/" + name
}

// surveyRows returns a validator for the snapshot stream of a Raft group. The validator calls the function `visit` for each attachment row,
// and sets *holding if the stream records which slots the group owns.
func surveyRows(g shard.GroupID, visit func(rows.File), holding **fsm.SlotOwnership) *store.Survey {
	want := fsm.HoldingKey(uint32(g))
	return store.NewSurvey().Visit(func(key, val []byte) error {
		if bytes.Equal(key, want[fsm.GroupBytes:]) {
			h, err := fsm.DecodeHolding(want, val)
			*holding = h
			return err
		}
		if key[0] != fsm.AreaFile {
			return nil
		}
		f, err := rows.DecodeFile(append(fsm.AppendPrefix(nil, uint32(g), key[0]), key[1:]...), val)
		if err == nil {
			visit(f)
		}
		return err
	})
}

// upload is an attachment or preview that is to be copied into the repository.
type upload struct {
	row *rows.File
	files.Copy
}

func (u upload) String() string { return fmt.Sprintf("an attachment in conversation %s", u.row.Conv) }

func uploadsOf(list []rows.File) (all []upload) {
	for i := range list {
		for _, c := range CopiesOf(&list[i]) {
			all = append(all, upload{&list[i], c})
		}
	}
	return all
}

// fileCopier copies the attachments of one full backup, snapshot or incremental backup.
type fileCopier struct {
	*Repository
	src      Source
	salt     salt
	pace     *pacer
	meter    *meter        // nil unless the backup is a full one
	within   time.Duration // the time in which a snapshot should be copied, and then its attachments; 0 means no deadline
	existing sync.Map      // sizes of the objects already in the repository, by name

	mu         sync.Mutex // guards the fields below while attachments are being copied
	count      FileCount
	referenced map[string]bool // names of the objects that the backup references
}

func (p *Repository) newFileCopier(src Source, s salt) *fileCopier {
	return &fileCopier{Repository: p, src: src, salt: s, pace: p.pace, referenced: map[string]bool{}}
}

// survey lists the attachments already in the repository, so that they are not copied again.
func (c *fileCopier) survey(ctx context.Context) error {
	all, err := c.objects.list(ctx, filesDir)
	for _, o := range all {
		c.existing.Store(o.name, o.size)
	}
	return fromDestination(err)
}

// copyAll copies the listed attachments that are not yet in the repository. They belong to the snapshot in dir.
func (c *fileCopier) copyAll(ctx context.Context, dir string, list []rows.File) error {
	if c.o.WithoutFiles {
		return nil
	}
	uploads, missing := uploadsOf(list), uint64(0)
	for _, u := range uploads {
		if !c.has(c.salt.nameOf(u.Copy), u) {
			missing += uint64(u.Size)
		}
	}
	c.meter.addFiles(work{total: missing})
	defer c.pace.require(missing, c.within)()
	return inOrder(ctx, filesInFlight, uploads, func(ctx context.Context, u upload) (struct{}, error) {
		fetch := func() error { return c.retry(ctx, u.String(), func() error { return c.fetch(ctx, u) }) }
		err := fetch()
		if !c.mayAffectOneFile(err) || !c.acceptsWrites(ctx, dir) {
			return struct{}{}, err
		}
		if !isRejection(err) { // an outage may have just ended
			err = fetch()
		}
		if isDestinationError(err) && c.acceptsWrites(ctx, dir) {
			err = skippedError{err}
		}
		return struct{}{}, err
	}, func(u upload, _ struct{}, err error) error { return c.done(u, err) })
}

// skippedError marks an attachment that the destination does not accept, although it accepts other objects.
type skippedError struct{ error }

// isRejection reports whether the destination has rejected an object in a way that a retry will not fix.
func isRejection(err error) bool {
	return isDestinationError(err) && (errors.Is(err, s3.ErrRejected) || errors.Is(err, syscall.EFBIG))
}

// mayAffectOneFile reports whether an error from the destination can be specific to one attachment. A full or failing disk cannot.
func (c *fileCopier) mayAffectOneFile(err error) bool {
	_, isS3 := c.objects.(*s3Backend)
	_, isDirectory := c.objects.(*directory)
	return isS3 && isDestinationError(err) || isDirectory && isRejection(err)
}

// acceptsWrites reports whether an empty object can be stored in dir.
func (c *fileCopier) acceptsWrites(ctx context.Context, dir string) bool {
	name := dir + "probe-" + rand.Text()
	defer c.objects.remove(failFast(ctx), name) //nolint:errcheck // pruning removes the object together with its directory
	return c.put(failFast(ctx), name, nil) == nil
}

// done records the result of copying an attachment. An attachment that the cluster has lost, or that the destination does not accept, does
// not fail the backup, because otherwise no later backup could ever succeed.
func (c *fileCopier) done(u upload, err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	skipped, isSkipped := errors.AsType[skippedError](err)
	switch code := chat.CodeOf(err); {
	case err == nil:
		c.referenced[c.salt.nameOf(u.Copy)] = true
		c.count.Bytes += u.Size
		if !u.Preview {
			c.count.Files++
		}
	case isSkipped:
		c.skip(u, "the backup destination did not accept it, and the next full backup will try again: "+humanize.Reason(skipped.error))
	case code == chat.Expired || code == chat.Corrupt:
		c.skip(u, "it was just deleted, is lost or cannot be read: "+humanize.Reason(err))
	case code == chat.Unavailable && !isDestinationError(err):
		return chat.Plain(opTake, code, fmt.Sprintf("cannot read attachments from the cluster: %s; to protect the messages in the meantime, "+
			"back up to a separate destination with --without-files", humanize.Reason(err)), err)
	default:
		return err
	}
	return nil
}

func (c *fileCopier) skip(u upload, reason string) {
	if u.Preview {
		return
	}
	if c.count.Missing++; c.count.Missing <= missingNotesMax {
		c.o.Note(fmt.Sprintf("skipped %s (%s), because %s", u, humanize.Bytes(u.Size), reason))
	}
}

func (c *fileCopier) has(name string, u upload) bool {
	size, ok := c.existing.Load(name)
	return ok && size.(int64) >= u.Size
}

// fetch copies an attachment unless the repository already has it.
func (c *fileCopier) fetch(ctx context.Context, u upload) (err error) {
	name := c.salt.nameOf(u.Copy)
	if c.has(name, u) {
		return nil
	}
	for range corruptTriesMax {
		if err = c.write(ctx, name, u); chat.CodeOf(err) != chat.Corrupt {
			break
		}
	}
	if err == nil {
		c.existing.Store(name, u.Size)
		c.meter.addFiles(work{done: uint64(u.Size)})
	}
	return err
}

// write copies an attachment and commits the object only after verifying it. No row records the hash of a preview, so that hash
// is appended to the preview's content.
func (c *fileCopier) write(ctx context.Context, name string, u upload) error {
	d, err := c.objects.create(name)
	if err != nil {
		return fromDestination(err)
	}
	defer d.discard()
	to, err := c.encrypting(d)
	if err != nil {
		return fromDestination(err)
	}
	w := &checkedWriter{to: to, want: u.Copy, sum: sha256.New()}
	if err := c.src.CopyFile(ctx, *u.row, u.Preview, c.pace.writer(ctx, c.src, w)); err != nil {
		return err
	}
	if w.written != u.Size {
		return store.ErrIncomplete
	}
	if u.Preview {
		_, err = to.Write(w.sum.Sum(nil))
	}
	if err == nil {
		err = to.Close()
	}
	if err == nil {
		err = d.commit(ctx)
	}
	return fromDestination(err)
}

// checkedWriter verifies an attachment while it is copied. If the data is corrupt, the final write fails, so that the [Source] tries
// another node.
type checkedWriter struct {
	to      io.Writer
	want    files.Copy
	sum     hash.Hash
	written int64
}

// Write implements [io.Writer].
func (w *checkedWriter) Write(p []byte) (int, error) {
	if _, err := io.MultiWriter(w.to, w.sum).Write(p); err != nil {
		return 0, fromDestination(err)
	}
	w.written += int64(len(p))
	if w.written > w.want.Size || w.written == w.want.Size && !w.want.Preview && chat.Hash(w.sum.Sum(nil)) != w.want.Sum {
		return 0, chat.E(opTake, chat.Corrupt, "the attachment received from a node does not match the hash recorded in its message", nil)
	}
	return len(p), nil
}

func (c *fileCopier) names() []string { return slices.Sorted(maps.Keys(c.referenced)) }

// writeNames stores the list of attachment objects that a backup references. With this list, pruning can tell which attachments are in use
// without reading the snapshots and without a secret key.
func (c *fileCopier) writeNames(ctx context.Context, dir string) ([]Part, error) {
	w := &partWriter{ctx: ctx, repo: c.Repository, dir: dir, series: namesSeries}
	for _, name := range c.names() {
		if _, err := io.WriteString(w, name+"\n"); err != nil {
			return nil, err
		}
	}
	return w.finish()
}

// eachName visits the names in a list that [fileCopier.writeNames] stored, without holding the list in memory. It stops at the first error
// from the function `visit`, and returns that error.
func (p *Repository) eachName(ctx context.Context, dir string, parts []Part, visit func(name string) error) error {
	var begun []byte // a name may continue in the next part
	return p.copyStream(ctx, stream{dir: dir, parts: parts}, writerFunc(func(text []byte) (int, error) {
		for line := range bytes.Lines(text) {
			begun = append(begun, line...)
			name, complete := bytes.CutSuffix(begun, []byte("\n"))
			if !complete {
				break
			}
			if err := visit(string(name)); err != nil {
				return 0, err
			}
			begun = begun[:0]
		}
		return len(text), nil
	}))
}

func (p *Repository) readNames(ctx context.Context, dir string, parts []Part) (names []string, err error) {
	err = p.eachName(ctx, dir, parts, func(name string) error {
		names = append(names, name)
		return nil
	})
	return names, err
}

// previewBytesMax limits the size of a preview read from a backup. It is far above the size that nodes accept.
const previewBytesMax = 16 << 20

// openFile opens a backed-up attachment. A corrupt attachment fails with the error code `corrupt`, at the latest when the reader reaches
// the end of the attachment.
func (p *Repository) openFile(ctx context.Context, o object, s salt) (io.ReadCloser, error) {
	raw, err := p.objects.open(ctx, o.name, 0, o.size)
	if err != nil {
		return nil, err
	}
	r := &fileReader{raw: raw, name: o.name, salt: s, sum: sha256.New()}
	r.plain = readerFunc(r.readRaw)
	if s != nil {
		r.plain, err = p.decrypting(r.plain)
	}
	if err == nil && !strings.HasSuffix(o.name, previewSuffix) {
		return r, nil
	}
	defer raw.Close()
	var preview []byte
	if err == nil {
		preview, err = io.ReadAll(io.LimitReader(r.plain, previewBytesMax))
	}
	end := max(0, len(preview)-sha256.Size)
	if sum := sha256.Sum256(preview[:end]); err != nil || !bytes.Equal(sum[:], preview[end:]) {
		return nil, r.fail()
	}
	return io.NopCloser(bytes.NewReader(preview[:end])), nil
}

// fileReader reads an attachment and verifies that its hash matches the object name.
type fileReader struct {
	raw    io.ReadCloser
	failed error // I/O error from the `raw` reader; it does not indicate corruption
	plain  io.Reader
	name   string
	salt   salt
	sum    hash.Hash
}

func (r *fileReader) readRaw(p []byte) (int, error) {
	n, err := r.raw.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		r.failed = err
	}
	return n, err
}

func (r *fileReader) fail() error {
	if r.failed != nil {
		return r.failed
	}
	why := damagef(r.name, "is corrupt")
	return chat.Plain(opRead, chat.Corrupt, why.Error(), why)
}

// Read implements [io.Reader].
func (r *fileReader) Read(p []byte) (int, error) {
	n, err := r.plain.Read(p)
	r.sum.Write(p[:n]) // writing to a hash never fails
	if err == nil || err == io.EOF && r.salt.nameOfSum(r.sum.Sum(nil)) == r.name {
		return n, err
	}
	return n, r.fail()
}

// Close implements [io.Closer].
func (r *fileReader) Close() error { return r.raw.Close() }

type readerFunc func(p []byte) (int, error)

// Read implements [io.Reader].
func (r readerFunc) Read(p []byte) (int, error) { return r(p) }

package backup

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"sync"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	corruptTriesMax = 3  // maximum attempts to fetch a corrupt attachment, each from a different node
	missingNotesMax = 10 // maximum number of missing attachments that are reported individually
)

// FileCount counts the attachments in a backup. Previews are included only in Bytes.
type FileCount struct {
	Files   int64 `json:"files"`
	Bytes   int64 `json:"bytes"`
	Missing int64 `json:"missing"` // attachments that could not be read or stored; not included in Files or Bytes

	// Rejected counts the missing attachments that a bucket or the destination refused. The cluster still has those, unlike the others.
	Rejected int64 `json:"rejected,omitempty"`
}

func (n *FileCount) add(more FileCount) {
	n.Files += more.Files
	n.Bytes += more.Bytes
	n.Missing += more.Missing
	n.Rejected += more.Rejected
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

// fileCopier copies the attachments of one full backup, snapshot or incremental backup. It must be closed.
type fileCopier struct {
	*Repository
	src    Source
	salt   salt
	pace   *pacer
	meter  *meter        // nil unless the backup is a full one
	within time.Duration // the time in which a snapshot should be copied, and then its attachments; 0 means no deadline

	existing   *fileIndex // the objects in the repository, tagged with their condition
	referenced *fileIndex // the objects that the backup references
	emptyBytes int64      // size of an empty encrypted object; 0 without encryption

	mu    sync.Mutex // guards count while attachments are being copied
	count FileCount
}

// The conditions of an object in [fileCopier.existing].
const (
	fileReadable int64 = iota
	fileDamaged        // it has a damage marker
	fileArchived
)

func (p *Repository) newFileCopier(src Source, s salt) *fileCopier {
	return &fileCopier{Repository: p, src: src, salt: s, pace: p.pace, existing: p.temp.newIndex(), referenced: p.temp.newIndex()}
}

func (c *fileCopier) close() {
	c.existing.close()
	c.referenced.close()
}

// checkWithoutFiles refuses to add a backup without attachments to a repository that has some. Such a backup references none of them, so
// pruning would delete them all once the other backups have expired.
func (p *Repository) checkWithoutFiles(ctx context.Context) error {
	if canPrune := p.Prunable() == nil; !p.o.WithoutFiles || !canPrune {
		return nil
	}
	err := p.objects.walk(ctx, filesDir, func(object) error { return errStopFetching })
	if errors.Is(err, errStopFetching) {
		return newError(opTake, chat.Invalid, "%s contains attachments, which pruning would delete after a backup without them: "+
			"use a separate destination for --without-files", p)
	}
	return p.explain(opTake, fromDestination(err))
}

// survey lists the attachments already in the repository, so that they are not copied again.
func (c *fileCopier) survey(ctx context.Context) error {
	if c.o.WithoutFiles {
		return nil
	}
	empty, err := c.encrypt(nil)
	if err != nil {
		return err
	}
	c.emptyBytes = int64(len(empty))
	archived, err := c.indexFiles(ctx, c.existing)
	if err != nil {
		return fromDestination(err)
	}
	if archived != "" {
		c.o.Note(fmt.Sprintf("warning: the bucket has archived attachments, such as %s. A restore cannot read them, so this backup stores those "+
			"that it needs again: exclude the backups from the bucket's lifecycle rule", c.objects.locate(archived)))
	}
	if err := c.surveyDamage(ctx); err != nil {
		return fromDestination(err)
	}
	return c.existing.compact()
}

// indexFiles adds the repository's attachments to an index, tagged with their condition. It returns the name of an archived one, if any.
func (p *Repository) indexFiles(ctx context.Context, index *fileIndex) (archived string, err error) {
	err = p.objects.walk(ctx, filesDir, func(o object) error {
		id, ok := parseFileID(o.name)
		if !ok {
			return nil
		}
		if o.archived {
			archived = o.name
			return index.put(id, fileInfo{o.size, fileArchived})
		}
		return index.put(id, fileInfo{o.size, fileReadable})
	})
	return archived, err
}

func (c *fileCopier) surveyDamage(ctx context.Context) error {
	marked, err := c.markedDamage(ctx, nil)
	if err != nil {
		return err
	}
	for name := range marked {
		if id, ok := parseFileID(name); ok {
			if err := c.existing.put(id, fileInfo{tag: fileDamaged}); err != nil {
				return err
			}
		}
	}
	return nil
}

// intact returns the entry that [fileCopier.existing] has for an attachment that need not be stored again.
func (c *fileCopier) intact(of files.Copy) fileInfo {
	size := of.Size
	if of.Preview {
		size += sha256.Size
	}
	return fileInfo{storedTableBytes(size, c.emptyBytes) - trailerBytes, fileReadable}
}

// isIntact reports whether an entry of [fileCopier.existing] matches an attachment. An encrypted one may have a checksum in addition.
func (c *fileCopier) isIntact(info fileInfo, of files.Copy) bool {
	want := c.intact(of)
	return info == want || c.emptyBytes > 0 && info == fileInfo{want.size + sumStanzaBytes, want.tag}
}

// copyAll copies the queued attachments that are not yet in the repository. They belong to the snapshot in dir.
func (c *fileCopier) copyAll(ctx context.Context, dir string, all *fileQueue) error {
	lacking := c.temp.newQueue()
	defer lacking.close()
	var total uint64
	err := all.eachBatch(func(batch []rows.File) error {
		for i := range batch {
			size, complete, err := c.reuse(&batch[i])
			if err != nil {
				return err
			}
			if !complete {
				lacking.add(batch[i])
				total += size
			}
		}
		return context.Cause(ctx)
	})
	if err != nil {
		return err
	}
	c.meter.addFiles(work{total: total})
	defer c.pace.require(total, c.within)()
	return lacking.eachBatch(func(batch []rows.File) error { return c.copyBatch(ctx, dir, uploadsOf(batch)) })
}

// reuse adds an attachment to the backup if the repository has both the file and its preview. Otherwise it returns the bytes to copy.
func (c *fileCopier) reuse(f *rows.File) (lacking uint64, complete bool, err error) {
	copies, ids := CopiesOf(f), make([]fileID, 0, 2)
	for _, one := range copies {
		id := c.salt.idOf(one)
		info, found, err := c.existing.get(id)
		switch {
		case err != nil:
			return 0, false, err
		case found && c.isIntact(info, one):
			ids = append(ids, id)
		default:
			lacking += uint64(one.Size)
		}
	}
	if len(ids) < len(copies) {
		return lacking, false, nil
	}
	for i, id := range ids {
		c.unstored.remove(id) // another process may have stored it
		if err := c.reference(id, copies[i]); err != nil {
			return 0, false, err
		}
	}
	return 0, true, nil
}

func (c *fileCopier) reference(id fileID, of files.Copy) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count.Bytes += of.Size
	if !of.Preview {
		c.count.Files++
	}
	return c.referenced.put(id, fileInfo{})
}

func (c *fileCopier) copyBatch(ctx context.Context, dir string, uploads []upload) error {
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
	id := c.salt.idOf(u.Copy)
	c.unstored.remove(id) // the result of an earlier attempt no longer counts
	skipped, isSkipped := errors.AsType[skippedError](err)
	switch code := chat.CodeOf(err); {
	case err == nil:
		return c.reference(id, u.Copy)
	case isSkipped:
		c.unstored.add(id, skipped.error)
		return c.skip(u, FileCount{Missing: 1, Rejected: 1},
			"the backup destination did not accept it, and the next full backup will try again: "+humanize.Reason(skipped.error))
	case isDeniedToNodes(err):
		c.unstored.add(id, err)
		return c.skip(u, FileCount{Missing: 1, Rejected: 1}, "the nodes cannot read it, and the next full backup will try again: "+humanize.Reason(err))
	case code == chat.Expired: // the nodes report a deleted file and a lost one alike
		return c.skip(u, FileCount{Missing: 1}, "it was just deleted, is lost or cannot be read: "+humanize.Reason(err))
	case code == chat.Corrupt:
		return c.skip(u, FileCount{Missing: 1}, "the cluster's copies of it are corrupt: "+humanize.Reason(err))
	case code == chat.Unavailable && !isDestinationError(err):
		return chat.Plain(opTake, code, fmt.Sprintf("cannot read attachments from the cluster: %s; to protect the messages in the meantime, "+
			"back up to a separate destination with --without-files", humanize.Reason(err)), err)
	}
	return err
}

// skip leaves an attachment out of the backup. If the repository has an archived copy, that may be the last one, so the backup references it
// instead, and pruning keeps it.
func (c *fileCopier) skip(u upload, as FileCount, reason string) error {
	id := c.salt.idOf(u.Copy)
	info, _, err := c.existing.get(id)
	if err != nil {
		return err
	}
	if info.tag == fileArchived {
		return c.reference(id, u.Copy)
	}
	if u.Preview {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count.add(as)
	if c.count.Missing <= missingNotesMax {
		c.o.Note(fmt.Sprintf("skipped %s (%s), because %s", u, humanize.Bytes(u.Size), reason))
	}
	return nil
}

// fetch copies an attachment unless the repository already has an intact copy.
func (c *fileCopier) fetch(ctx context.Context, u upload) error {
	id := c.salt.idOf(u.Copy)
	had, found, err := c.existing.get(id)
	if err != nil || found && c.isIntact(had, u.Copy) {
		return err
	}
	name := id.name()
	for range corruptTriesMax {
		if err = c.write(ctx, name, u); chat.CodeOf(err) != chat.Corrupt {
			break
		}
	}
	if err != nil {
		return err
	}
	if had.tag == fileDamaged {
		_ = c.objects.remove(failFast(ctx), markerOf(name)) // a marker that is older than its object has no effect
	}
	c.meter.addFiles(work{done: uint64(u.Size)})
	return c.existing.put(id, c.intact(u.Copy))
}

// write copies an attachment and commits the object only after verifying it. No row records the hash of a preview, so that hash
// is appended to the preview's content.
func (c *fileCopier) write(ctx context.Context, name string, u upload) error {
	d, err := c.objects.create(name)
	if err != nil {
		return fromDestination(err)
	}
	defer d.discard()
	to, err := c.encryptingFile(name, d)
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

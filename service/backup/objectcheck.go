package backup

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/chatnode/chatnode/internal/net/s3"
)

const (
	faultsMax     = 100    // problems that a verification describes
	failuresMax   = 32     // failed requests, other than refused ones, before the verification within a backup gives up
	refusedMax    = 10_000 // names that a verification remembers
	objectsAtOnce = 256    // in a batch

	smallObjectsInFlight = 32 // for attachments, whose requests take longer than their content

	// decodedMarker is the content of a damage marker that a verification of checksums must not remove, because it might miss the damage.
	decodedMarker = "found by decoding\n"
)

// findings is what a [verifier] has found so far.
type findings struct {
	out        Verified
	corrupt    map[string]bool // the damaged objects that look intact in a listing
	forks      forkSearch
	unreadable int      // objects whose error says nothing about them, such as a denied request
	unreadWhy  error    // the first of those errors
	failures   int      // see [failuresMax]
	refused    []string // names of the objects whose error is a denied request
	repaired   int

	changedMarkers bool
}

// found records a corruption error. It returns any other error.
func (f *findings) found(err error) error {
	if !isCorruption(err) {
		return err
	}
	f.out.Damaged++
	if len(f.out.Faults) < faultsMax {
		f.out.Faults = append(f.out.Faults, err.Error())
	}
	return nil
}

// unread handles an error that says nothing about an object. Within a backup, one such object must not keep the others from being read.
func (v *verifier) unread(err error) error {
	if !isRefusal(err) { // a refusal is not retried, so it costs little, and only the other objects show whether it is damage
		v.failures++
	}
	if !v.inBackup || v.failures > failuresMax {
		return err
	}
	v.unreadable++
	v.unreadWhy = cmp.Or(v.unreadWhy, err)
	return nil
}

func isRefusal(err error) bool {
	return errors.Is(err, s3.ErrRejected) || errors.Is(err, os.ErrPermission)
}

// objectCheck is the verification of one object.
type objectCheck struct {
	want    object // its size is 0 if no backup records it
	listed  object // zero if the listing lacks the object
	suspect bool
	read    func(context.Context, object) error

	marker *object // set when the check is about to run
}

func (c *objectCheck) looksIntact() bool {
	hasSize := c.want.size == 0 || c.want.size == c.listed.size
	return c.listed.name != "" && hasSize && !c.listed.archived
}

func (v *verifier) isDue(c objectCheck) bool {
	_, isMarked := v.markers[c.want.name]
	isSuspect := isMarked || c.suspect || v.suspects[c.want.name]
	return isSuspect || !c.looksIntact() || v.share.has(c.want.name)
}

// batch runs checks concurrently, without holding all of them.
type batch struct {
	*verifier
	concurrency int
	checks      []objectCheck
}

func (v *verifier) newBatch(concurrency int) *batch {
	return &batch{verifier: v, concurrency: concurrency}
}

func (b *batch) add(ctx context.Context, c objectCheck) error {
	if b.isDue(c) {
		b.checks = append(b.checks, c)
	}
	if len(b.checks) < objectsAtOnce {
		return nil
	}
	return b.flush(ctx)
}

func (b *batch) flush(ctx context.Context) error {
	checks := b.checks
	b.checks = nil
	return b.run(ctx, b.concurrency, checks)
}

// run runs the checks that are due, and updates the damage markers of their objects.
func (v *verifier) run(ctx context.Context, concurrency int, checks []objectCheck) error {
	var due []objectCheck
	for _, c := range checks {
		if marker, isMarked := v.markers[c.want.name]; isMarked {
			c.marker = &marker
		}
		if v.isDue(c) {
			due = append(due, c)
		}
	}
	return inOrder(ctx, concurrency, due, v.examine, func(c objectCheck, needsMarker bool, err error) error {
		delete(v.markers, c.want.name)
		switch {
		case errors.Is(err, errNoChecksum):
			v.out.UncheckedFiles++
		case isCorruption(err):
			return v.record(ctx, c.want.name, needsMarker, err)
		case err != nil:
			if isRefusal(err) && len(v.refused) < refusedMax {
				v.refused = append(v.refused, c.want.name)
			}
			return v.unread(err)
		default:
			v.readable[topDirOf(c.want.name)] = true
			v.unmark(ctx, c.marker)
		}
		return nil
	})
}

func (v *verifier) unmark(ctx context.Context, marker *object) {
	if marker != nil {
		v.changedMarkers = true
		_ = v.objects.remove(ctx, marker.name) // some buckets forbid deletion
	}
}

func topDirOf(name string) string {
	dir, _, _ := strings.Cut(name, "/")
	return dir
}

// recordRefused counts an object that may not be read as damaged if others of its kind may, because the credentials are then not the cause.
// It gets no marker, because it is probably intact.
func (v *verifier) recordRefused() {
	for _, name := range v.refused {
		if v.readable[topDirOf(name)] {
			v.corrupt[name] = true
			_ = v.found(damagef(name, "cannot be read: check its permissions and its encryption key"))
		}
	}
}

// examine returns the damage of an object, and whether it needs a new marker to make that known. It is safe for concurrent use.
func (v *verifier) examine(ctx context.Context, c objectCheck) (needsMarker bool, _ error) {
	name, o := c.want.name, &c.listed
	if o.archived && v.inBackup { // a rule may have archived millions
		return false, archivedDamage(name, "")
	}
	if !c.looksIntact() || c.marker != nil { // the listing may be incomplete or outdated
		var err error
		if o, err = v.require(ctx, c.want); err != nil {
			return false, err
		}
	}
	isMarked := c.marker != nil && c.marker.marks(*o)
	if isMarked && c.marker.size > 0 && !v.decode {
		return false, damagef(name, "is corrupt, according to chatnode backup verify")
	}
	switch err := c.read(ctx, *o); {
	case errors.Is(err, syscall.EIO):
		return !isMarked, damagef(name, "cannot be read: %v", err)
	case isArchived(err): // no listing shows the archive tiers of Intelligent-Tiering, so this backup would reuse the object
		return v.inBackup && !isMarked, err
	case errors.Is(err, os.ErrNotExist), isMissing(err):
		return false, damagef(name, "is missing")
	default:
		return !isMarked, err
	}
}

func isMissing(err error) bool {
	damage, is := damageIn(err)
	return is && damage.problem == "is missing"
}

// record adds a damaged object to the findings.
func (v *verifier) record(ctx context.Context, name string, needsMarker bool, damage error) error {
	if !needsMarker {
		return v.found(damage)
	}
	var content []byte
	if v.decode {
		content = []byte(decodedMarker)
	}
	v.corrupt[name], v.changedMarkers = true, true
	isListable := v.Prunable() == nil && len(v.out.Unmarked)+len(v.out.UnmarkedFiles) < faultsMax
	switch {
	case v.markDamaged(ctx, name, content...), !isListable:
	case strings.HasPrefix(name, tablesDir):
		v.out.Unmarked = append(v.out.Unmarked, v.objects.locate(name))
	case strings.HasPrefix(name, filesDir):
		v.out.UnmarkedFiles = append(v.out.UnmarkedFiles, v.objects.locate(name))
	}
	return v.found(damage)
}

// listMarkers finds all damage markers, whether or not they are current. The argument `tables` is the listing of [tablesDir].
func (v *verifier) listMarkers(ctx context.Context, tables []object) error {
	others, err := v.objects.list(ctx, damagedDir)
	v.markers = map[string]object{}
	for _, o := range slices.Concat(tables, others) {
		if name, isMarker := markedBy(o.name); isMarker {
			v.markers[name] = o
		}
	}
	return err
}

// otherMarkers visits the markers of the objects that no backup needs.
func (v *verifier) otherMarkers(ctx context.Context) error {
	v.changedMarkers = v.changedMarkers || len(v.markers) > 0
	if err := v.removeStaleMarkers(ctx, slices.Collect(maps.Values(v.markers))); err != nil {
		return v.unread(err)
	}
	return nil
}

// checkFile reads an attachment. Without the salt, it can verify only the checksum of an encrypted one.
func (v *verifier) checkFile(ctx context.Context, o object, s salt) error {
	if v.Encrypted && s == nil {
		return v.checkEncryptedFile(ctx, o)
	}
	r, err := v.openFile(ctx, o, s)
	if err != nil {
		return err
	}
	defer r.Close()
	_, err = io.Copy(io.Discard, r)
	return err
}

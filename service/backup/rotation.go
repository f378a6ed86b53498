package backup

import (
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/backup/tail"
)

// Backups share tables and attachments, so one damaged object affects all of them, and can be replaced only while the cluster still has it.
// Each full backup therefore begins by reading a share of all objects. A hash of the name assigns each object to one of 256 sectors of a
// ring. A backup continues where the previous one stopped, and reads as large a part of the ring as the time since then is of
// [Options.VerifyEvery]. So when it ends, every object has been read or written within that period, however irregular the backups were.
const (
	sectors = 256

	// A backup reads at least about shareBytesLeast, so a small repository is read completely each time. A request costs about as much as
	// requestBytes.
	shareBytesLeast = 64 << 20
	requestBytes    = 64 << 10
)

// Rotation records how far the verification had come when a full backup began.
type Rotation struct {
	Next int       `json:"next"` // the sector to read next
	Time time.Time `json:"time"`

	// Suspects are damaged objects that may have no marker. The next backup reads them again, so that their alert lasts.
	Suspects []string `json:"suspects,omitempty"`
}

// share is a range of sectors, which may wrap around.
type share struct{ first, count int }

var everything = share{0, sectors}

func (s share) has(name string) bool {
	sector := uint8(crc32.Checksum([]byte(name), castagnoli))
	return int(sector-uint8(s.first)) < s.count
}

// lastRotation returns how far the verification has come. The argument `remembered` is nil, or from a backup that may have failed.
func (c *Catalog) lastRotation(remembered *Rotation) (last Rotation) {
	fulls := c.described()
	if len(fulls) > 0 {
		last.Time = fulls[len(fulls)-1].Started
	}
	for _, f := range fulls {
		if f.Rotation != nil {
			last = *f.Rotation
		}
	}
	if remembered != nil && remembered.Time.After(last.Time) {
		return *remembered
	}
	return last
}

// nextShare returns what a backup that begins now must read.
func (c *Catalog) nextShare(last Rotation, now time.Time, period time.Duration) share {
	fulls := c.described()
	if len(fulls) == 0 {
		return everything
	}
	newest := fulls[len(fulls)-1]
	work := newest.Stored() + newest.Files.Bytes + newest.Files.Files*requestBytes
	for _, f := range fulls {
		work += f.Written()
	}
	for _, inc := range c.Increments {
		work += inc.Bytes + requestBytes
	}
	byTime := float64(now.Sub(last.Time).Abs()) / float64(period) // the clock may have been set back
	part := min(max(byTime, shareBytesLeast/float64(work)), 1)
	return share{last.Next, int(math.Ceil(part * sectors))}
}

// inspect reads the catalog and verifies this backup's share of the objects. A backup is more important than its verification, so inspect
// only warns of errors, such as those of credentials that may not read.
func (t *fullBackup) inspect(ctx context.Context, m *Manifest) {
	c, err := t.catalog(ctx, t.change.want)
	if err == nil {
		t.earlier = c
		t.latest, err = t.latestEnds(ctx, c)
	}
	if err != nil {
		t.warn(ctx, "cannot read the earlier backups, so they are neither verified nor compared with the cluster's history", err)
		return
	}
	if t.o.VerifyEvery <= 0 {
		return
	}
	last := c.lastRotation(t.rotation.Load())
	due := scanOptions{share: c.nextShare(last, m.Started, t.o.VerifyEvery), suspects: map[string]bool{}, inBackup: true}
	for _, name := range last.Suspects {
		due.suspects[name] = true
	}
	v, err := t.scan(ctx, c, due)
	if err == nil {
		suspects := slices.Sorted(maps.Keys(v.corrupt))
		m.Rotation = &Rotation{Next: (due.share.first + due.share.count) % sectors, Time: m.Started, Suspects: suspects[:min(len(suspects), faultsMax)]}
		t.rotation.Store(m.Rotation)
	} else {
		t.warn(ctx, "cannot verify the earlier backups (allow reading them, or pass --verify-every 0 and run chatnode backup verify elsewhere)", err)
	}
	if err != nil && v.out.Damaged == 0 { // a partial result may raise an alert, but must not clear one
		return
	}
	t.verified = v
	if v.unreadable > 0 {
		t.warn(ctx, fmt.Sprintf("cannot verify %d objects of the earlier backups (allow reading them, or pass --verify-every 0)", v.unreadable), v.unreadWhy)
	}
	if found := v.out; found.Damaged > 0 {
		t.o.Note(fmt.Sprintf("warning: %d objects of the earlier backups are damaged; this backup stores those again that the cluster still has: %s",
			found.Damaged, found.Faults[0]))
	}
}

func (t *fullBackup) warn(ctx context.Context, text string, err error) {
	if ctx.Err() == nil {
		t.o.Note("warning: " + text + ": " + humanize.Reason(err))
	}
}

// compareHistory records in the manifest whether the backup creates a fork, and warns of any fork in the repository.
func (t *fullBackup) compareHistory(ctx context.Context, f *Full) {
	var forks forkSearch
	if t.verified != nil {
		forks = t.verified.forks
	}
	fork, err := t.forkOf(ctx, f, t.latest)
	if err == nil {
		forks.found, err = t.findForks(ctx, t.earlier)
	}
	if err != nil {
		t.warn(ctx, "cannot check that this backup continues the earlier ones", err)
	}
	if fork != nil {
		f.ForkedFrom, forks.found = fork.earlier.name, append(forks.found, *fork)
	}
	warnings := forks.warnings()
	if err == nil || len(warnings) > 0 {
		t.forked = new(len(warnings) > 0)
	}
	for _, text := range warnings {
		t.o.Note("WARNING: " + text)
	}
}

// findings returns the report about the state of the repository, or nil if that is unknown. After a backup that has completed, it first
// finds out which damage remains.
func (t *fullBackup) findings(ctx context.Context, completed bool) *tail.Findings {
	v := t.verified
	if isForked := t.forked != nil && *t.forked; v == nil && !isForked {
		return nil
	}
	out := &tail.Findings{Destination: t.identity(), Forked: t.forked}
	if t.change.damage != nil {
		out.Repaired++
	}
	if v == nil {
		return out
	}
	out.Damaged, out.Repaired = &v.out.Damaged, out.Repaired+v.repaired
	if !completed || v.out.Damaged == 0 {
		return out
	}
	after, err := v.rescan(ctx)
	if err != nil {
		t.warn(ctx, "cannot check which of the damaged objects this backup has replaced", err)
		return out
	}
	repaired := max(v.out.Damaged-after.out.Damaged, 0)
	out.Damaged, out.Repaired = &after.out.Damaged, out.Repaired+repaired
	if repaired > 0 {
		t.o.Note(fmt.Sprintf("repaired %d damaged objects: check the storage of %s", repaired, t.Repository))
	}
	if after.out.Damaged > 0 {
		t.o.Note(fmt.Sprintf("WARNING: %d damaged objects could not be repaired, so some restore points are incomplete; chatnode backup verify lists them: %s",
			after.out.Damaged, after.out.Faults[0]))
	}
	return out
}

// identity returns the name under which the nodes remember the state of the repository. It must not depend on the host or the process.
func (p *Repository) identity() string {
	name := p.String()
	if b, isS3 := p.objects.(*s3Backend); isS3 {
		name += "?endpoint=" + b.endpoint
	} else if absolute, err := filepath.Abs(name); err == nil {
		name = absolute
	}
	return strings.ToValidUTF8(name[:min(len(name), tail.DestinationBytesMax)], "")
}

// ReportVerification sends the result of [Repository.Verify] to the nodes. The argument `failed` is true if the verification or a test
// restore has failed for any reason.
func (p *Repository) ReportVerification(ctx context.Context, src Source, v *Verified, failed bool) error {
	m, err := src.Map(ctx)
	if err != nil {
		return err
	}
	unexplained := failed && v.Damaged == 0 && !v.Forked // otherwise the alert would outlast the repair
	findings := &tail.Findings{Destination: p.identity(), TestFailed: &unexplained}
	if v.Faults != nil { // the verification has come to a result
		findings.Damaged, findings.Forked = &v.Damaged, &v.Forked
	}
	return report(ctx, src, tail.Progress{Cluster: m.Cluster, Findings: findings})
}

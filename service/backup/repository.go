package backup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/shard/store"
)

// Object names and prefixes within a repository.
const (
	configFile   = "chatnode-backup.json"
	fullDir      = "full/"
	logDir       = "log/"
	snapshotsDir = "snapshots/"
	filesDir     = "files/"
	tablesDir    = "tables/"
	leasesDir    = "pruning/"
	manifestFile = "manifest.json"
	stampLayout  = "20060102T150405Z"

	// manifestCopyFile has the same content as [manifestFile], without which all other objects of a backup would be useless.
	manifestCopyFile = "manifest.copy.json"
)

const (
	opTake  = "backup"
	opRead  = "restore"
	opPrune = "prune"
)

// Options configures a repository. The zero value is suitable for an unencrypted directory.
type Options struct {
	Getenv       func(string) string // looks up S3 credentials
	Recipients   Recipients          // public keys for encrypting backups
	Identities   Identities          // secret keys for decrypting backups
	Rate         int64               // rate limit for snapshots and their attachments, in bytes per second; 0 = unlimited
	AdaptRate    bool                // exceed Rate while the cluster receives no writes, and as far as FullEvery requires
	FullEvery    time.Duration       // interval between full backups
	VerifyEvery  time.Duration       // the period in which full backups read all objects; 0 disables that
	WithoutFiles bool
	Layout       Layout       // switches the repository to this layout; see [Repository.withLayout]
	Note         func(string) // receives notes about retries and skipped data; never called concurrently

	// ShowProgress, if set, is called when a full backup begins. The backup calls the function `stop` before it returns.
	ShowProgress func(line fmt.Stringer) (stop func())

	// Tests override the fields below.
	now          func() time.Time
	backoff      backoff.Policy // delays between retries
	stallTimeout time.Duration  // timeout for an unresponsive S3 server
	streams      int            // see [defaultStreams]
	batchFiles   int            // see [defaultBatchFiles]
	bridgeBytes  uint64         // see [bridgeBytesMax]
}

// Repository is a backup destination. It stores the backups of one cluster.
type Repository struct {
	o       Options
	objects objects
	zip     *zstd.Encoder
	unzip   *zstd.Decoder
	pace    *pacer
	temp    *tempSpace
	stream  chan struct{}    // semaphore for taking a snapshot
	spare   chan *partBuffer // reusable buffers: each stream fills one while the other is stored

	streaming *atomic.Int64 // snapshots that nodes are sending
	unstored  *unstoredFiles

	warnedOfConfig *sync.Once
	rotation       *atomic.Pointer[Rotation] // of the latest full backup of this process, which may have failed
	endedLeases    *sync.Map                 // the names of the leases that have ended, but could not be removed

	usesLocalClock bool // false once [Repository.UseClock] has supplied the cluster's
}

// Open opens a repository in a directory, in a file whose name ends in .tar, or at an s3:// URL. The destination need not exist yet.
func Open(dest string, o Options) (p *Repository, err error) {
	o.Note, o.backoff = serial(o.Note), cmp.Or(o.backoff, backoff.Policy{Min: 250 * time.Millisecond, Max: 5 * time.Second})
	usesLocalClock := o.now == nil
	if usesLocalClock {
		o.now = time.Now
	}
	o.streams, o.bridgeBytes = cmp.Or(o.streams, defaultStreams()), cmp.Or(o.bridgeBytes, bridgeBytesMax)
	p = &Repository{o: o, pace: newPacer(o.Rate, o.AdaptRate), stream: make(chan struct{}, o.streams), spare: make(chan *partBuffer, 2*o.streams)}
	p.temp = &tempSpace{batchFiles: cmp.Or(o.batchFiles, defaultBatchFiles), note: o.Note}
	p.streaming, p.unstored, p.usesLocalClock = new(atomic.Int64), new(unstoredFiles), usesLocalClock
	p.warnedOfConfig, p.rotation, p.endedLeases = new(sync.Once), new(atomic.Pointer[Rotation]), new(sync.Map)
	info, absent := os.Stat(dest)
	switch scheme, _, isURL := strings.Cut(dest, "://"); {
	case isURL && scheme == "s3":
		p.objects, err = openS3(dest, &o)
	case dest == "", isURL && absent != nil:
		err = errors.New("the backup destination must be a directory, FILE.tar or s3://BUCKET/PREFIX")
	case strings.HasSuffix(dest, ".tar") && (absent != nil || !info.IsDir()):
		p.objects, err = openTar(dest, p.temp)
	default:
		p.objects = &directory{root: dest}
	}
	if err != nil {
		return nil, chat.Plain(opTake, chat.Invalid, err.Error(), err)
	}
	if p.zip, err = zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(o.streams+1)); err != nil {
		return nil, err
	}
	p.unzip, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(partsInFlight), zstd.WithDecoderMaxMemory(storedBytesMax))
	return p, err
}

// Close releases the repository's connections and files.
func (p *Repository) Close() {
	p.objects.close()
	p.unzip.Close()
}

// String returns the human-readable location of the repository.
func (p *Repository) String() string { return p.objects.locate("") }

// UseClock replaces the local clock with the cluster's, so that backups have the right times even if this machine does not.
// Call it before taking a backup.
func (p *Repository) UseClock(now func() time.Time) { p.o.now, p.usesLocalClock = now, false }

func (p *Repository) now() time.Time { return p.o.now().UTC().Truncate(time.Millisecond) }

func newError(op string, code chat.Code, format string, args ...any) *chat.Error {
	return chat.Plain(op, code, fmt.Sprintf(format, args...), nil)
}

// corruptionError is an error that describes corrupt or missing data in a repository. Other errors only mean that the data could not be read.
type corruptionError string

func (d corruptionError) Error() string { return string(d) }

func corruptf(format string, args ...any) error { return corruptionError(fmt.Sprintf(format, args...)) }

func isCorruption(err error) bool {
	_, is := errors.AsType[corruptionError](err)
	return is
}

// explain adds advice for the operator to disk space and file system errors.
func (p *Repository) explain(op string, err error) error {
	switch {
	case chat.CodeOf(err) == chat.Invalid: // it has been explained already
		return err
	case store.IsNoSpace(err):
		return chat.Plain(op, chat.DiskFull,
			fmt.Sprintf("not enough disk space for the backup in %s: free some space, or use a destination on a larger disk", p), err)
	case errors.Is(err, fs.ErrPermission), errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR), errors.Is(err, syscall.EROFS):
		return chat.Plain(op, chat.Invalid, "cannot use the backup destination (check its path and permissions): "+err.Error(), err)
	}
	return err
}

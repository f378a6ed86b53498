package backup

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/service/backup/backuptest"
	"github.com/chatnode/chatnode/service/backup/tail"
)

const week = 7 * day

// verifying returns the options with the default rotation, and collects the notes.
func verifying(o Options, notes *string) Options {
	o.VerifyEvery, o.Note = week, func(text string) { *notes += text + "\n" }
	return o
}

// reported is [tail.Findings] with zeros for what is unknown.
type reported struct {
	Destination       string
	Damaged, Repaired int
	Forked            bool
}

// lastFindings returns what the latest full backup has reported to the nodes.
func (s *scene) lastFindings() (last reported) {
	for _, report := range s.Reports() {
		if f := report.Findings; report.Full && f != nil {
			last = reported{f.Destination, *cmp.Or(f.Damaged, new(0)), f.Repaired, *cmp.Or(f.Forked, new(false))}
		}
	}
	return last
}

// firstObject returns the name of the first object below a prefix that contains a text.
func (s *scene) firstObject(prefix, text string) string {
	list := must(s.objects.list(s.t.Context(), prefix))
	return list[slices.IndexFunc(list, func(o object) bool { return strings.Contains(o.name, text) && o.size > 0 })].name
}

func flipLastBit(t *testing.T, path string) {
	t.Helper()
	b := must(os.ReadFile(path))
	b[len(b)-1] ^= 1
	check(t, os.WriteFile(path, b, 0o600))
}

// withEverything returns a scene whose destination has every kind of object.
func withEverything(t *testing.T, dest string, o Options) *scene {
	t.Helper()
	s := newScene(t, 1, dest, o)
	s.share("a file")
	s.full()
	s.talk("in a snapshot")
	s.CutLog(1)
	s.increment()
	s.talk("in the log")
	s.increment()
	return s
}

// expireBackups takes new backups, and lets so much time pass that pruning needs none of the earlier ones.
func (s *scene) expireBackups() {
	s.pass(time.Hour)
	s.full()
	s.talk("later")
	s.increment()
	s.pass(time.Hour)
}

// One object of each kind is damaged or removed, and the next backup has no secret key.
func TestBackupFindsDamageInEveryKindOfObject(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		prefix, text string
		repairable   bool
	}{
		{"", configFile, true},
		{fullDir, manifestFile, true},
		{fullDir, manifestCopyFile, true},
		{tablesDir, "", true},
		{filesDir, "", true},
		{filesDir, previewSuffix, true},
		{fullDir, "g0001/", false},
		{fullDir, "names/", false},
		{snapshotsDir, "g0001/", false},
		{logDir, "", false},
	} {
		for _, removed := range []bool{false, true} {
			if removed && (tt.prefix == logDir || tt.text == manifestCopyFile) { // nothing shows that the first increment or a copy has existed
				continue
			}
			t.Run(fmt.Sprint(tt.prefix, tt.text, ", removed: ", removed), func(t *testing.T) {
				writing, reading := withKeys()
				notes := ""
				s := withEverything(t, t.TempDir(), verifying(writing, &notes))
				name := s.firstObject(tt.prefix, tt.text)
				if removed {
					check(t, os.Remove(filepath.Join(s.dest, name)))
				} else {
					flipLastBit(t, filepath.Join(s.dest, name))
				}
				s.full()
				want := reported{Destination: s.dest, Damaged: 1}
				if tt.repairable {
					want.Damaged, want.Repaired = 0, 1
				}
				if got := s.lastFindings(); got != want || !strings.Contains(notes, name) {
					t.Errorf("the backup reports %+v, want %+v; its notes are %q", got, want, notes)
				}
				s.full()
				want.Repaired = 0
				if s.lastFindings() != want {
					t.Errorf("the second backup reports %+v, want %+v", s.lastFindings(), want)
				}
				if !tt.repairable {
					s.expireBackups()
					must(s.Prune(t.Context(), time.Minute))
					s.full()
					if s.lastFindings().Damaged > 0 {
						t.Errorf("after pruning, the backup reports %+v", s.lastFindings())
					}
				}
				for _, name := range tree(t, s.dest) {
					if _, isMarker := markedBy(name); isMarker {
						t.Errorf("the marker %s remains", name)
					}
				}
				s.reopen(reading)
				s.wantIntact()
			})
		}
	}
}

// A large destination is backed up at random intervals, from minutes to several days.
func TestRotationReadsEverythingWithinItsPeriod(t *testing.T) {
	t.Parallel()
	random, now := rand.New(rand.NewPCG(1, 2)), time.Now()
	large := Manifest{Cluster: "c-1", Started: now, Files: FileCount{Bytes: 1 << 40}}
	c, total, began := &Catalog{Cluster: "c-1", Fulls: []*Full{{Manifest: large, accepted: true}}}, 0, now
	var lastRead [sectors]time.Time
	for i := range lastRead {
		lastRead[i] = now
	}
	const backups = 500
	for range backups {
		now = now.Add(time.Duration(random.Int64N(int64([]time.Duration{time.Hour, day, 4 * day}[random.IntN(3)]))))
		due := c.nextShare(c.lastRotation(nil), now, week)
		for i := range due.count {
			lastRead[(due.first+i)%sectors] = now
		}
		if age := now.Sub(slices.MinFunc(lastRead[:], time.Time.Compare)); age > week {
			t.Fatalf("after a backup, some objects have not been read for %v", age)
		}
		total += due.count
		c.Fulls[0].Rotation = &Rotation{Next: (due.first + due.count) % sectors, Time: now}
	}
	if needed := int(float64(now.Sub(began)) / float64(week) * sectors); total > needed+backups {
		t.Errorf("the backups read %d sectors, but %d would do", total, needed)
	}
	if name := "files/ab/c"; (share{200, 100}).has(name) == (share{44, 156}).has(name) {
		t.Error("an object is in both or neither of two shares that make up the ring")
	}
}

// unreadable is a destination whose credentials may not read some objects.
type unreadable struct {
	objects
	prefix string
}

func (u unreadable) open(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if strings.HasPrefix(name, u.prefix) {
		return nil, fs.ErrPermission
	}
	return u.objects.open(ctx, name, offset, length)
}

// The credentials of the backup may not read the manifests, the tables or the attachments.
func TestBackupSucceedsIfItCannotVerify(t *testing.T) {
	t.Parallel()
	for _, prefix := range []string{fullDir, tablesDir, filesDir, logDir} {
		notes := ""
		s := withEverything(t, t.TempDir(), verifying(Options{}, &notes))
		s.objects = unreadable{s.objects, prefix}
		s.full()
		if !strings.Contains(notes, "warning: cannot") || s.lastFindings().Damaged > 0 {
			t.Errorf("%s: the backup reports %+v, with the notes %q", prefix, s.lastFindings(), notes)
		}
	}
}

// One attachment may not be read, for example because its key in the bucket's key management has been deleted.
func TestOneUnreadableObjectIsDamage(t *testing.T) {
	t.Parallel()
	s := withEverything(t, t.TempDir(), verifying(Options{}, new(string)))
	s.objects = unreadable{s.objects, s.firstObject(filesDir, previewSuffix)}
	s.full()
	if s.lastFindings().Damaged != 1 || s.lastFindings().Repaired > 0 {
		t.Errorf("the backup reports %+v", s.lastFindings())
	}
}

// Verify finds a corrupt object of each kind, and the operator then puts back an old copy of it.
func TestVerifyMarksAndUnmarks(t *testing.T) {
	t.Parallel()
	s := withEverything(t, t.TempDir(), Options{})
	for _, prefix := range []string{tablesDir, filesDir, fullDir, snapshotsDir, logDir} {
		name := s.firstObject(prefix, "")
		for _, want := range []int{1, 0} {
			flipLastBit(t, filepath.Join(s.dest, name))
			check(t, os.Chtimes(filepath.Join(s.dest, name), time.Time{}, time.Now().Add(-day)))
			v := must(s.Verify(t.Context()))
			if isMarked := must(s.objects.stat(t.Context(), markerOf(name))) != nil; v.Damaged != want || isMarked != (want == 1) {
				t.Errorf("%s: Verify returned %+v, and the object is marked: %t", name, v, isMarked)
			}
		}
	}
}

// Pruning removes a backup after a verification has listed it.
func TestVerifyIgnoresWhatIsPrunedMeanwhile(t *testing.T) {
	t.Parallel()
	s := withEverything(t, t.TempDir(), Options{})
	s.expireBackups()
	c := must(s.List(t.Context()))
	must(s.Prune(t.Context(), time.Minute))
	if v := must(s.scan(t.Context(), c, scanOptions{share: everything})); v.out.Damaged > 0 {
		t.Errorf("the verification finds %q", v.out.Faults)
	}
}

// Each byte of an encrypted attachment is changed in turn, for both kinds of keys.
func TestEncryptedFileHasKeylessChecksum(t *testing.T) {
	t.Parallel()
	classic, hybrid := must(age.GenerateX25519Identity()), must(age.GenerateHybridIdentity())
	for key, recipient := range map[age.Identity]age.Recipient{classic: classic.Recipient(), hybrid: hybrid.Recipient()} {
		s := newScene(t, 1, t.TempDir(), Options{Recipients: Recipients{recipient}, Identities: Identities{key}})
		s.share("a file")
		s.full()
		name := s.firstObject(filesDir, "")
		path := filepath.Join(s.dest, name)
		intact := must(os.ReadFile(path))
		checksum := func(content []byte) error {
			check(t, os.WriteFile(path, content, 0o600))
			return s.checkEncryptedFile(t.Context(), object{name: name, size: int64(len(content))})
		}
		for i := range intact {
			flipped := slices.Clone(intact)
			flipped[i] ^= 1 << (i % 8)
			if !isCorruption(checksum(flipped)) || !isCorruption(checksum(intact[:i])) {
				t.Fatalf("a change of byte %d, or a cut before it, is not noticed", i)
			}
		}
		check(t, checksum(intact))
		s.objects = hooked{s.objects, func(op, name string) error {
			if op == "create" && strings.HasPrefix(name, filesDir) {
				t.Errorf("%s is stored again", name)
			}
			return nil
		}}
		s.full()

		check(t, os.WriteFile(path, must(s.encrypt(must(s.decrypt(intact)))), 0o600)) // as in release 0.8.0
		s.full()
		s.reopen(Options{})
		if v := s.wantIntact(); v.UncheckedFiles != 1 {
			t.Errorf("Verify returned %+v", v)
		}
	}
}

// A lifecycle rule archives everything that backups share.
func TestBackupReplacesArchivedObjects(t *testing.T) {
	t.Parallel()
	for _, class := range []string{s3test.DeepArchive, s3test.IntelligentTiering} {
		server, notes := s3test.Start(t), ""
		s := newScene(t, 1, server.Address("b"), verifying(Options{}, &notes))
		s.share("a file")
		shared := append(s.full().tables(), must(s.objects.list(t.Context(), filesDir))...)
		for _, o := range append(shared, object{name: configFile}) {
			server.Archive("b/"+o.name, class)
		}
		s.full()
		if got := s.lastFindings(); got.Damaged > 0 || got.Repaired != len(shared)+1 || !strings.Contains(notes, "archived") {
			t.Errorf("%s: the backup reports %+v, with the notes %q", class, got, notes)
		}
		s.wantIntact()
		s.wantRestored(newest, s.content(s.State))
	}
}

// The configuration file is lost, unreadable, or names another cluster after a flipped bit.
func TestManifestsReplaceTheConfiguration(t *testing.T) {
	t.Parallel()
	eachLayout(t, func(t *testing.T, layout Layout) {
		s := newScene(t, 1, t.TempDir(), Options{Layout: layout})
		s.full()
		path := filepath.Join(s.dest, configFile)
		intact := string(must(os.ReadFile(path)))
		for _, content := range []string{"", intact[:9], strings.Replace(intact, "c-1", "c-3", 1)} {
			check(t, os.Remove(path))
			if content != "" {
				check(t, os.WriteFile(path, []byte(content), 0o600))
			}
			notes := ""
			s.reopen(verifying(Options{}, &notes))
			s.wantRestored(newest, s.content(s.State))
			must(s.Prune(t.Context(), day))
			if v := must(s.Verify(t.Context())); v.Damaged != 1 || strings.Count(notes, "warning") != 1 || !strings.Contains(notes, configFile) {
				t.Errorf("with %q, Verify finds %q, and the notes are %q", content, v.Faults, notes)
			}
			_, err := s.Take(t.Context(), backuptest.New(t, "c-2", 1))
			wantError(t, err, chat.WrongClust, "contains backups of cluster c-1")
			s.increment()
			if got := string(must(os.ReadFile(path))); got != intact {
				t.Errorf("a backup has replaced %q with %q", content, got)
			}
		}
	})
}

func (s *scene) lastReport() *tail.Findings {
	reports := s.Reports()
	return reports[len(reports)-1].Findings
}

// The key of many attachments has been disabled, but the later ones are readable.
func TestManyUnreadableObjectsAreDamage(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), verifying(Options{}, new(string)))
	for i := range failuresMax {
		s.share(fmt.Sprint(i, " is a file"))
	}
	s.full()
	refused := must(s.objects.list(t.Context(), filesDir))[:failuresMax+8]
	for _, o := range refused {
		s.objects = unreadable{s.objects, o.name}
	}
	if f := s.full(); s.lastFindings().Damaged != len(refused) || len(f.Rotation.Suspects) != len(refused) {
		t.Errorf("the backup reports %+v, and passes on %+v", s.lastFindings(), f.Rotation)
	}
}

// One copy of a manifest may not be read.
func TestUnreadableManifestIsReplacedByItsCopy(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	s.objects = unreadable{s.objects, s.full().dir() + manifestFile}
	must(s.Prune(t.Context(), day))
	s.increment()
	if v := must(s.Verify(t.Context())); v.Damaged != 1 || v.Until.IsZero() {
		t.Errorf("Verify returned %+v", v)
	}
}

// A backup fails after its verification, and a restore test fails before its own. Neither reports what it could not find out.
func TestFailedCommandsReportOnlyWhatTheyKnow(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), verifying(Options{}, new(string)))
	first := s.full()
	s.pass(day)
	s.objects = hooked{s.objects, func(op, name string) error {
		if op == "create" && strings.Contains(name, "/g0001/") {
			return fs.ErrPermission
		}
		return nil
	}}
	if _, err := s.Take(t.Context(), s.Cluster); err == nil || s.lastReport().Forked != nil {
		t.Errorf("the backup returned %v, and reports %+v", err, s.lastReport())
	}
	if last := must(s.List(t.Context())).lastRotation(s.rotation.Load()); last.Time.Sub(first.Started) < day {
		t.Errorf("the next attempt repeats the verification since %v", last.Time)
	}
	check(t, s.ReportVerification(t.Context(), s.Cluster, &Verified{}, true))
	if got := s.lastReport(); got.Damaged != nil || got.Forked != nil || !*got.TestFailed {
		t.Errorf("the test reports %+v", got)
	}
}

// Two servers have a bucket of the same name.
func TestDestinationsDifferByEndpoint(t *testing.T) {
	t.Parallel()
	if a, b := open(t, s3test.Start(t).Address("b"), Options{}), open(t, s3test.Start(t).Address("b"), Options{}); a.identity() == b.identity() {
		t.Errorf("both are named %s", a.identity())
	}
}

// An encrypted attachment goes to each kind of destination, whose draft must end up with the final header.
func TestChecksumOfEncryptedFileInEveryDestination(t *testing.T) {
	t.Parallel()
	for _, dest := range []string{t.TempDir(), filepath.Join(t.TempDir(), "b.tar"), s3test.Start(t).Address("b")} {
		writing, _ := withKeys()
		s := newScene(t, 1, dest, writing)
		s.share("a file")
		s.full()
		if v := s.wantIntact(); v.Files != 2 || v.UncheckedFiles > 0 {
			t.Errorf("%s: Verify returned %+v", dest, v)
		}
	}
}

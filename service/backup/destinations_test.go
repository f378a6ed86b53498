package backup

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/backup/backuptest"
	"github.com/chatnode/chatnode/shard"
)

// TestAllDestinations backs up to each kind of destination, with and without encryption, and restores from it.
func TestAllDestinations(t *testing.T) {
	require.Long(t)
	eachLayout(t, testAllDestinations)
}

func testAllDestinations(t *testing.T, layout Layout) {
	t.Helper()
	server := s3test.Start(t)
	for _, encrypted := range []bool{false, true} {
		for kind, dest := range map[string]string{
			"directory": t.TempDir(), "tar": filepath.Join(t.TempDir(), "new", "b.tar"), "bucket": server.Address(fmt.Sprint(encrypted)),
		} {
			t.Run(fmt.Sprint(kind, ", encrypted: ", encrypted), func(t *testing.T) {
				var writing, reading Options
				if encrypted {
					writing, reading = withKeys()
				}
				if kind != "tar" || layout == LayoutRows { // a tar file has rows by default
					writing.Layout = layout
				}
				s := newScene(t, 2, dest, writing)
				s.share("the secret file")
				first, before := s.full(), s.content(s.State)
				s.talk("the secret text")
				s.reopen(writing)
				if second := s.full(); second.Name <= first.Name || second.Files.Files != 1 {
					t.Errorf("%s, then %s with %+v", first.Name, second.Name, second.Files)
				}
				if kind != "tar" {
					s.talk("the secret text")
					s.increment()
				}
				if v := s.wantIntact(); v.Locked != encrypted || v.Backups != 2 || v.Files != 2 {
					t.Errorf("verify without a key: %+v", v)
				}
				s.reopen(reading)
				s.wantIntact()
				s.wantRestored(first.Ended, before)
				if got := s.wantRestored(newest, s.content(s.State)); !cmp.Equal(got, []string{"the secret file", "the sec"}) {
					t.Errorf("the files are %q", got)
				}
				var all []byte
				for _, dir := range []string{fullDir, logDir, filesDir, tablesDir} {
					for _, o := range must(s.objects.list(t.Context(), dir)) {
						all = append(append(all, o.name...), must(s.get(t.Context(), o.name, 0, o.size))...)
					}
				}
				for _, secret := range []string{"the secret", hexSum([]byte("the secret file"))} {
					if bytes.Contains(all, []byte(secret)) == encrypted {
						t.Errorf("%q can be read: %t", secret, encrypted)
					}
				}
			})
		}
	}
}

// TestEveryByteCounts changes each byte of a small place in turn, and cuts each file at each length.
func TestEveryByteCounts(t *testing.T) {
	require.Long(t)
	for _, name := range []string{"plain", "encrypted", "b.tar", "rows"} {
		t.Run(name, func(t *testing.T) {
			var writing, reading Options
			if name == "encrypted" {
				writing, reading = withKeys()
			}
			if name == "rows" {
				writing.Layout = LayoutRows
			}
			above := t.TempDir()
			s := newScene(t, 1, filepath.Join(above, name), writing)
			s.share("a file")
			s.full()
			if name != "b.tar" {
				s.talk("in a snapshot")
				s.CutLog(1)
				s.increment()
				s.talk("in the log")
				s.increment()
			}
			s.reopen(reading)
			s.wantIntact()
			for _, file := range tree(t, above) {
				spoil(t, filepath.Join(above, file), func() bool {
					if name == "b.tar" {
						s.objects.close()
						s.objects = must(openTar(s.dest, s.temp))
					}
					v, err := s.Verify(t.Context())
					return err != nil || len(v.Faults) > 0
				})
			}
		})
	}
}

// spoil tries some thirty bytes of a file, and with CHATNODE_SLOW all.
func spoil(t *testing.T, path string, noticed func() bool) {
	t.Helper()
	text := must(os.ReadFile(path))
	f := must(os.OpenFile(path, os.O_WRONLY, 0))
	defer f.Close()
	step := 3 + len(text)/30
	if os.Getenv("CHATNODE_SLOW") != "" {
		step = 1
	}
	for i := len(text) - 1; i >= 0; i -= step {
		must(f.WriteAt([]byte{text[i] ^ 1}, int64(i)))
		if !noticed() {
			t.Errorf("%s: a change of byte %d is not noticed", path, i)
		}
		f.Truncate(int64(i))
		if !noticed() {
			t.Errorf("%s: a cut to %d bytes is not noticed", path, i)
		}
		must(f.WriteAt(text, 0))
	}
	if noticed() {
		t.Errorf("%s is not sound when it is put right again", path)
	}
}

func countComplete(t *testing.T, dest string) (n int) {
	t.Helper()
	p := must(Open(dest, Options{}))
	defer p.Close()
	c, err := p.List(t.Context())
	for i := 0; err == nil && i < len(c.Fulls); i++ {
		if c.Fulls[i].Complete() {
			n++
		}
	}
	return n
}

// watched tells before an object is committed.
type watched struct {
	objects
	before func()
}

type watchedDraft struct {
	draft
	before func()
}

func (w watched) create(name string) (draft, error) {
	d, err := w.objects.create(name)
	return watchedDraft{d, w.before}, err
}

func (w watchedDraft) commit(ctx context.Context) error {
	w.before()
	return w.draft.commit(ctx)
}

// TestNoBackupBeforeItsEnd looks at the place wherever the process could be killed.
func TestNoBackupBeforeItsEnd(t *testing.T) {
	eachLayout(t, testNoBackupBeforeItsEnd)
}

func testNoBackupBeforeItsEnd(t *testing.T, layout Layout) {
	t.Helper()
	s, steps := newScene(t, 2, t.TempDir(), Options{Layout: layout}), 0
	s.share("a file")
	var mu sync.Mutex
	copying := false // the copy of the manifest follows the end of the backup
	s.objects = hooked{s.objects, func(op, name string) error {
		mu.Lock()
		defer mu.Unlock()
		copying = copying || op == "create" && strings.HasSuffix(name, manifestCopyFile)
		return nil
	}}
	s.objects = watched{s.objects, func() {
		mu.Lock()
		defer mu.Unlock()
		if copying {
			return
		}
		steps++
		if countComplete(t, s.dest) > 0 {
			t.Errorf("a backup is listed before object %d", steps)
		}
	}}
	want := 8 + len(s.full().tables())
	if layout == LayoutTables {
		want += 3 // the source of each group, and the marker once more
	}
	if steps != want || countComplete(t, s.dest) != 1 {
		t.Errorf("%d backups after %d objects", countComplete(t, s.dest), steps)
	}
}

func TestTar(t *testing.T) {
	path, c := filepath.Join(t.TempDir(), "b.tar"), backuptest.New(t, "c-1", 2)
	take(t, c, path)
	one := must(os.ReadFile(path))
	c.Wrap = func(g shard.GroupID, to io.Writer) (io.Writer, error) {
		if g == 1 {
			return to, nil
		}
		_, err := open(t, path, Options{}).Take(t.Context(), c)
		wantError(t, err, chat.Busy, "another backup is being written")
		return nil, chat.E("copy", chat.Forbidden, "no", nil)
	}
	if _, err := open(t, path, Options{}).Take(t.Context(), c); err == nil || !bytes.Equal(must(os.ReadFile(path)), one) {
		t.Errorf("a run that ends with %v has changed the file", err)
	}
	c.Wrap = nil
	take(t, c, path)
	two := must(os.ReadFile(path))
	manifestCopy := bytes.LastIndex(two, []byte("/"+manifestCopyFile))
	for end := len(one); end < manifestCopy-manifestCopy%tarBlock-tarBlock; end += 300 { // where the second run may have been killed
		os.WriteFile(path, two[:end], 0o600)
		if countComplete(t, path) != 1 {
			t.Errorf("cut to %d of %d bytes it has %d backups", end, len(two), countComplete(t, path))
		}
	}
	take(t, c, path)

	dir := t.TempDir()
	for r := tar.NewReader(bytes.NewReader(must(os.ReadFile(path)))); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		os.MkdirAll(filepath.Dir(filepath.Join(dir, h.Name)), 0o700)
		os.WriteFile(filepath.Join(dir, h.Name), must(io.ReadAll(r)), 0o600)
	}
	if v := must(open(t, dir, Options{}).Verify(t.Context())); v.Backups != 2 || len(v.Faults) > 0 {
		t.Errorf("unpacked it is %+v", v)
	}

	for content, code := range map[string]chat.Code{"a letter": chat.Invalid, strings.Repeat("a letter", 200): chat.Corrupt} {
		os.WriteFile(path, []byte(content), 0o600)
		if _, err := open(t, path, Options{}).Take(t.Context(), c); chat.CodeOf(err) != code || string(must(os.ReadFile(path))) != content {
			t.Errorf("a file that is no tar file: %v", err)
		}
	}
	_, err := open(t, path, Options{}).Increment(t.Context(), c, nil)
	wantError(t, err, chat.Invalid, "use a directory or an S3 bucket")
}

// TestBucketFails: errors that pass are outlasted, and those that stay leave the backups as they were.
func TestBucketFails(t *testing.T) {
	require.Long(t)
	faults := map[string]s3test.Fault{"500": s3test.InternalError, "503": s3test.SlowDown, "hang": s3test.Hang, "half": s3test.HangInBody}
	for name, fault := range faults {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := s3test.Start(t)
			var mended atomic.Int32
			mend := func(string) { // when a request has failed twice
				mended.Add(1)
				server.Fail(s3test.Healthy)
			}
			s := newScene(t, 1, server.Address("b"), Options{Note: mend, stallTimeout: 500 * time.Millisecond})
			s.share("a file")
			if fault != s3test.HangInBody {
				s.objects = watched{s.objects, sync.OnceFunc(func() { server.Fail(fault) })}
			}
			s.full()
			pt := must(s.Point(t.Context(), newest))
			server.Fail(fault)
			if err := pt.Snapshot(t.Context(), 1, io.Discard); err != nil || mended.Load() == 0 {
				t.Errorf("reading after %d failures: %v", server.Failed(), err)
			}

			s.reopen(Options{stallTimeout: time.Minute})
			s.follow(func(ctx context.Context, f *follower) {
				s.talk("while the bucket is away")
				if fault == s3test.InternalError || fault == s3test.SlowDown {
					server.Fail(fault)
					_, err := f.catchUp(ctx)
					wantError(t, err, chat.Unavailable, "cannot write to s3://media/b/")
				}
				server.Fail(s3test.Healthy)
				must(f.catchUp(ctx))
			})
			s.wantRestored(newest, s.content(s.State))
		})
	}
}

func TestWrongAddresses(t *testing.T) {
	server, c := s3test.Start(t), backuptest.New(t, "c-1", 1)
	for dest, want := range map[string]string{
		"": "a directory", "gs://bucket/chat": "s3://BUCKET", "s3://media": "no region or endpoint",
		server.Address("b") + "&from=1": "the valid options", server.Address("b"): "no S3 credentials",
	} {
		_, err := Open(dest, Options{Getenv: func(string) string { return "" }})
		wantError(t, err, chat.Invalid, want)
	}
	p := must(Open(server.Address("b"), Options{Getenv: strings.ToLower, Note: func(text string) { t.Errorf("wrong keys are tried again: %s", text) }}))
	defer p.Close()
	_, err := p.Take(t.Context(), c)
	wantError(t, err, chat.Unavailable, "InvalidAccessKeyId")

	take(t, c, server.Address("b/c"))
	_, err = open(t, server.Address("b"), Options{}).Take(t.Context(), c)
	wantError(t, err, chat.Invalid, "not backups")
}

func TestKeys(t *testing.T) {
	oldWriting, oldReading := withKeys()
	newWriting, newReading := withKeys()
	s := newScene(t, 1, t.TempDir(), oldWriting)
	s.share("before the keys changed")
	s.full()
	s.reopen(Options{})
	_, err := s.Take(t.Context(), s.Cluster)
	wantError(t, err, chat.Invalid, "with --recipient")
	_, err = s.Point(t.Context(), newest)
	wantError(t, err, chat.Invalid, "--identity")

	s.reopen(newWriting)
	s.share("after")
	s.increment()
	s.reopen(newReading)
	_, err = s.Point(t.Context(), newest)
	wantError(t, err, chat.Forbidden, "a different key")
	s.reopen(Options{Identities: append(oldReading.Identities, newReading.Identities...)})
	s.wantRestored(newest, s.content(s.State))

	s.reopen(newWriting)
	s.full()
	s.reopen(newReading)
	if got := s.wantRestored(newest, s.content(s.State)); len(got) != 4 {
		t.Errorf("the new key alone opens the files %q", got)
	}
}

func TestKeyFiles(t *testing.T) {
	key, path := must(age.GenerateX25519Identity()), filepath.Join(t.TempDir(), "key")
	var recipients Recipients
	var identities Identities
	for _, form := range []string{"%s", "%s\n", "\ufeff# made today\r\n%s \r\n\r\n"} {
		os.WriteFile(path, fmt.Appendf(nil, form, key.Recipient()), 0o600)
		public := recipients.Add(path)
		os.WriteFile(path, fmt.Appendf(nil, form, key), 0o600)
		if err := errors.Join(public, identities.Add(path)); err != nil {
			t.Errorf("%q: %v", form, err)
		}
	}
	for _, err := range []error{recipients.Add(path), recipients.Add(key.String()), identities.Add(key.String()), recipients.Add("age1wrong")} {
		if err == nil || strings.Contains(err.Error(), key.String()[20:]) {
			t.Errorf("a wrong key: %v", err)
		}
	}
}

// TestLargeObjects has a stream of several parts, and a file that does not wait in memory.
func TestLargeObjects(t *testing.T) {
	noise := make([]byte, spoolBytesMax+1000)
	rand.NewChaCha8([32]byte{}).Read(noise)
	p := open(t, filepath.Join(t.TempDir(), "b.tar"), Options{})
	if err := p.objects.(*tarFile).begin(); err != nil {
		t.Fatal(err)
	}
	w, d := &partWriter{ctx: t.Context(), repo: p, series: "g"}, must(p.objects.create("file"))
	defer d.discard()
	must(io.CopyBuffer(io.MultiWriter(w, d), io.LimitReader(bytes.NewReader(noise), 1<<30), make([]byte, 1_000_003)))
	parts := must(w.finish())
	var got bytes.Buffer
	if err := errors.Join(d.commit(t.Context()), p.copyStream(t.Context(), stream{parts: parts}, &got)); err != nil {
		t.Fatal(err)
	}
	if len(parts) != 2 || !bytes.Equal(got.Bytes(), noise) || !bytes.Equal(must(p.get(t.Context(), "file", 0, int64(len(noise)))), noise) {
		t.Errorf("other bytes come back from %d parts, or from the file", len(parts))
	}
}

func FuzzHeader(f *testing.F) {
	f.Add([]byte(`"format":1,"groups":[{"group":1,"after":1,"last":2,"snapshot":{"dir":"../x","group":1}}]}`))
	f.Add([]byte(`"format":1,"groups":[{"group":1,"after":1,"last":2}]}`))
	f.Fuzz(func(t *testing.T, rest []byte) {
		text := withChecksum(rest)
		h, err := decodeHeader(text, Increment{object: object{name: nameIncrement(time.Time{}, int64(lengthBytes+len(text)), text)}})
		for i := 0; err == nil && i < len(h.Groups); i++ {
			if s := h.Groups[i].Snapshot; s != nil && !filepath.IsLocal(s.Dir) {
				t.Errorf("a snapshot lies in %q", s.Dir)
			}
		}
	})
}

package workload

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Bounds of the files of a run.
const (
	sharers      = 2
	keptFilesMax = 12 // of one sharer, so that a long run does not fill the disks
	smallFileMax = 40 << 10
	sharePauseMS = 300 // at most
)

// sharer uploads, downloads and deletes attachments in its own conversation, while a visitor joins, leaves and tries to
// download them. It works sequentially, so it always knows who may read each file.
type sharer struct {
	l           *Workload
	conv        chat.ConvID
	cl, visitor *client.Client
	rnd         *rand.Rand

	files  []*sharedFile
	kept   []*sharedFile // acknowledged, and not asked to be erased
	member bool          // the visitor
	joined uint64        // the seq at which the visitor came last
}

// sharedFile is a file whose content starts with its ID, so that it can be recognized on disk.
type sharedFile struct {
	check.File
	attachment chat.Attachment
	erasingAt  time.Time
	forVisitor bool // it was sent while the visitor was a member
}

func (l *Workload) newSharers(ctx context.Context) (err error) {
	for i := range sharers {
		s := &sharer{l: l, conv: chat.ConvID(fmt.Sprintf("files-%d", i)), rnd: rand.New(rand.NewPCG(l.cfg.Seed, uint64(4000+i)))}
		if s.cl, err = l.connect(ctx, fmt.Sprintf("s%d", i), device, from(i, l.c.addresses()), patient); err != nil {
			return err
		}
		if s.visitor, err = l.connect(ctx, fmt.Sprintf("v%d", i), device, from(i+1, l.c.addresses()), patient); err != nil {
			return err
		}
		if _, err := s.cl.Create(ctx, client.Conversation{Conv: s.conv, Policy: chat.FromJoin}); err != nil {
			return fmt.Errorf("create %s: %w", s.conv, err)
		}
		l.sharers = append(l.sharers, s)
	}
	return nil
}

// run lives until ctx ends.
func (s *sharer) run(ctx context.Context) {
	for step := 0; s.l.pause(ctx, time.Duration(s.rnd.IntN(sharePauseMS))*time.Millisecond); step++ {
		if step%4 == 0 && !s.turnVisitor(ctx) {
			return
		}
		s.send(ctx)
		if len(s.kept) == 0 {
			continue
		}
		i := s.rnd.IntN(len(s.kept))
		s.download(ctx, s.cl, s.kept[i], check.MayRead)
		s.visit(ctx, s.kept[i])
		s.visit(ctx, s.kept[len(s.kept)-1])
		if len(s.kept) > keptFilesMax || step%3 == 2 {
			s.erase(ctx, i)
		}
	}
}

// turnVisitor adds or removes the visitor. It retries until the outcome is known, and returns false if ctx is canceled first.
func (s *sharer) turnVisitor(ctx context.Context) bool {
	id, change := client.NewID(), chat.Change{User: s.visitor.Welcome().User, Role: chat.Writer}
	if s.member {
		change.Role = chat.NoRole
	}
	for {
		if ack, err := s.cl.ChangeMembersWithID(ctx, s.conv, id, change); err == nil {
			if s.member = !s.member; s.member {
				s.joined = uint64(ack.Seq)
			}
			return true
		}
		if !s.l.backOff(ctx, sharePauseMS*time.Millisecond) {
			return false
		}
	}
}

func (s *sharer) send(ctx context.Context) {
	id, most := client.NewID(), min(smallFileMax, s.l.cfg.FileBytesMax)
	if s.rnd.IntN(3) == 0 {
		most = s.l.cfg.FileBytesMax
	}
	data := []byte(id.String())
	for range s.rnd.IntN(most / 8) {
		data = binary.LittleEndian.AppendUint64(data, s.rnd.Uint64())
	}
	a, err := s.cl.Upload(ctx, client.Upload{Conv: s.conv, ID: id, Name: "noise.bin", Data: bytes.NewReader(data), Size: int64(len(data))})
	if err != nil {
		return
	}
	f := &sharedFile{File: check.File{Conv: string(s.conv), ID: a.File}, attachment: a, forVisitor: s.member}
	s.files = append(s.files, f)
	s.download(ctx, s.visitor, f, check.NeverRead) // no message names it yet
	if ack, err := s.cl.Send(ctx, client.Message{Conv: s.conv, Attachments: []chat.Attachment{a}}); err == nil {
		f.Seq, s.kept = uint64(ack.Seq), append(s.kept, f)
	}
}

// visit makes the visitor try to download a file. Files from an earlier membership are skipped during a later one, because
// either result would be valid.
func (s *sharer) visit(ctx context.Context, f *sharedFile) {
	switch {
	case !f.forVisitor:
		s.download(ctx, s.visitor, f, check.NeverRead)
	case !s.member:
		s.download(ctx, s.visitor, f, check.NoLonger)
	case f.Seq > s.joined:
		s.download(ctx, s.visitor, f, check.MayRead)
	}
}

func (s *sharer) erase(ctx context.Context, i int) {
	f := s.kept[i]
	f.Erasing, f.erasingAt, s.kept = true, time.Now(), slices.Delete(s.kept, i, i+1)
	if _, err := s.cl.Erase(ctx, s.conv, chat.Seq(f.Seq)); err == nil {
		f.Erased = true
		s.download(ctx, s.visitor, f, check.NoLonger) // not the sender, whose late request may upload it anew
	}
}

func (s *sharer) download(ctx context.Context, cl *client.Client, f *sharedFile, right check.Right) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	d, begun := check.Download{User: string(cl.Welcome().User), Right: right}, time.Now()
	err := cl.Download(ctx, client.Download{Conv: s.conv, Attachment: f.attachment, To: io.Discard, Progress: func(n int64) { d.Bytes = n }})
	d.Code, d.Took = chat.CodeOf(err), time.Since(begun)
	f.Downloads = append(f.Downloads, d)
}

// finalFiles downloads every remaining file again, and waits until the disks contain the expected files. The checker reports
// any difference that remains after the timeout.
func (l *Workload) finalFiles(ctx context.Context) (all []*check.File, err error) {
	byID := map[string]*sharedFile{}
	for _, s := range l.sharers {
		for _, f := range s.kept {
			s.download(ctx, s.cl, f, check.MayRead)
		}
		for _, f := range s.files {
			byID[f.ID], all = f, append(all, &f.File)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	_ = launch.Until(ctx, "files settle", func() error {
		if err = l.findFiles(byID); err == nil && slices.ContainsFunc(all, func(f *check.File) bool { return !f.Settled(l.c.Replicas) }) {
			mono.Sleep(ctx, time.Second) // a look reads all files
			return errors.New("not yet")
		}
		return nil
	})
	return all, err
}

// findFiles records which disks contain each file, under any file name.
func (l *Workload) findFiles(byID map[string]*sharedFile) error {
	for _, f := range byID {
		f.Whole, f.Trace = nil, nil
	}
	const idBytes = len("00000000-0000-0000-0000-000000000000")
	for _, n := range l.c.Nodes() {
		paths, _ := fs.Glob(n.Data, "files/*/*")
		for _, path := range paths {
			data, err := fs.ReadFile(n.Data, path)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			f := byID[string(data[:min(len(data), idBytes)])]
			if f == nil || f.uploadedAgain(n.Data, path) {
				continue
			}
			f.Trace = append(f.Trace, n.Node+": "+filepath.Base(path))
			if sum := sha256.Sum256(data); hex.EncodeToString(sum[:]) == f.attachment.SHA256 && !slices.Contains(f.Whole, n.Node) {
				f.Whole = append(f.Whole, n.Node)
			}
		}
	}
	return nil
}

// uploadedAgain reports whether path is an upload that was written after the deletion was requested. A request that the client
// abandoned can arrive that late, and starts a new upload that belongs to no message.
func (f *sharedFile) uploadedAgain(dir fs.FS, path string) bool {
	if !f.Erasing || filepath.Ext(path) != ".part" {
		return false
	}
	info, err := fs.Stat(dir, path)
	return err == nil && info.ModTime().After(f.erasingAt)
}

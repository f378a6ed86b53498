package importer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

const (
	fileNameBytesMax = 255
	uploadsMax       = 4 // concurrent uploads per conversation, and per user because the server allows no more
	transferStall    = time.Minute
)

var (
	lostFile      = source.Omitted("attachments", "their messages were omitted or deleted")
	linkedFile    = source.Omitted("attachments", "only linked in the export, and --download-files is not set")
	failedFile    = source.Omitted("attachments", "their downloads failed repeatedly")
	forbiddenFile = source.Omitted("attachments", "permission denied in the export")
	damagedFile   = source.Omitted("attachments", "unreadable in the export")
	oversizeFile  = source.Omitted("attachments", "larger than the server accepts (files.max_bytes, files.user_bytes)")
	changedFile   = source.Omitted("attachments", "changed since an interrupted import uploaded them")
)

// RecoverableFiles counts the omitted attachments that another run can import after the operator has removed the cause.
func (r *Report) RecoverableFiles() (n int) {
	for _, c := range r.Omitted {
		if slices.Contains([]source.Reason{blockedFile, forbiddenFile, damagedFile, oversizeFile}, c.Reason) {
			n += c.Count
		}
	}
	return n
}

// errUnreadable marks a failure to read a file from the export.
var errUnreadable = errors.New("cannot read the file")

// unavailable returns the reason why a file cannot be imported, as far as that is known without trying.
func (s *sender) unavailable(f *source.File) (_ source.Reason, omit bool) {
	if f.Content != nil || f.URL != "" && s.Downloads != nil {
		return source.Reason{}, false
	}
	return cmp.Or(f.Missing, linkedFile), true
}

// attachFiles uploads the files of entries and attaches them. For each file that it omits, it adds a note to the message.
func (s *sender) attachFiles(ctx context.Context, entries []entry) error {
	type outcome struct {
		entry *entry
		chat.Attachment
		omitted source.Reason
	}
	var outcomes []*outcome
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(uploadsMax)
	for i := range entries {
		e := &entries[i]
		for j := range e.files {
			if slices.Contains(e.attached, j) {
				continue
			}
			f, id := &e.files[j], s.fileID(e, j)
			o := &outcome{entry: e, Attachment: chat.Attachment{Name: fileName(f.Name), Type: f.Type, File: id.String()}}
			if code, _ := o.Check(); code != chat.OK {
				o.Type = ""
			}
			outcomes = append(outcomes, o)
			var omit bool
			if o.omitted, omit = s.unavailable(f); !omit && !s.DryRun {
				all.Go(func() (err error) {
					o.omitted, err = s.transfer(ctx, f, id, e.Sender)
					return err
				})
			}
		}
	}
	if err := all.Wait(); err != nil {
		return err
	}
	for _, o := range outcomes {
		if o.omitted == (source.Reason{}) {
			o.entry.Attachments = append(o.entry.Attachments, o.Attachment)
			continue
		}
		s.attempt.Add(o.omitted, 1, s.Name)
		o.entry.Text = withNotes(o.entry.Text, missingNote+o.Name+"]")
	}
	return nil
}

// fileID returns the same UUID in every run, so that a repeated upload is recognized. Its last byte is the file's position in the message,
// because names such as image.png do not tell a later run which file is missing.
func (s *sender) fileID(e *entry, index int) chat.ClientID {
	id := uuidOf(fmt.Sprintln(s.source, e.Ref, e.Sender, e.files[index].Name), e.seq, index)
	id[len(id)-1] = byte(index)
	return id
}

func uuidOf(scope string, seq chat.Seq, index int) chat.ClientID {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d %d", scope, seq, index))
	sum[6], sum[8] = sum[6]&0x0f|0x80, sum[8]&0x3f|0x80 // version 8
	return chat.ClientID(sum[:])
}

// fileName returns a valid name for an attachment. It keeps the extension of a name that is too long.
func fileName(name string) string {
	const extensionBytesMax = 16
	name = chat.CleanName(strings.NewReplacer("/", "_", `\`, "_").Replace(name))
	if len(name) <= fileNameBytesMax {
		return cmp.Or(name, "file")
	}
	extension := path.Ext(name)
	if len(extension) > extensionBytesMax {
		extension = ""
	}
	return strings.ToValidUTF8(name[:fileNameBytesMax-len(extension)], "") + extension
}

// transfer uploads a file from the export or from its link. If the file itself is the problem, it returns the reason to omit it.
func (s *sender) transfer(ctx context.Context, f *source.File, id chat.ClientID, user chat.UserID) (omitted source.Reason, err error) {
	var open func() (io.ReadCloser, error)
	var size int64
	if f.Content != nil {
		open, size = f.Content.Open, f.Content.Size
	} else {
		d, omitted, err := download(ctx, s.Downloads, f)
		switch { // stopping keeps the file in its message, whereas a later run can only add it in a reply
		case s.SkipFailedDownloads && errors.Is(err, errDownload) && ctx.Err() == nil:
			return failedFile, nil
		case !s.SkipFailedDownloads && omitted == deniedFile:
			return omitted, fmt.Errorf("cannot download %s (access was refused; the export's token may have been revoked): %w", fileName(f.Name), errDownload)
		case d == nil:
			return omitted, err
		}
		defer d.Close()
		size = d.Size()
		open = func() (io.ReadCloser, error) {
			return io.NopCloser(io.NewSectionReader(d, 0, size)), nil
		}
	}
	uploads := s.uploadsOf(user)
	if err := uploads.Acquire(ctx, 1); err != nil {
		return omitted, err
	}
	defer uploads.Release(1)
	route := imports.FilePath(s.id, id) + "?user=" + url.QueryEscape(string(user))
	err = retry(ctx, func() error {
		r, err := open()
		if err != nil {
			return fmt.Errorf("%w: %w", errUnreadable, err)
		}
		defer r.Close()
		return s.Client.Upload(ctx, route, size, transferStall, exportReader{r})
	})
	switch code := chat.CodeOf(err); {
	case errors.Is(err, errUnreadable):
		return whyUnreadable(err), nil
	case code == chat.TooLarge:
		return oversizeFile, nil
	case code == chat.Conflict, code == chat.Exists:
		return changedFile, nil
	}
	return omitted, err
}

// whyUnreadable tells a damaged file from one whose permissions the operator can correct.
func whyUnreadable(err error) source.Reason {
	if errors.Is(err, fs.ErrPermission) {
		return forbiddenFile
	}
	return damagedFile
}

// uploadsOf returns the limit on a user's concurrent uploads in all conversations.
func (r *run) uploadsOf(user chat.UserID) *semaphore.Weighted {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.uploads[user] == nil {
		r.uploads[user] = semaphore.NewWeighted(uploadsMax)
	}
	return r.uploads[user]
}

// exportReader marks its errors, so that they are not mistaken for a failure of the connection.
type exportReader struct{ io.Reader }

// Read implements [io.Reader].
func (r exportReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if err != nil && !errors.Is(err, io.EOF) {
		return 0, errUnreadable
	}
	return n, err
}

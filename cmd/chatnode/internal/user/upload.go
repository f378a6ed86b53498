package user

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/preview"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/content/sniff"
)

// resumeWithin is how long an interrupted upload can be resumed. Nodes keep unfinished uploads for 24 hours.
const resumeWithin = 23 * time.Hour

// fileSender sends one message with local files attached.
type fileSender struct {
	app   *app
	c     *client.Client
	meter *meter
	paths []string

	shrink       bool
	keepLocation bool
	notes        []string // tells the user what happened to the location of each file
}

// send uploads the files and then sends m. The file IDs are derived from the message ID, which is stored locally until
// the message is acknowledged. Running the same command again therefore resumes an interrupted upload.
func (s *fileSender) send(ctx context.Context, m client.Message) (ack chat.Ack, err error) {
	defer s.meter.clear()
	command, err := s.fingerprint(&m)
	if err != nil {
		return ack, err
	}
	record := ""
	if m.ID.IsZero() {
		m.ID, record = s.app.resumableID(command)
	}
	if err = s.attachAll(ctx, &m); err == nil {
		ack, err = s.c.Send(ctx, m)
	}
	switch {
	case !uncertain(err) && chat.CodeOf(err) != chat.Busy && chat.CodeOf(err) != chat.DiskFull:
		if record != "" {
			_ = os.Remove(record) // if this fails, the record expires later
		}
		return ack, err
	case record == "":
		return ack, fmt.Errorf("%w\nto resume without creating a duplicate, run the same command with --id %s", err, m.ID)
	case errors.Is(ctx.Err(), context.Canceled):
		return ack, errors.New("interrupted; run the same command again to resume")
	}
	return ack, fmt.Errorf("%w\nrun the same command again to resume", err)
}

// fingerprint returns a hash that identifies this command and changes if any file changes. It also validates the files
// before the upload starts.
func (s *fileSender) fingerprint(m *client.Message) (string, error) {
	if len(s.paths) > chat.AttachmentsMax {
		return "", fmt.Errorf("too many files: a message can have at most %d, but %d were given", chat.AttachmentsMax, len(s.paths))
	}
	sum := sha256.New()
	fmt.Fprintf(sum, "%q %q %q %q %v %v", s.c.Welcome().User, m.Conv, m.To, m.Text, s.shrink, s.keepLocation)
	for _, path := range s.paths {
		info, err := os.Stat(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return "", fmt.Errorf("file %s does not exist", path)
		case err != nil:
			return "", err
		case !info.Mode().IsRegular():
			return "", fmt.Errorf("%s is not a regular file: archive a directory, or save the output of a pipe to a file, before you send it", path)
		}
		absolute, err := filepath.Abs(path)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(sum, "%q %d %s", absolute, info.Size(), info.ModTime().UTC())
	}
	return fmt.Sprintf("%x", sum.Sum(nil)[:16]), nil
}

// resumableID returns the message ID stored by an earlier execution of the same command with the same files, or stores
// and returns a new one. The result `record` is the path of the file that holds the ID, or "" if the ID could not be
// stored.
func (a *app) resumableID(command string) (id chat.ClientID, record string) {
	id = client.NewID()
	if a.ConfigDir() == "" {
		return id, ""
	}
	dir := filepath.Join(a.ConfigDir(), "uploads")
	others, _ := os.ReadDir(dir) // the directory does not exist before the first upload
	for _, other := range others {
		if info, err := other.Info(); err == nil && time.Since(info.ModTime()) > resumeWithin {
			_ = os.Remove(filepath.Join(dir, other.Name()))
		}
	}
	record = filepath.Join(dir, command)
	if text, err := os.ReadFile(record); err == nil {
		if earlier, err := chat.ParseClientID(string(text)); err == nil {
			return earlier, record
		}
	}
	if os.MkdirAll(dir, 0o700) != nil || os.WriteFile(record, []byte(id.String()), 0o600) != nil {
		return id, ""
	}
	return id, record
}

// fileID derives the id of a message's nth file. It keeps the time, version and variant of the UUID.
func fileID(message chat.ClientID, n int) chat.ClientID {
	sum := sha256.Sum256(append(message[:], byte(n)))
	copy(message[9:], sum[:])
	return message
}

func (s *fileSender) attachAll(ctx context.Context, m *client.Message) error {
	for i, path := range s.paths {
		a, err := s.upload(ctx, path, client.Upload{Conv: m.Conv, To: m.To, ID: fileID(m.ID, i)})
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		m.Attachments = append(m.Attachments, a)
	}
	return nil
}

func (s *fileSender) upload(ctx context.Context, path string, u client.Upload) (a chat.Attachment, err error) {
	f, err := os.Open(path)
	if err != nil {
		return a, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return a, err
	}
	u.Name, u.Data, u.Size = attachmentName(filepath.Base(path)), f, info.Size()
	u.Type, _, _ = strings.Cut(mime.TypeByExtension(filepath.Ext(path)), ";")
	mayHaveLocation, err := s.removeLocation(&u)
	if err != nil {
		return a, err
	}
	media, shrunk, err := s.prepareMedia(&u)
	if err != nil {
		return a, err
	}
	if mayHaveLocation && !shrunk { // a shrunk photo has no metadata
		return a, errors.New("the file may contain a GPS location that chatnode cannot remove: to send it anyway, use chatnode send --keep-location")
	}
	u.Progress = s.meter.of("sending", u.Name, u.Size)
	a, err = s.c.Upload(ctx, u)
	a.Blur, a.DurationMS = media.Blur, media.DurationMS
	if media.Width != 0 {
		a.Width, a.Height = media.Width, media.Height
	}
	return a, err
}

// attachmentName converts a file name to an attachment name by replacing the characters that attachment names do not
// allow.
func attachmentName(name string) string {
	return strings.Map(func(r rune) rune {
		if r == '\\' || invisible(r) {
			return '_'
		}
		return r
	}, name)
}

// removeLocation removes the GPS location from a photo or video, unless the user wants to keep it. It reports whether one may remain.
func (s *fileSender) removeLocation(u *client.Upload) (mayRemain bool, _ error) {
	if s.keepLocation {
		return false, nil
	}
	data, outcome, err := preview.WithoutLocation(u.Data, u.Size)
	if err != nil {
		return false, err
	}
	u.Data = data
	if outcome == preview.LocationRemoved {
		s.notes = append(s.notes, cli.OneLine(u.Name)+" was sent without its GPS location; use send --keep-location to keep it")
	}
	return outcome == preview.LocationMayRemain, nil
}

// prepareMedia takes the type of an image, video or audio file from its content, and returns its dimensions, duration and blur
// placeholder as far as they are known. It adds a thumbnail to an image that can be decoded, and shrinks the image if requested.
func (s *fileSender) prepareMedia(u *client.Upload) (media chat.Attachment, shrunk bool, err error) {
	found := sniff.At(u.Data)
	if found.Type == sniff.Opaque {
		return media, false, nil
	}
	u.Type = found.Type
	if !strings.HasPrefix(found.Type, "image/") {
		if t := sniff.TracksOf(u.Data); t.Duration >= time.Millisecond { // older web clients take dimensions without a duration for a photo
			media = chat.Attachment{Width: uint64(t.Width), Height: uint64(t.Height), DurationMS: uint64(t.Duration.Milliseconds())}
		}
		return media, false, nil
	}
	if u.Size > preview.SourceBytesMax {
		return media, false, nil
	}
	data := make([]byte, u.Size)
	if _, err := io.ReadFull(io.NewSectionReader(u.Data, 0, u.Size), data); err != nil {
		return media, false, err
	}
	if p, err := preview.Decode(data); err == nil {
		u.Preview, media = p.Preview(), chat.Attachment{Blur: p.Blur(), Width: uint64(p.Width), Height: uint64(p.Height)}
		if s.shrink {
			if small, width, height := p.Shrunk(); small != nil {
				data, media.Width, media.Height, shrunk = small, uint64(width), uint64(height), true
			}
		}
	}
	u.Data, u.Size = bytes.NewReader(data), int64(len(data))
	return media, shrunk, nil
}

// withFiles implements chatnode send --file.
func (s *sender) withFiles(ctx context.Context, args []string) error {
	s.m.Text = strings.Join(args, "")
	s.files.app, s.files.c, s.files.meter = s.app, s.c, new(meter)
	stop := s.app.ShowProgress(s.files.meter)
	ack, err := s.files.send(ctx, s.mention.fill(ctx, s.m))
	stop()
	if err != nil {
		return s.explain(err)
	}
	for _, note := range s.files.notes {
		fmt.Fprintf(s.app.Stderr, "chatnode: %s\n", note)
	}
	return s.app.Printf("%v\n", ack.Seq)
}

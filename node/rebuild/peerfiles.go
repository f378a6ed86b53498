package rebuild

import (
	"bufio"
	"context"
	"errors"
	"io"
	"io/fs"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/files"
)

// peerFiles is a [Source] that looks for attachments on the other nodes before it asks the backup, which may be nil.
type peerFiles struct {
	Source
	b *builder
}

// OpenFile implements [Source].
func (s peerFiles) OpenFile(ctx context.Context, c files.Copy) (io.ReadCloser, error) {
	for _, node := range s.b.nodes {
		if f, err := openRemoteFile(ctx, node, c); chat.CodeOf(err) != chat.NotFound {
			return f, err
		}
	}
	if s.Source == nil {
		return nil, fs.ErrNotExist
	}
	return s.Source.OpenFile(ctx, c)
}

func (s *session) sendFile(c files.Copy, to io.Writer) error {
	f, err := files.Salvage(s.o.Disk, s.o.filesRoot(), c)
	if errors.Is(err, fs.ErrNotExist) {
		return chat.Plain(op, chat.NotFound, "the node has no intact copy of the attachment", nil)
	}
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.CopyN(to, f, c.Size)
	return err
}

// remoteFile is an attachment that another node is sending.
type remoteFile struct {
	*bufio.Reader
	pipe *io.PipeReader
	done chan struct{}
}

func openRemoteFile(ctx context.Context, node caller, c files.Copy) (io.ReadCloser, error) {
	r, w := io.Pipe()
	f := &remoteFile{bufio.NewReader(r), r, make(chan struct{})}
	go func() {
		defer close(f.done)
		_, err := node.call(ctx, &Request{File: &c}, w)
		w.CloseWithError(err)
	}()
	if _, err := f.Peek(1); err != nil && !errors.Is(err, io.EOF) {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// Close implements [io.Closer].
func (f *remoteFile) Close() error {
	err := f.pipe.Close()
	<-f.done
	return err
}

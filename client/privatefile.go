package client

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"hash"
	"io"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/sniff"
	"github.com/chatnode/chatnode/sealed"
)

// storedName is the placeholder name that the server sees for every encrypted file.
const storedName = "file"

// uploadPrivate implements [Client.Upload] for a private conversation. It encrypts the file and its preview as
// separate uploads, each with its own key.
func (c *Client) uploadPrivate(ctx context.Context, u Upload) (chat.Attachment, error) {
	const op = "upload"
	a := chat.Attachment{File: NewID().String(), Name: u.Name, Type: u.Type}
	if err := c.checkUpload(&u, &a); err != nil {
		return chat.Attachment{}, err
	}
	if len(u.Preview) > chat.PreviewBytesMax {
		return chat.Attachment{}, fault(op, chat.TooLarge, "the preview image is too large (limit: 128 KiB)", nil)
	}
	r, err := c.room(ctx, op, u.Conv)
	if err != nil {
		return chat.Attachment{}, err
	}
	r.mu.Lock()
	device := r.device
	r.mu.Unlock()
	if device == nil {
		return chat.Attachment{}, lockedError(op)
	}
	key := sealed.NewFileKey()
	if !u.ID.IsZero() { // resuming an upload requires the same key, so derive the key instead of generating a random one
		sum, err := hashOf(ctx, u.Data, u.Size)
		if err != nil {
			return chat.Attachment{}, err
		}
		key = device.FileKey(u.ID, sum)
	}
	var f chat.SealedFile
	if f.File, err = c.uploadBlob(ctx, u, key); err == nil && len(u.Preview) > 0 {
		f.Preview, err = c.uploadBlob(ctx, Upload{Conv: u.Conv, Data: bytes.NewReader(u.Preview), Size: int64(len(u.Preview))}, sealed.NewFileKey())
	}
	if err != nil {
		return chat.Attachment{}, err
	}
	// The server cannot inspect an encrypted file, so describe it as the server would.
	found := sniff.At(io.NewSectionReader(u.Data, 0, u.Size))
	if found.Type != sniff.Opaque {
		a.Type, a.Width, a.Height = sniff.ResolveType(found.Type, a.Type), uint64(found.Width), uint64(found.Height)
	}
	return sealed.Attach(a, f), nil
}

func (c *Client) uploadBlob(ctx context.Context, u Upload, key [32]byte) (chat.Blob, error) {
	stored := Upload{Conv: u.Conv, ID: u.ID, Name: storedName, Data: sealed.SealFile(key, u.Data, u.Size), Size: sealed.StoredSize(u.Size)}
	if u.Progress != nil {
		stored.Progress = func(sent int64) { u.Progress(min(sent, u.Size)) }
	}
	a, err := c.upload(ctx, stored)
	if err != nil {
		return chat.Blob{}, err
	}
	b := chat.Blob{Key: key, Size: uint64(u.Size)}
	b.ID, _ = chat.ParseClientID(a.File) // cannot fail: upload generated the ID and verified the checksum
	_, _ = hex.Decode(b.SHA256[:], []byte(a.SHA256))
	return b, nil
}

// downloadBlob implements [Client.Download] for an encrypted file. The checksum covers the whole ciphertext, so
// the part in d.Have is downloaded again.
func (c *Client) downloadBlob(ctx context.Context, d Download, b chat.Blob) error {
	const op = "download"
	size, had := int64(b.Size), sha256.New()
	rest := &restWriter{to: d.To, skipped: sha256.New()}
	if d.Have != nil {
		var err error
		if rest.skip, err = io.Copy(had, d.Have); err != nil {
			return fault(op, chat.Invalid, "cannot read the partial download to resume it", err)
		}
	}
	opened := sealed.OpenFile(b.Key, size, rest)
	stored := Download{Conv: d.Conv, To: opened, Attachment: chat.Attachment{
		File: b.ID.String(), Size: uint64(sealed.StoredSize(size)), SHA256: hex.EncodeToString(b.SHA256[:]),
	}}
	if d.Progress != nil {
		stored.Progress = func(received int64) { d.Progress(min(received, size)) }
	}
	err := c.Download(ctx, stored)
	if errors.Is(err, sealed.ErrMalformed) || err == nil && (opened.Close() != nil || !bytes.Equal(had.Sum(nil), rest.skipped.Sum(nil))) {
		return fault(op, chat.Corrupt, "the downloaded file does not match the attachment's checksum: discard it and download it again", nil)
	}
	return err
}

// restWriter hashes and discards a prefix of `skip` bytes, and writes the remaining bytes to its destination.
type restWriter struct {
	to      io.Writer
	skip    int64
	skipped hash.Hash
}

func (w *restWriter) Write(p []byte) (int, error) {
	n := int(min(w.skip, int64(len(p))))
	w.skipped.Write(p[:n])
	w.skip -= int64(n)
	written, err := w.to.Write(p[n:])
	return n + written, err
}

package files

import (
	"encoding/hex"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// Key names the upload of a file or of its preview.
type Key struct {
	rows.FileKey
	Preview bool
}

// Walk lists the fields.
func (k *Key) Walk(c *flat.Codec) {
	k.FileKey.Walk(c)
	c.Flags(&k.Preview)
}

// Copy names bytes that a node may have.
type Copy struct {
	Key
	Size int64
	Sum  chat.Hash // of the file, also for its preview; zero means the upload, however far it is
}

// Walk lists the fields.
func (c *Copy) Walk(codec *flat.Codec) {
	c.Key.Walk(codec)
	flat.Uint(codec, &c.Size)
	codec.Fixed(c.Sum[:])
}

// CopyOf names the bytes of a file.
func CopyOf(f *rows.File) Copy { return Copy{Key{f.Key, false}, f.Size, f.Sum} }

// PreviewOf names the bytes of a file's preview.
func PreviewOf(f *rows.File) Copy { return Copy{Key{f.Key, true}, f.Preview, f.Sum} }

// Wanted lists the copies that each replica has to keep of a file.
func Wanted(f *rows.File) (list []Copy) {
	if f.Where == rows.OnNodes {
		list = append(list, CopyOf(f))
	}
	if f.Where != rows.Expired && f.Preview > 0 {
		list = append(list, PreviewOf(f))
	}
	return list
}

// Name is what the file name of a stored copy says. It has a part of the hash so that other bytes which were
// uploaded under the same id are never taken for it.
type Name struct {
	Key
	Sum [8]byte
}

// Name returns the name under which the copy is stored.
func (c Copy) Name() Name { return Name{c.Key, [8]byte(c.Sum[:])} }

const (
	previewSuffix = ".preview"
	partSuffix    = ".part"
	stateSuffix   = ".state"
	tempSuffix    = ".tmp"
)

func slotName(slot uint16) string { return fmt.Sprintf("%03x", slot) }

// path is relative to the directory.
func (k Key) path(hash string) string {
	name := hex.EncodeToString(k.Place[:]) + "-" + hex.EncodeToString(k.ID[:]) + hash
	if k.Preview {
		name += previewSuffix
	}
	return filepath.Join(slotName(k.Slot()), name)
}

// Path is relative to the directory.
func (n Name) Path() string { return n.path("-" + hex.EncodeToString(n.Sum[:])) }

// parseName reads the name of a stored copy, or without its suffix that of an upload.
func parseName(base string) (n Name, stored, ok bool) {
	base, n.Preview = strings.CutSuffix(base, previewSuffix)
	fields, into := strings.Split(base, "-"), [][]byte{n.Place[:], n.ID[:], n.Sum[:]}
	if len(fields) < 2 || len(fields) > len(into) {
		return n, false, false
	}
	for i, field := range fields {
		b, err := hex.DecodeString(field)
		if err != nil || len(b) != len(into[i]) {
			return n, false, false
		}
		copy(into[i], b)
	}
	return n, len(fields) == len(into), true
}

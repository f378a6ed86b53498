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

// Key identifies the upload of a file or of its preview.
type Key struct {
	rows.FileKey
	Preview bool
}

// Walk encodes or decodes the fields.
func (k *Key) Walk(c *flat.Codec) {
	k.FileKey.Walk(c)
	c.Flags(&k.Preview)
}

// Copy identifies the content of a file or preview that a node may store.
type Copy struct {
	Key
	Size int64
	Sum  chat.Hash // hash of the original file, even for a preview; zero selects the upload, finished or not
}

// Walk encodes or decodes the fields.
func (c *Copy) Walk(codec *flat.Codec) {
	c.Key.Walk(codec)
	flat.Uint(codec, &c.Size)
	codec.Fixed(c.Sum[:])
}

// CopyOf returns the Copy for a file's content.
func CopyOf(f *rows.File) Copy { return Copy{Key{f.Key, false}, f.Size, f.Sum} }

// PreviewOf returns the Copy for a file's preview.
func PreviewOf(f *rows.File) Copy { return Copy{Key{f.Key, true}, f.Preview, f.Sum} }

// Wanted lists which parts of an attachment (its content and its preview) each replica must store.
func Wanted(f *rows.File) (list []Copy) {
	if f.Where == rows.OnNodes {
		list = append(list, CopyOf(f))
	}
	if f.Where != rows.Expired && f.Preview > 0 {
		list = append(list, PreviewOf(f))
	}
	return list
}

// Name is the parsed file name of a stored copy. It includes a prefix of the hash, so that different content uploaded under the
// same ID is never mistaken for the copy.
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

// path returns the key's file name, relative to the attachment directory.
func (k Key) path(hash string) string {
	name := hex.EncodeToString(k.Place[:]) + "-" + hex.EncodeToString(k.ID[:]) + hash
	if k.Preview {
		name += previewSuffix
	}
	return filepath.Join(slotName(k.Slot()), name)
}

// Path returns the copy's file name, relative to the attachment directory.
func (n Name) Path() string { return n.path("-" + hex.EncodeToString(n.Sum[:])) }

// parseName parses the file name of a stored copy, or the file name of an upload without its suffix.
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

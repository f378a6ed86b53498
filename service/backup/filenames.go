package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/service/files"
)

const previewSuffix = ".preview"

// fileID is the compact form of the name of an attachment object: a hash, followed by 1 for a preview. IDs sort like their names.
type fileID [fileIDBytes]byte

const fileIDBytes = sha256.Size + 1

// idOf returns the object that stores an attachment or its preview. Each sender generates its own preview, so two identical files can have
// different previews and do not share a preview object.
func (s salt) idOf(c files.Copy) fileID {
	if !c.Preview {
		return s.idOfSum(c.Sum[:])
	}
	sum := sha256.Sum256(slices.Concat(c.Sum[:], c.Place[:], c.ID[:]))
	id := s.idOfSum(sum[:])
	id[sha256.Size] = 1
	return id
}

func (s salt) idOfSum(sum []byte) (id fileID) {
	copy(id[:], s.hide(sum))
	return id
}

func (s salt) nameOf(c files.Copy) string { return s.idOf(c).name() }

func (id fileID) name() string { return string(id.appendName(make([]byte, 0, 96))) }

func (id fileID) appendName(b []byte) []byte {
	b = append(b, filesDir...)
	b = append(hex.AppendEncode(b, id[:1]), '/')
	b = hex.AppendEncode(b, id[:sha256.Size])
	if id[sha256.Size] == 1 {
		b = append(b, previewSuffix...)
	}
	return b
}

// parseFileID is the inverse of [fileID.name]. It reports false for any other name, such as that of a draft.
func parseFileID(name string) (id fileID, ok bool) {
	const hashStart = len(filesDir + "00/")
	plain, isPreview := strings.CutSuffix(name, previewSuffix)
	if len(plain) != hashStart+2*sha256.Size {
		return id, false
	}
	if isPreview {
		id[sha256.Size] = 1
	}
	var text [96]byte
	_, err := hex.Decode(id[:], append(text[:0], plain[hashStart:]...))
	return id, err == nil && string(id.appendName(text[:0])) == name
}

// namesPartBytes returns the uncompressed size of the parts of a list of names. They are smaller than those of a snapshot, because a
// reader holds several in memory.
func (s *tempSpace) namesPartBytes() int { return 64 * s.batchFiles }

// writeNames stores the list of attachment objects that a backup references. With this list, pruning can tell which attachments are in use
// without reading the snapshots and without a secret key.
func (c *fileCopier) writeNames(ctx context.Context, dir string) ([]Part, error) {
	w := &partWriter{ctx: ctx, repo: c.Repository, dir: dir, series: namesSeries, partBytes: c.temp.namesPartBytes()}
	var line []byte
	err := c.referenced.each(func(id fileID, _ fileInfo) error {
		line = append(id.appendName(line[:0]), '\n')
		_, err := w.Write(line)
		return err
	})
	if err != nil {
		_ = w.wait() // the first error is enough
		return nil, err
	}
	return w.finish()
}

// names returns the list of [fileCopier.writeNames] for the header of an incremental backup, whose size is limited by [roundBytes].
func (c *fileCopier) names() (names []string, err error) {
	err = c.referenced.each(func(id fileID, _ fileInfo) error {
		names = append(names, id.name())
		return nil
	})
	return names, err
}

// eachName visits the names in a list that [fileCopier.writeNames] stored, without holding the list in memory. It stops at the first error
// from the function `visit`, and returns that error.
func (p *Repository) eachName(ctx context.Context, dir string, parts []Part, visit func(name string) error) error {
	var begun []byte // a name may continue in the next part
	return p.copyStream(ctx, stream{dir: dir, parts: parts}, writerFunc(func(text []byte) (int, error) {
		for line := range bytes.Lines(text) {
			begun = append(begun, line...)
			name, complete := bytes.CutSuffix(begun, []byte("\n"))
			if !complete {
				break
			}
			if err := visit(string(name)); err != nil {
				return 0, err
			}
			begun = begun[:0]
		}
		return len(text), nil
	}))
}

package backup

import (
	"context"
	"io"
	"io/fs"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/files"
)

// pointFiles knows which attachments the backups of a restore point have stored. That tells an attachment that the repository has lost from
// one that it never had. The lists are read only when an attachment is not found.
type pointFiles struct {
	mu     wake.Mutex // guards the fields below once the restore point is planned; held while lists are read
	lists  []stream   // that have not been read yet
	hashes []uint64   // of the objects' names; sorted once the lists have been read
	sorted bool
	unsure bool // a list is damaged, so any attachment may have been stored

	listed sync.Once
	none   bool // see [Point.hasNoFiles]
}

func (f *pointFiles) addList(dir string, parts []Part) {
	f.lists = append(f.lists, stream{dir: dir, parts: parts})
}

func (f *pointFiles) addNames(names []string) {
	for _, name := range names {
		f.hashes = append(f.hashes, xxhash.Sum64String(name))
	}
}

// find reports whether a backup has stored the object. If that is certain, it also returns a number that no other object has, and otherwise -1.
func (f *pointFiles) find(ctx context.Context, p *Repository, name string) (number int, stored bool, _ error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for ; len(f.lists) > 0; f.lists = f.lists[1:] {
		err := p.eachName(ctx, f.lists[0].dir, f.lists[0].parts, func(name string) error {
			f.addNames([]string{name})
			return nil
		})
		if err != nil && !isCorruption(err) {
			return -1, false, err
		}
		f.unsure = f.unsure || err != nil
	}
	if !f.sorted {
		slices.Sort(f.hashes)
		f.sorted = true
	}
	if at, found := slices.BinarySearch(f.hashes, xxhash.Sum64String(name)); found {
		return at, true, nil
	}
	return -1, f.unsure, nil
}

// OpenFile opens an attachment or its preview. It returns [fs.ErrNotExist] if the backups never contained the file, and an error with the
// code `corrupt` if the file is damaged.
func (pt *Point) OpenFile(ctx context.Context, c files.Copy) (io.ReadCloser, error) {
	if pt.hasNoFiles(ctx) {
		return nil, fs.ErrNotExist
	}
	for _, s := range pt.salts {
		o, err := pt.repo.objects.stat(ctx, s.nameOf(c))
		if err != nil {
			return nil, err
		}
		if o != nil {
			r, err := pt.repo.openFile(ctx, *o, s)
			return r, asCorrupt(err)
		}
	}
	for _, s := range pt.salts {
		if _, stored, err := pt.files.find(ctx, pt.repo, s.nameOf(c)); err != nil {
			return nil, err
		} else if stored {
			return nil, asCorrupt(damagef(s.nameOf(c), "is missing"))
		}
	}
	return nil, fs.ErrNotExist
}

// asCorrupt gives an error about damage the code `corrupt`.
func asCorrupt(err error) error {
	if !isCorruption(err) || chat.CodeOf(err) == chat.Corrupt {
		return err
	}
	return chat.Plain(opRead, chat.Corrupt, err.Error(), err)
}

// hasNoFiles reports whether the backups were taken without attachments, which saves a request for each.
func (pt *Point) hasNoFiles(ctx context.Context) bool {
	pt.files.listed.Do(func() {
		if pt.Files.Bytes == 0 {
			hasFiles, err := pt.repo.hasObjects(ctx, filesDir)
			pt.files.none = err == nil && !hasFiles
		}
	})
	return pt.files.none
}

package disk

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

const serviceUser = 65534

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestRootCreatesFilesForTheDirectorysOwner lets root write into directories of several kinds, and checks who owns the entry "new".
func TestRootCreatesFilesForTheDirectorysOwner(t *testing.T) {
	if !actsForOthers() {
		t.Skip("only root can give files away")
	}
	create := func(dir string) error { return WriteFile(OS, filepath.Join(dir, "new"), nil, 0o600) }
	rootsFile := func(link func(from, to string) error) func(string) error {
		return func(dir string) error {
			secret := filepath.Join(t.TempDir(), "secret")
			must(t, os.WriteFile(secret, nil, 0o600))
			must(t, link(secret, filepath.Join(dir, "new")))
			replaced, err := os.Create(filepath.Join(dir, "replaced"))
			must(t, err)
			defer replaced.Close()
			InheritOwner(filepath.Join(dir, "new"), replaced.Fd())
			return create(dir)
		}
	}
	whileLocked := func(dir string) error {
		file := filepath.Join(dir, "LOCK")
		must(t, os.WriteFile(file, nil, 0o600))
		must(t, os.Chown(file, serviceUser, serviceUser))
		lock, err := OS.Lock(file)
		if err != nil {
			return err
		}
		defer lock.Close()
		return create(dir)
	}
	for _, tt := range []struct {
		name     string
		dirOwner int
		dirMode  fs.FileMode
		write    func(dir string) error
		want     int
	}{
		{"a file", serviceUser, 0o700, create, serviceUser},
		{"nested directories", serviceUser, 0o700, func(dir string) error { return OS.MkdirAll(filepath.Join(dir, "new/a/b"), 0o700) }, serviceUser},
		{"a command's output", serviceUser, 0o700, func(dir string) error { return WriteFile(Personal, filepath.Join(dir, "new"), nil, 0o600) }, 0},
		{"root's file under its only name", serviceUser, 0o700, rootsFile(os.Rename), 0},
		{"root's own directory", 0, 0o700, create, 0},
		{"a volume that root owns and the service works in", 0, 0o770, whileLocked, serviceUser},
		{"a shared directory", serviceUser, 0o777 | fs.ModeSticky, create, 0},
		{"a shared directory with another user's lock", 0, 0o777 | fs.ModeSticky, whileLocked, 0},
		{"a symbolic link to root's file", serviceUser, 0o700, rootsFile(os.Symlink), 0},
		{"a hard link to root's file", serviceUser, 0o700, rootsFile(os.Link), 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			must(t, os.Chown(dir, tt.dirOwner, tt.dirOwner))
			must(t, os.Chmod(dir, tt.dirMode))
			must(t, tt.write(dir))
			err := filepath.WalkDir(filepath.Join(dir, "new"), func(path string, _ fs.DirEntry, _ error) error {
				info, err := os.Stat(path)
				if err != nil {
					return err
				}
				if got, _ := Owner(info); got != tt.want {
					t.Errorf("%s belongs to user %d, want %d", path, got, tt.want)
				}
				return nil
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
}

package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard/store"
)

// permissionAdvice explains a "permission denied" that is due to the owner of a file. It returns "" for all other errors.
func permissionAdvice(err error) string {
	denied, ok := errors.AsType[*fs.PathError](err)
	if !ok || !errors.Is(denied, fs.ErrPermission) {
		return ""
	}
	path, info := nearestVisible(denied.Path)
	if info == nil {
		return ""
	}
	owner, ok := disk.Owner(info)
	if !ok || owner == os.Geteuid() {
		return ""
	}
	self := userName(os.Geteuid())
	advice := fmt.Sprintf("%s belongs to user %s, but this process runs as %s", path, userName(owner), self)
	if dir := ownDataDirAbove(path); dir != "" {
		advice += fmt.Sprintf(": as root, run chown -R %s %s", ShellQuote(self), ShellQuote(dir))
	}
	return advice
}

// nearestVisible returns the file at path, or else the directory that hides it or in which it could not be created.
func nearestVisible(path string) (string, fs.FileInfo) {
	for {
		info, err := os.Stat(path)
		if err == nil || path == filepath.Dir(path) {
			return path, info
		}
		path = filepath.Dir(path)
	}
}

// ownDataDirAbove returns the data directory that contains path, if it belongs to this process's user. In someone else's directory, the
// mistake is more likely the user than the owner, and chown would break their node.
func ownDataDirAbove(path string) string {
	for dir := filepath.Dir(path); dir != path; path, dir = dir, filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, store.IdentityFile)); err != nil {
			continue
		}
		info, err := os.Stat(dir)
		if err != nil {
			return ""
		}
		if owner, _ := disk.Owner(info); owner == os.Geteuid() {
			return dir
		}
	}
	return ""
}

func userName(id int) string {
	if u, err := user.LookupId(strconv.Itoa(id)); err == nil {
		return u.Username
	}
	return strconv.Itoa(id)
}

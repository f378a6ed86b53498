package disk

import (
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// actsForOthers reports whether this process is root, and can keep using a file that it has given away. Root in a container may lack
// the capabilities for that.
var actsForOthers = sync.OnceValue(func() bool {
	const needed = 1<<unix.CAP_CHOWN | 1<<unix.CAP_DAC_OVERRIDE | 1<<unix.CAP_FOWNER
	var sets [2]unix.CapUserData
	if os.Geteuid() != 0 || unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0]) != nil {
		return false
	}
	return sets[0].Effective&needed == needed
})

type (
	inode struct{ device, number uint64 }
	owner struct{ user, group uint32 }
)

func inodeOf(s *unix.Stat_t) inode {
	return inode{uint64(s.Dev), s.Ino} //nolint:unconvert // Dev has 32 bits on some architectures
}

// tenants maps the inode of a directory to the owner of its lock file, while this process holds that lock. It has entries only for
// directories that root owns and another user works in, such as the mount point of a Kubernetes volume.
var tenants sync.Map

// InheritOwner gives a file that root has just created to the user whose directory it is in. Otherwise, one command that an operator runs
// as root would lock a service out of its own data. [OS] calls it; so must code that creates files in another way. The descriptor must come
// from creating name with O_EXCL, so that no other file can be given away.
//
// It does nothing for other users. It also ignores failures, because some file systems have no owners, and the file is usable as it is.
func InheritOwner(name string, created uintptr) {
	inherit(name, func(entry *unix.Stat_t) bool {
		var file unix.Stat_t
		return unix.Fstat(int(created), &file) == nil && inodeOf(&file) == inodeOf(entry)
	})
}

// inheritDirOwner is [InheritOwner] for a directory, whose creation yields no descriptor. A directory cannot be a hard link.
func inheritDirOwner(name string) {
	inherit(name, func(entry *unix.Stat_t) bool { return entry.Mode&unix.S_IFMT == unix.S_IFDIR })
}

func inherit(name string, isNew func(entry *unix.Stat_t) bool) {
	if !actsForOthers() {
		return
	}
	withEntry(name, func(dir, entry *unix.Stat_t, fd int) {
		heir := owner{dir.Uid, dir.Gid}
		if tenant, ok := tenants.Load(inodeOf(dir)); ok {
			heir = tenant.(owner)
		}
		if heir.user != 0 && entry.Uid == 0 && isNew(entry) {
			_ = unix.Fchownat(fd, "", int(heir.user), int(heir.group), unix.AT_EMPTY_PATH)
		}
	})
}

// noteTenant makes the owner of a lock file the heir of its directory, if root owns that. The result undoes this.
func noteTenant(lock string) (forget func()) {
	forget = func() {}
	if !actsForOthers() {
		return forget
	}
	withEntry(lock, func(dir, entry *unix.Stat_t, _ int) {
		if dir.Uid == 0 && entry.Uid != 0 {
			key := inodeOf(dir)
			tenants.Store(key, owner{entry.Uid, entry.Gid})
			forget = func() { tenants.Delete(key) }
		}
	})
	return forget
}

// withEntry calls use with the status of a directory entry and of its directory, unless that is shared like /tmp. It works with
// descriptors and follows no link at name, because the directory's owner could otherwise substitute another file.
func withEntry(name string, use func(dir, entry *unix.Stat_t, fd int)) {
	name = filepath.Clean(name)
	dirFD, err := unix.Open(filepath.Dir(name), unix.O_PATH|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return
	}
	defer unix.Close(dirFD) //nolint:errcheck // nothing was written
	fd, err := unix.Openat(dirFD, filepath.Base(name), unix.O_PATH|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return
	}
	defer unix.Close(fd) //nolint:errcheck // nothing was written
	var dir, entry unix.Stat_t
	if unix.Fstat(dirFD, &dir) != nil || unix.Fstat(fd, &entry) != nil {
		return
	}
	if dir.Mode&unix.S_ISVTX == 0 {
		use(&dir, &entry, fd)
	}
}

// Owner returns the ID of the user who owns a file, if the operating system has such IDs.
func Owner(info fs.FileInfo) (user int, ok bool) {
	s, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0, false
	}
	return int(s.Uid), true
}

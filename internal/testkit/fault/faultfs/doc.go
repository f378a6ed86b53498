// Package faultfs mounts a directory through FUSE and injects errors into individual file operations. The process under
// test runs unmodified, with its data on the mount.
//
//	F1  Without rules, the mount behaves like the underlying directory. It supports reads, writes, read-only mmap,
//	    locks, renames, and syncing files and directories.
//	F2  A rule applies to one kind of operation on files whose base name matches a pattern. It skips a given number
//	    of matches, and then applies to a given number of matches.
//	F3  A torn write stores its first bytes in the file and returns an error.
//
// The process that creates the mount also serves it, so it must outlive the process under test.
package faultfs

// Package disk gives a node a real, file-backed ext4 file system and simulates power failures on it.
//
//	D1  After Cut, no write reaches the disk. After Restore, data that was not synced before Cut is gone. The
//	    kernel's file system code is unmodified, so the result matches a real power failure.
//	D2  The journal does not commit automatically (commit=600, no lazy initialization), so a missing fsync is
//	    detected.
//	D3  Restore mounts a copy of the image. Another mount of the same image could bring back the old superblock, and a
//	    negative control would pass for the wrong reason.
package disk

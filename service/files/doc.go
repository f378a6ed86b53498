// Package files stores attachments (uploaded files) in a directory on a node's disk. It does not deal with permissions, other
// nodes or the Raft log; its subpackages do.
//
// An upload consists of a part file and a state file. When a message references the upload, the part file is renamed and becomes
// a stored copy:
//
//	SLOT/PLACE-FILE[.preview].part    the bytes received so far
//	SLOT/PLACE-FILE[.preview].state   the uploader, the total length, and the last checkpoint ([Checkpoint])
//	SLOT/PLACE-FILE-HASH[.preview]    a stored copy
//
// PLACE is the conversation's key prefix, FILE is the file ID, and HASH is a prefix of the file's SHA-256.
//
// Invariants:
//
//	F1  The bytes before a checkpoint are on disk before the checkpoint is written.
//	F2  A finished upload, including its name and state, is on disk before it is acknowledged, and is never modified.
//	F3  An upload has only one writer at a time. A new writer replaces the previous one.
//	F4  A stored copy gets its final name only if its size and hash match the attachment's row.
//	F5  An upload occupies at most twice the bytes that were received for it, whatever length it declares.
//	F6  A stored copy or finished upload is reported only once it is durable, even if a killed process has left it.
package files

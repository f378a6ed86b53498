// Package files owns the directory in which a node keeps uploaded files. It knows nothing of users' rights, of other
// nodes or of the log.
//
// An upload is a part with a state beside it. When a message names it, it gets its final name:
//
//	SLOT/PLACE-FILE[.preview].part    the bytes so far
//	SLOT/PLACE-FILE[.preview].state   who uploads, how much, and the last [Mark]
//	SLOT/PLACE-FILE-HASH[.preview]    a stored copy; HASH begins the SHA-256 of the file
//
// Invariants:
//
//	F1  The bytes before a mark are on disk before the mark is written.
//	F2  A finished upload is on disk, name and state included, before anybody is told, and is never written again.
//	F3  An upload has one writer, the newest.
//	F4  A stored copy gets its name only with the size and hash of its row.
package files

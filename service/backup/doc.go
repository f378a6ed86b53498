// Package backup owns the format of backups and the places that they lie in: directories, tar files and buckets. It
// takes full backups and increments from a running cluster, checks and prunes them, and gives the cluster's state at a
// moment again. The bytes are in docs/format.md.
//
// Invariants:
//
//	B1  A full backup is there when its manifest is, which is written last. What was cut short has none. An
//	    increment is one object, written after all that it names.
//	B2  Nothing is written over another backup, and a run that fails removes what it has made, but for uploaded
//	    files: the next run needs them.
//	B3  What a manifest names was checked on its way in, down to each row, and is checked on its way out.
//	B4  An uploaded file lies once in a place, under a name made of its hash. Only [Repository.Prune] removes one.
//	B5  A group's log is replayed without a gap, or not at all.
//	B6  A place is encrypted or plain for good. Making and pruning backups needs no secret key.
//	B7  There is no lock that a crash could leave behind.
//	B8  Every slot is in the copy of some group, however slots move while a backup is taken.
package backup

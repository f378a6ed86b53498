// Package backup implements full, incremental and continuous backups of a running cluster, and point-in-time recovery. It also
// verifies and prunes backups. A [Repository] (the backup destination) is a directory, a tar file or an S3 bucket. The format is
// specified in docs/internals/formats.md.
//
// Invariants:
//
//	B1  A full backup exists once its manifest does. Only its copy is written later, so an interrupted backup has none.
//	    An incremental backup is a single object, written after everything that it references.
//	B2  A backup never overwrites another backup. A failed run removes what it created, except for attachments and
//	    tables, which the next run reuses.
//	B3  Everything that a manifest references was validated when written, row by row or by its hash, and is verified again when read.
//	B4  Each attachment and table is stored once per repository, under a name derived from its hash. Only
//	    [Repository.Prune] removes them, and never one that a kept or running backup needs.
//	B5  A Raft group's log is replayed without gaps or not at all.
//	B6  A repository is permanently either encrypted or unencrypted. Taking and pruning backups needs no secret key.
//	B7  A crash cannot leave a stale lock behind.
//	B8  Every slot is in the snapshot of at least one Raft group, even if slots move during the backup.
//	B9  A backup references only tables that a node listed after the backup began, so it has no text that was deleted earlier.
package backup

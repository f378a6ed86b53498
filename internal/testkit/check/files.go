package check

import (
	"time"

	"github.com/chatnode/chatnode/chat"
)

// The rules for files.
const (
	FileLost  Rule = "file_lost"  // an acknowledged file cannot be read, or is not on a majority of disks after the faults end
	FileLeak  Rule = "file_leak"  // a user downloaded a file without having access to its message
	FileStays Rule = "file_stays" // a deleted file is still on a disk
)

// Right says whether a user may read a file.
type Right string

// The possible values of a [Right].
const (
	MayRead   Right = "may read"
	NoLonger  Right = "may no longer read" // the user was removed, or the message was deleted
	NeverRead Right = "was never allowed to read"
)

// File records what happened to one uploaded file during a test run.
type File struct {
	Conv      string     `json:"conv"`
	ID        string     `json:"id"`
	Seq       uint64     `json:"seq"`     // sequence number of the file's message; 0 if the message was not acknowledged
	Erasing   bool       `json:"erasing"` // deletion of the message was requested
	Erased    bool       `json:"erased"`  // the deletion was acknowledged
	Downloads []Download `json:"downloads"`

	// The nodes that have the file on disk at the end of the test run.
	Whole []string `json:"whole"`
	Trace []string `json:"trace"` // nodes that have all or part of the file
}

// Download is one attempt to read a file.
type Download struct {
	User  string        `json:"user"`
	Right Right         `json:"right"` // according to the operations that were acknowledged before the download began
	Code  chat.Code     `json:"code"`
	Bytes int64         `json:"bytes"`
	Took  time.Duration `json:"took"`
}

// Settled reports whether the expected number of nodes have this file on disk, given the number of replicas.
func (f *File) Settled(replicas int) bool { return !f.lost(replicas) && !f.stays() }

func (f *File) lost(replicas int) bool { return f.Seq != 0 && !f.Erasing && len(f.Whole) <= replicas/2 }

func (f *File) stays() bool { return f.Erased && len(f.Trace) > 0 }

// Files checks the uploaded files of a test run and adds any violations to the report.
func Files(r *Report, files []*File, replicas int) {
	for _, f := range files {
		r.Files++
		if f.lost(replicas) {
			r.add(FileLost, f.Conv, "file %s of seq %d is complete only on the nodes %q", f.ID, f.Seq, f.Whole)
		}
		if f.stays() {
			r.add(FileStays, f.Conv, "file %s of the deleted seq %d is still on the nodes %q", f.ID, f.Seq, f.Trace)
		}
		for _, d := range f.Downloads {
			r.Downloads++
			switch {
			case d.Right == MayRead && (d.Code == chat.NotFound || d.Code == chat.Expired || d.Code == chat.Corrupt):
				r.add(FileLost, f.Conv, "%s got %s for file %s of seq %d", d.User, d.Code, f.ID, f.Seq)
			case d.Bytes > 0 && (d.Right == NeverRead || d.Right == NoLonger):
				r.add(FileLeak, f.Conv, "%s, who %s it, got %d bytes of file %s of seq %d", d.User, d.Right, d.Bytes, f.ID, f.Seq)
			}
		}
	}
}

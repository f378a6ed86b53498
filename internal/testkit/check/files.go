package check

import (
	"time"

	"github.com/chatnode/chatnode/chat"
)

// The rules for files.
const (
	FileLost  Rule = "file_lost"  // an acknowledged file cannot be read, or is not on a majority of disks after the heal
	FileLeak  Rule = "file_leak"  // its bytes went to a user who may not read its message
	FileStays Rule = "file_stays" // a deleted one is still on a disk
)

// replicaAnswersAfter is how long a node waits for a leader before it serves a file based on its local replica, which may not
// reflect a recent removal or deletion.
const replicaAnswersAfter = 2 * time.Second

// Right says whether a user may read a file.
type Right string

// The rights.
const (
	MayRead   Right = "may read"
	NoLonger  Right = "may no longer read" // removed, or the message was erased
	NeverRead Right = "was never allowed to read"
)

// File is what happened to one file.
type File struct {
	Conv      string     `json:"conv"`
	ID        string     `json:"id"`
	Seq       uint64     `json:"seq"`     // of its message, 0 unless that was acknowledged
	Erasing   bool       `json:"erasing"` // an erasure was asked for
	Erased    bool       `json:"erased"`  // and acknowledged
	Downloads []Download `json:"downloads"`

	// The nodes whose disks have it at the end.
	Whole []string `json:"whole"`
	Trace []string `json:"trace"` // whole or in part
}

// Download is one attempt to read a file.
type Download struct {
	User  string        `json:"user"`
	Right Right         `json:"right"` // by all that was acknowledged before it began
	Code  chat.Code     `json:"code"`
	Bytes int64         `json:"bytes"`
	Took  time.Duration `json:"took"`
}

// Settled reports whether the disks are as they should be for this file, given the number of replicas.
func (f *File) Settled(replicas int) bool { return !f.lost(replicas) && !f.stays() }

func (f *File) lost(replicas int) bool { return f.Seq != 0 && !f.Erasing && len(f.Whole) <= replicas/2 }

func (f *File) stays() bool { return f.Erased && len(f.Trace) > 0 }

// Files checks the files of a run and adds any violations to the report.
func Files(r *Report, files []*File, replicas int) {
	for _, f := range files {
		r.Files++
		if f.lost(replicas) {
			r.add(FileLost, f.Conv, "file %s of seq %d is whole on %q only", f.ID, f.Seq, f.Whole)
		}
		if f.stays() {
			r.add(FileStays, f.Conv, "file %s of the erased seq %d is on %q", f.ID, f.Seq, f.Trace)
		}
		for _, d := range f.Downloads {
			r.Downloads++
			switch {
			case d.Right == MayRead && (d.Code == chat.NotFound || d.Code == chat.Expired || d.Code == chat.Corrupt):
				r.add(FileLost, f.Conv, "%s got %s for file %s of seq %d", d.User, d.Code, f.ID, f.Seq)
			case d.Bytes > 0 && (d.Right == NeverRead || d.Right == NoLonger && d.Took < replicaAnswersAfter):
				r.add(FileLeak, f.Conv, "%s, who %s it, got %d bytes of file %s of seq %d", d.User, d.Right, d.Bytes, f.ID, f.Seq)
			}
		}
	}
}

package rebuild

import (
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
)

// This file has the messages between nodes, which remote.go sends as JSON. Releases exchange them with each other, so a field of these types,
// or of any type that they contain, can be renamed only with a tag that keeps its JSON name. TestReleasedEncodings checks that.

// Request is a call to a node. Apart from Session, exactly one field is set.
type Request struct {
	Session string // identifies one run of the command; a later [OpenRequest] ends it

	// These change the node's session, in the phases check, begin and commit.
	Open   *OpenRequest  `json:",omitempty"`
	Begin  *Plan         `json:",omitempty"`
	Commit *datadir.Plan `json:",omitempty"`

	// These are for chatnode init --cancel, and need no session.
	Inspect bool           `json:",omitempty"`
	Cancel  *CancelRequest `json:",omitempty"`

	// These concern the new Raft groups.
	Run      *RunRequest      `json:",omitempty"`
	Read     *ReadRequest     `json:",omitempty"`
	Reads    []ReadRequest    `json:",omitempty"`
	Members  *MembersRequest  `json:",omitempty"`
	Snapshot *SnapshotRequest `json:"Send,omitempty"`
	Bucket   *BucketRequest   `json:",omitempty"`

	// These concern the data of the old cluster.
	Examine *shard.GroupID `json:",omitempty"`
	Fork    *ForkRequest   `json:",omitempty"`
	Roots   *RootsRequest  `json:",omitempty"`
	Log     *LogRequest    `json:",omitempty"`
	File    *files.Copy    `json:",omitempty"`
}

// readsOldDir reports whether the request is for the node's abandoned data directory. Attachments are not in there.
func (r *Request) readsOldDir() bool {
	comparesReplicas := r.Fork != nil || r.Roots != nil
	return comparesReplicas || r.Examine != nil || r.Log != nil
}

// Reply is the response to a [Request]. Snapshots and attachments are streamed before it.
type Reply struct {
	Failure *Failure        `json:",omitempty"`
	Open    *OpenReply      `json:"Opened,omitempty"`
	Result  Result          `json:",omitzero"`  // for a RunRequest
	Rows    []Row           `json:",omitempty"` // for a ReadRequest
	Pages   [][]Row         `json:",omitempty"` // for Reads, in order
	Roots   []verify.Root   `json:",omitempty"`
	Members []chat.UserID   `json:",omitempty"`
	Examine *OldReplicaInfo `json:"Examined,omitempty"`
	Fork    chat.ConvID     `json:",omitempty"`
	Entries []Entry         `json:",omitempty"` // for a LogRequest

	Standing *Standing `json:",omitempty"` // for Inspect
}

// OpenRequest starts a session, and ends any other. It writes nothing.
type OpenRequest struct {
	Spec   Spec           `json:"Order"`
	Self   int            // the node's position in [Spec.Peers]
	Extent *backup.Extent // nil for the first node, which chooses it
}

// OpenReply describes a node, and the data that it can read.
type OpenReply struct {
	Machine Machine
	Plan    *Plan       // that the node has saved, if any
	OldDir  *OldDirInfo `json:"Remains"` // nil unless this is a recovery, and the node has data of the old cluster

	Abandoned *datadir.Abandoned `json:",omitempty"` // nil if the node has set no data aside
	Abandons  string             `json:",omitempty"` // the cluster that its setting cluster.abandon names

	// These fields describe the backup.
	From       *Origin
	Points     string // identifies the restore point, and the latest state if its deletions are repeated
	Extent     *backup.Extent
	Later      map[shard.GroupID]shard.SlotSet
	Increments int
	Notes      []string
	Losses     []Loss   `json:",omitempty"` // see [KnownLosses]; only from the first node
	Nested     []string `json:",omitempty"` // see [backup.Repository.NestedWarnings]; only from the first node
}

// RunRequest asks a builder for the result of a Raft group's last step. It lists all steps since the group was empty, so that the builder can
// start over if it was interrupted in one that cannot be repeated.
type RunRequest struct {
	Group shard.GroupID
	Steps []stepJSON
}

// ReadRequest asks for the first rows of a key range.
type ReadRequest struct {
	Group        shard.GroupID
	Old          bool // never set; part of the released encoding
	Lower, Upper []byte
	Reverse      bool
	Limit        int
}

// MembersRequest asks which of the users are in a conversation of the given Raft groups.
type MembersRequest struct {
	Users  []chat.UserID
	Groups []shard.GroupID
}

// SnapshotRequest asks for the snapshot of a Raft group that has been built.
type SnapshotRequest struct {
	Group shard.GroupID
	Have  []byte // the encoded inventory of the tables that the receiver already has
}

// ForkRequest asks whether a node's old replica has different entries than that of another node.
type ForkRequest struct {
	Group shard.GroupID
	With  int
}

// RootsRequest asks for the Merkle roots of conversations in an old replica; see [verify.Roots].
type RootsRequest struct {
	Group  shard.GroupID
	Wanted []verify.Root
}

// LogRequest asks for the first entries of an old replica's log that follow an index.
type LogRequest struct {
	Group       shard.GroupID
	After, Last uint64
}

var errUnknownRequest error = chat.Plain(op, chat.UnsupportedVer, "the request is unknown: run the same version of chatnode on all nodes", nil)

// Failure is an error for another process. Only operators see it, so it includes the cause.
type Failure struct {
	Code chat.Code `json:"code"`
	Text string    `json:"text"`
}

// FailureOf converts an error.
func FailureOf(err error) *Failure {
	code := chat.CodeOf(err)
	return &Failure{code, strings.ReplaceAll(humanize.Of(err), " ("+string(code)+")", "")}
}

// Err is the inverse of [FailureOf].
func (f *Failure) Err() error { return chat.Plain(op, f.Code, f.Text, nil) }

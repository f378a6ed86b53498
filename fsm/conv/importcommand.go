package conv

import (
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire/imports"
)

// Import appends a batch of entries from another chat system, with their original senders and times. It has no effect unless Source
// and After match the conversation's progress. Unless it is rejected, its result contains an [ImportState].
type Import struct {
	Conv    chat.ConvID
	Source  string   // identifies the complete history
	After   chat.Seq // the last imported entry; 0 creates the conversation
	Entries []ImportEntry
	Last    bool // completes the import

	// These fields require feature level 5. See [imports.Batch].
	Extend bool
	AsOfMS int64
}

// ImportOp selects the command that an [ImportEntry] stands for.
type ImportOp uint8

// The operations of an [ImportEntry]. The values are stored in the Raft log.
const (
	ImportCreate   ImportOp = 1 // Kind, Changes, and the title in Text
	ImportMembers  ImportOp = 2 // Changes
	ImportSettings ImportOp = 3 // Public, AdminsOnly, MembersMax, Archived, Permissions, Set, Title, and the topic in Text
	ImportMessage  ImportOp = 4
	ImportReact    ImportOp = 5 // Target and Text
	ImportErase    ImportOp = 6 // Target
	ImportPin      ImportOp = 7 // Target

	// These operations require feature level 5.
	ImportEdit    ImportOp = 8  // Target, Text, ContentType and Mentions
	ImportUnreact ImportOp = 9  // Target and Text
	ImportUnpin   ImportOp = 10 // Target
)

// ImportSet selects the settings that an [ImportEntry] changes even if their values are empty or false.
type ImportSet uint8

// The bits of an [ImportSet]. They are stored in the Raft log.
const (
	ImportSetTitle ImportSet = 1 << iota
	ImportSetTopic
	ImportSetPublic
	ImportSetAdminsOnly
	ImportSetArchived

	importSetAll = 1<<iota - 1
)

// ImportEntry becomes exactly one entry, so that an importer can compute sequence numbers in advance.
type ImportEntry struct {
	Op          ImportOp
	TimeMS      int64
	Sender      chat.UserID
	Target      chat.Seq
	Text        string
	ContentType string
	ThreadOnly  bool
	Mentions    []chat.UserID
	Attachments []chat.Attachment
	Kind        chat.Kind
	Changes     []chat.Change
	Public      bool
	AdminsOnly  bool

	// These fields require feature level 5.
	MembersMax uint32
	Archived   bool
	Set        ImportSet
	Title      string
	Ref        uint64

	Permissions chat.Permissions // without Post; requires feature level 7
}

func (e ImportEntry) needsLevel5() bool {
	return e.Op > ImportPin || e.MembersMax != 0 || e.Archived || e.Set != 0 || e.Title != "" || e.Ref != 0
}

// ImportState is the progress of an import after an [Import] command.
type ImportState imports.State

// Tag implements [fsm.Command].
func (c Import) Tag() fsm.Tag {
	if c.Extend || c.AsOfMS != 0 || slices.ContainsFunc(c.Entries, ImportEntry.needsLevel5) {
		return fsm.TagImport.At(fsm.Level5)
	}
	return fsm.TagImport
}

// AppendBody implements [fsm.Command].
func (c Import) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Import) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.Source)
	fsm.Uint(f, 3, &c.After, math.MaxUint64)
	fsm.List(f, 4, &c.Entries, imports.EntriesMax, (*ImportEntry).walk)
	fsm.Bool(f, 5, &c.Last)
	fsm.Bool(f, 6, &c.Extend)
	fsm.Uint(f, 7, &c.AsOfMS, math.MaxInt64)
}

func (e *ImportEntry) walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &e.Op, uint64(ImportUnpin))
	fsm.Uint(f, 2, &e.TimeMS, math.MaxInt64)
	fsm.Text(f, 3, &e.Sender)
	fsm.Uint(f, 4, &e.Target, math.MaxUint64)
	fsm.Text(f, 5, &e.Text)
	fsm.Text(f, 6, &e.ContentType)
	fsm.Bool(f, 7, &e.ThreadOnly)
	fsm.Texts(f, 8, &e.Mentions, 2*chat.MentionsMax)
	fsm.List(f, 9, &e.Attachments, 2*chat.AttachmentsMax, func(a *chat.Attachment, f *fsm.Codec) { (*attachment)(a).Walk(f) })
	fsm.Uint(f, 10, &e.Kind, math.MaxUint8)
	fsm.List(f, 11, &e.Changes, changesPerCommandMax, changeFields)
	fsm.Bool(f, 12, &e.Public)
	fsm.Bool(f, 13, &e.AdminsOnly)
	fsm.Uint(f, 14, &e.MembersMax, math.MaxUint32)
	fsm.Bool(f, 15, &e.Archived)
	fsm.Uint(f, 16, &e.Set, importSetAll)
	fsm.Text(f, 17, &e.Title)
	fsm.Uint(f, 18, &e.Ref, imports.RefMax)
	for i, field := range chat.PermissionFields[1:] { // AdminsOnly stands for the first; the numbers up to 27 are reserved
		fsm.Text(f, 19+i, field.In(&e.Permissions))
	}
}

// PermissionsLevel returns the feature level that the command's permissions require, which its tag does not account for.
func (c *Import) PermissionsLevel() (level fsm.Level) {
	for i := range c.Entries {
		if need := c.Entries[i].Permissions.Newest().Level; need != 0 {
			level = max(level, fsm.Level7, fsm.Level(need))
		}
	}
	return level
}

// Walk implements [fsm.Walker].
func (s *ImportState) Walk(f *fsm.Codec) {
	fsm.Bool(f, 1, &s.Applied)
	fsm.Text(f, 2, &s.Source)
	fsm.Uint(f, 3, &s.Head, math.MaxUint64)
	fsm.Bool(f, 4, &s.Done)
}

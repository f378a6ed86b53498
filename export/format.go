// Package export writes and verifies tamper-evident exports in JSON Lines format.
//
// A [Cluster] runs on the server, and exports a whole conversation or all data of one user. A [Member] exports the
// plaintext of a private (end-to-end encrypted) conversation on a member's device. [Verify] checks any export
// offline. The file format is described in docs/operations/data-retention-and-export.md.
//
// Invariants:
//
//   - X1: Every entry is verified against its conversation's Merkle root, either by recomputing the root from all
//     entries or by checking a proof.
//   - X2: The last line holds the SHA-256 of all earlier lines, and is itself compared byte by byte. A truncated
//     or modified file is rejected.
//   - X3: An export never contains the text or salt of any version of a deleted or expired message, or any part
//     of a deleted conversation. The copy in a report is a message of its own.
//   - X4: Each line has exactly one valid encoding, so different JSON parsers cannot read it differently.
//   - X5: Writing and verifying keep only one page or line in memory, plus the root of each conversation. For a
//     private conversation they also keep the key logs (the signed records of devices and keys).
//   - X6: All plaintext from a private conversation is derived from bytes that the sender's device signed for
//     that conversation.
package export

import (
	"encoding/hex"
	"encoding/json"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

const (
	op           = "export"
	version      = 1
	clearVersion = 2 // format of a member's plaintext export
)

// Values of a line's "type" field.
const (
	typeHeader       = "export"
	typeRow          = "row"
	typeConversation = "conversation"
	typeEntry        = "entry"
	typeKey          = "key"
	typeRun          = "run"
	typeProof        = "proof"
	typeEnd          = "end"
)

// Header is the first line of an export. Exactly one of Conv and User is set.
type Header struct {
	Type    string      `json:"type"`           // always "export"
	Format  int         `json:"format"`         // format version: 1 for a server export, 2 for a member's export
	Cluster string      `json:"cluster"`        // ID of the cluster that the data came from
	Time    time.Time   `json:"time"`           // when the export was created
	Conv    chat.ConvID `json:"conv,omitempty"` // the exported conversation
	User    chat.UserID `json:"user,omitempty"` // the exported user
	By      chat.UserID `json:"by,omitempty"`   // the member who claims to have created the export; not verified
}

// Tree identifies the Merkle tree of the first Size entries of a conversation.
type Tree struct {
	Conv chat.ConvID `json:"conv"` // the conversation's ID
	Size chat.Seq    `json:"size"` // number of entries in the tree
	Root string      `json:"root"` // the Merkle root, in hexadecimal
}

// Summary describes the contents of an export.
type Summary struct {
	Header
	Trees   []Tree `json:"conversations"` // the Merkle tree of each conversation in the file
	Entries uint64 `json:"entries"`       // number of exported entries
	Erased  uint64 `json:"erased"`        // number of entries whose text was deleted
	SHA256  string `json:"sha256"`        // checksum of all lines except the last, in hexadecimal

	// Incomplete means that an earlier release wrote a user's export during an upgrade. Reports may be missing, and so may
	// messages in conversations that the user was never a member of.
	Incomplete bool `json:"incomplete,omitempty"`

	// OtherAccounts lists the user IDs that an SSO link connects to the exported user, and whose data needs its own export.
	OtherAccounts []chat.UserID `json:"other_accounts,omitempty"`

	// Signed is the number of encrypted entries whose plaintext and signature were verified. It applies only to a
	// member's export.
	Signed     uint64 `json:"signed,omitempty"`
	Unreadable uint64 `json:"unreadable,omitempty"` // number of encrypted entries that the member could not decrypt
}

func (s *Summary) count(e *chat.Entry) {
	s.Entries++
	if e.Erased() {
		s.Erased++
	}
}

// line encodes v as one line of JSON.
func line(v any) []byte {
	b, _ := json.Marshal(v) // cannot fail for the types of this package
	return append(b, '\n')
}

func treeLine(t Tree) []byte {
	return line(struct {
		Type string `json:"type"`
		Tree
	}{typeConversation, t})
}

func endLine(s *Summary) []byte {
	return line(struct {
		Type    string `json:"type"`
		Entries uint64 `json:"entries"`
		SHA256  string `json:"sha256"`
	}{typeEnd, s.Entries, s.SHA256})
}

// appendEntryLine appends the line for an entry, encoded as in the HTTP API. proof is nil if the file has all of
// the conversation's entries.
func appendEntryLine(dst []byte, e *chat.Entry, proof []chat.Hash) []byte {
	dst = wire.AppendString(append(dst, `{"type":"`+typeEntry+`","conv":`...), string(e.Conv))
	dst = wire.AppendEntry(append(dst, `,"entry":`...), e)
	before := `,"proof":["`
	for i := range proof {
		dst, before = hex.AppendEncode(append(dst, before...), proof[i][:]), `","`
	}
	if len(proof) > 0 {
		dst = append(dst, `"]`...)
	}
	return append(dst, "}\n"...)
}

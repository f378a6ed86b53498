package export

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/merkle"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// clearFile validates and encodes a member's plaintext export of a private conversation. Each method checks one
// line and returns its canonical encoding. The writer and the verifier both use it, so they apply the same
// rules.
type clearFile struct {
	*Summary
	users map[chat.UserID]*sealed.UserLog
	keys  *sealed.Conv

	tree    Tree // the tree of the current conversation or key log
	root    chat.Hash
	leaves  merkle.Range // the leaves of the current tree, up to the last entry processed
	running bool         // a block of consecutive entries has started, and its proof has not been processed yet
}

func newClearFile(s *Summary) *clearFile {
	return &clearFile{Summary: s, users: make(map[chat.UserID]*sealed.UserLog), keys: sealed.NewConv(s.Conv)}
}

func (f *clearFile) log(user chat.UserID) *sealed.UserLog {
	if f.users[user] == nil {
		f.users[user] = sealed.NewUserLog(user)
	}
	return f.users[user]
}

// conversation starts a new section of the file. The users' key logs (the signed records of their devices and keys)
// come first, and the exported conversation comes last.
func (f *clearFile) conversation(t Tree) (_ []byte, err error) {
	ofUser := chat.KeyLogUser(t.Conv) != "" && t.Conv > f.tree.Conv && f.keys.Seen() == 0
	if f.running || f.tree.Conv == f.Conv || t.Conv != f.Conv && !ofUser {
		return nil, fmt.Errorf("unexpected conversation %.100q at this position in the file", t.Conv)
	}
	if f.root, err = parseHash(t.Root); err != nil || t.Size == 0 {
		return nil, errChanged
	}
	t.Root = hex.EncodeToString(f.root[:])
	f.tree, f.leaves, f.Trees = t, merkle.Range{}, append(f.Trees, t)
	return treeLine(t), nil
}

// key processes an entry that created a key or changed the members. These entries need no Merkle proof, because
// the message signatures cover them.
func (f *clearFile) key(e *chat.Entry) ([]byte, error) {
	if f.running || f.tree.Conv == f.Conv || e.Seq <= f.keys.Seen() {
		return nil, fmt.Errorf("unexpected encryption key or membership entry (sequence number %d) at this position in the file", e.Seq)
	}
	if missing, ok := errors.AsType[*sealed.MissingError](f.keys.Add(e, "", f.log)); ok {
		return nil, fmt.Errorf("entry %d refers to devices of user %s whose public keys are missing from the file", e.Seq, missing.User)
	}
	return append(wire.AppendEntry([]byte(`{"type":"`+typeKey+`","entry":`), e), "}\n"...), nil
}

// run starts a block of consecutive entries. The parameter `peaks` holds the roots of the perfect subtrees of the
// Merkle tree before the block's first entry.
func (f *clearFile) run(from chat.Seq, peaks []chat.Hash) ([]byte, error) {
	leaves, ok := merkle.Restore(uint64(from-1), peaks)
	if !ok || f.running || uint64(from) <= f.leaves.Size() || from > f.tree.Size {
		return nil, fmt.Errorf("the block of consecutive entries that starts at sequence number %d is misplaced or malformed", from)
	}
	f.leaves, f.running = leaves, true
	return line(hashLine{Type: typeRun, From: from, Proof: hexOf(peaks)}), nil
}

// proof ends a block of consecutive entries. It verifies that the conversation's Merkle tree extends the tree as it
// was at the end of the block.
func (f *clearFile) proof(path []chat.Hash) ([]byte, error) {
	if !f.running || merkle.VerifyConsistency(f.leaves.Size(), uint64(f.tree.Size), f.leaves.Root(), f.root, path) != nil {
		return nil, errors.New("the preceding entries do not match the conversation's Merkle root: an entry, the proof or the root was modified")
	}
	f.running = false
	return line(hashLine{Type: typeProof, Proof: hexOf(path)}), nil
}

type hashLine struct {
	Type  string   `json:"type"`
	From  chat.Seq `json:"from,omitempty"`
	Proof []string `json:"proof,omitempty"`
}

func hexOf(hashes []chat.Hash) (texts []string) {
	for i := range hashes {
		texts = append(texts, hex.EncodeToString(hashes[i][:]))
	}
	return texts
}

// clearText is the plaintext that the sender signed.
type clearText struct {
	Text        string            `json:"text"`
	ContentType string            `json:"content_type,omitempty"`
	Mentions    []chat.UserID     `json:"mentions,omitempty"`
	Everyone    chat.Everyone     `json:"everyone,omitempty"`
	Attachments []chat.Attachment `json:"attachments,omitempty"`
}

// isSealed reports whether an entry, as stored on the server, has encrypted text.
func isSealed(e *chat.Entry) bool {
	said := e.Type == chat.Message || e.Type == chat.React || e.Type == chat.Redact || e.Type == chat.Edit && e.Target != 1
	return said && !e.Erased() && e.Body.Text != ""
}

// entry processes the next entry of a block of consecutive entries. e is the entry as stored on the server, and
// `disclosed` is its decrypted payload, if available.
func (f *clearFile) entry(e *chat.Entry, disclosed string) ([]byte, error) {
	if !f.running || uint64(e.Seq) != f.leaves.Size()+1 {
		return nil, fmt.Errorf("entry %d of %s is out of sequence: the previous entry is %d", e.Seq, f.tree.Conv, f.leaves.Size())
	}
	f.leaves.Append(chat.LeafHash(e))
	plain := appendEntryLine(nil, e, nil)
	if user := chat.KeyLogUser(e.Conv); user != "" {
		_ = f.log(user).Add(e, nil) // skip invalid statements, as all clients do
		return plain, nil
	}
	f.count(e)
	if !isSealed(e) {
		return plain, nil
	}
	open := bytes.TrimSuffix(plain, []byte("}\n"))
	if disclosed == "" {
		f.Unreadable++
		return append(open, `,"unreadable":true}`+"\n"...), nil
	}
	t, err := f.keys.OpenDisclosed(e, disclosed, f.log)
	if err != nil {
		return nil, fmt.Errorf("the text of entry %d does not have a valid signature by its sender %.100q", e.Seq, e.Sender)
	}
	f.Signed++
	more := line(struct {
		Clear     clearText `json:"clear"`
		Disclosed string    `json:"disclosed"`
	}{clearText{t.Text, t.ContentType, t.Mentions, t.Everyone, t.Files}, disclosed})
	return append(append(open, ','), more[1:]...), nil
}

var errChanged = errors.New("this line of the export file is malformed or was modified")

// verify checks one line of an export file. It is not used for the file's first line (the header) or last line.
func (f *clearFile) verify(b []byte, l *anyLine) error {
	var more struct {
		From      chat.Seq `json:"from"`
		Disclosed string   `json:"disclosed"`
	}
	hashes, err := parseHashes(l.Proof)
	if err != nil || json.Unmarshal(b, &more) != nil {
		return errChanged
	}
	var again []byte
	switch l.Type {
	case typeConversation:
		again, err = f.conversation(l.Tree)
	case typeRun:
		again, err = f.run(more.From, hashes)
	case typeProof:
		again, err = f.proof(hashes)
	case typeKey, typeEntry:
		again, err = f.verifyEntry(l, more.Disclosed)
	default:
		return fmt.Errorf("unexpected line of type %.40q at this position in the file", l.Type)
	}
	if err == nil && !bytes.Equal(b, again) {
		return errChanged
	}
	return err
}

func (f *clearFile) verifyEntry(l *anyLine, disclosed string) ([]byte, error) {
	conv := f.Conv
	if l.Type == typeEntry && f.running {
		conv = f.tree.Conv
	}
	e, _, err := parseEntry(conv, l)
	switch {
	case err != nil:
		return nil, errChanged
	case l.Type == typeKey:
		return f.key(&e)
	}
	return f.entry(&e, disclosed)
}

// whole returns an error unless the lines processed so far form a complete export.
func (f *clearFile) whole() error {
	if f.running || f.tree.Conv != f.Conv {
		return errors.New("the file is incomplete: the conversation, or the proof of its last entries, is missing")
	}
	return nil
}

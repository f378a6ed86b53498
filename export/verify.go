package export

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/merkle"
	"github.com/chatnode/chatnode/wire"
)

// lineBytesMax is large enough for the longest message with every character escaped.
const lineBytesMax = 4 << 20

// anyLine holds the type of a line, and the fields of every line type that is verified against a Merkle tree.
type anyLine struct {
	Type string `json:"type"`
	Tree
	Entry json.RawMessage `json:"entry"`
	Proof []string        `json:"proof"`
}

// verifier holds the state for verifying one file.
type verifier struct {
	Summary
	sum    hash.Hash
	root   chat.Hash    // root of the current conversation's tree
	leaves merkle.Range // the leaves read so far, when a whole conversation is exported
	last   chat.Seq     // the last entry read in the current conversation
	ended  bool
	again  []byte // buffer for re-encoding a line

	clear *clearFile // nil unless the file is a member's plaintext export
}

// Verify reads an export from r, checks its checksum, Merkle proofs and signatures, and returns a summary. It
// needs no connection to a cluster.
//
// If the file is malformed, truncated or modified, the error has the code [chat.Corrupt] and reports the line
// number. If the format is newer than this package supports, the code is [chat.UnsupportedVer].
//
// Verify proves that the file is internally consistent. To prove that it matches a real conversation, compare
// the roots in [Summary.Trees] with roots from a source that you trust.
func Verify(r io.Reader) (Summary, error) {
	v := verifier{sum: sha256.New()}
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, lineBytesMax)
	lines.Split(wholeLines)
	n := 1
	for ; lines.Scan(); n++ {
		if err := v.line(lines.Bytes()); err != nil {
			return Summary{}, refusal(n, err)
		}
		v.sum.Write(lines.Bytes()) // a hash never fails
	}
	switch err := lines.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return Summary{}, refusal(n, errors.New("the line exceeds the maximum length of an export line (4 MiB)"))
	case errors.Is(err, errCut), err == nil && !v.ended:
		return Summary{}, refusal(n, errCut)
	case err != nil:
		return Summary{}, err
	}
	return v.Summary, nil
}

var errCut = errors.New("the file is truncated: its end line is missing or incomplete")

func refusal(line int, err error) error {
	if _, typed := errors.AsType[*chat.Error](err); typed {
		return err
	}
	return chat.Plain(op, chat.Corrupt, fmt.Sprintf("line %d: %v", line, err), nil)
}

// wholeLines is a bufio.SplitFunc that keeps the line feed, and rejects a last line without one.
func wholeLines(data []byte, atEOF bool) (advance int, token []byte, err error) {
	if i := bytes.IndexByte(data, '\n'); i >= 0 {
		return i + 1, data[:i+1], nil
	}
	if atEOF && len(data) > 0 {
		return 0, nil, errCut
	}
	return 0, nil, nil
}

func (v *verifier) line(b []byte) error {
	if v.Type == "" {
		return v.header(b)
	}
	var l anyLine
	switch {
	case v.ended:
		return errors.New("unexpected data after the end line of the export")
	case json.Unmarshal(b, &l) != nil:
		return errors.New("the line is not a valid JSON record of an export")
	case v.clear != nil && l.Type != typeEnd:
		return v.clear.verify(b, &l)
	case l.Type == typeRow && v.User != "" && len(v.Trees) == 0:
		v.Incomplete = v.Incomplete || bytes.Equal(b, line(incompleteRow))
		if other := otherAccountIn(b); other != "" {
			v.OtherAccounts = append(v.OtherAccounts, other)
		}
		return checkRow(b)
	case l.Type == typeConversation:
		return v.tree(b, l.Tree)
	case l.Type == typeEntry && len(v.Trees) > 0:
		return v.entry(b, &l)
	case l.Type == typeEnd:
		return v.end(b)
	}
	return fmt.Errorf("unexpected line of type %.40q at this position in the file", l.Type)
}

func (v *verifier) header(b []byte) error {
	for _, mark := range []string{"\ufeff", "\xff\xfe", "\xfe\xff"} {
		if bytes.HasPrefix(b, []byte(mark)) {
			return errors.New("the file starts with a byte-order mark, probably added by an editor or a shell: verify the original file")
		}
	}
	switch err := json.Unmarshal(b, &v.Header); {
	case err != nil || v.Type != typeHeader:
		return errors.New("the file is not a chatnode export")
	case bytes.HasSuffix(b, []byte("\r\n")):
		return errors.New("the line endings were converted to CRLF: verify the original file")
	case v.Format > clearVersion:
		return chat.Plain(op, chat.UnsupportedVer, fmt.Sprintf("unsupported export format %d: verify the file with a newer version of chatnode", v.Format), nil)
	case v.Format == clearVersion && chat.IsPrivate(v.Conv) && chat.ValidConvID(v.Conv) && v.User == "" && bytes.Equal(b, line(v.Header)):
		v.clear = newClearFile(&v.Summary)
	case v.Format != version || v.By != "" || (v.Conv == "") == (v.User == "") || !bytes.Equal(b, line(v.Header)):
		return errors.New("the header line of the export file is malformed or was modified")
	}
	return nil
}

func checkRow(b []byte) error {
	r := row{Value: new(json.RawMessage)}
	if json.Unmarshal(b, &r) != nil || !bytes.Equal(b, line(r)) {
		return errors.New("the user data record is malformed or was modified")
	}
	return nil
}

func (v *verifier) tree(b []byte, t Tree) (err error) {
	n := len(v.Trees)
	if v.root, err = parseHash(t.Root); err != nil || t.Size == 0 || !chat.ValidConvID(t.Conv) || !bytes.Equal(b, treeLine(t)) {
		return errors.New("the conversation record is malformed or was modified")
	}
	if v.Conv != "" && t.Conv != v.Conv || n > 0 && t.Conv <= v.Trees[n-1].Conv {
		return fmt.Errorf("unexpected conversation %s at this position in the file", t.Conv)
	}
	v.Trees, v.last = append(v.Trees, t), 0
	return nil
}

func (v *verifier) entry(b []byte, l *anyLine) error {
	t := v.Trees[len(v.Trees)-1]
	e, proof, err := parseEntry(t.Conv, l)
	if err == nil {
		v.again = appendEntryLine(v.again[:0], &e, proof)
	}
	switch {
	case err != nil || !bytes.Equal(b, v.again), e.Replaced() != nil: // the root would not cover the text of a replaced entry
		return errors.New("the entry record is malformed or was modified")
	case e.Seq <= v.last || e.Seq > t.Size || v.Conv != "" && e.Seq != v.last+1:
		return fmt.Errorf("entry %d of %s is out of sequence: the previous entry is %d", e.Seq, t.Conv, v.last)
	case v.Conv != "":
		v.leaves.Append(chat.LeafHash(&e))
	case e.Sender != v.User:
		return fmt.Errorf("entry %d of %s was not sent by the exported user", e.Seq, t.Conv)
	case merkle.VerifyInclusion(chat.LeafHash(&e), uint64(e.Seq-1), uint64(t.Size), proof, v.root) != nil:
		return fmt.Errorf("entry %d of %s does not match the conversation's Merkle root: the entry, its proof or the root was modified", e.Seq, t.Conv)
	}
	v.last = e.Seq
	v.count(&e)
	return nil
}

func parseEntry(conv chat.ConvID, l *anyLine) (e chat.Entry, proof []chat.Hash, err error) {
	var frame wire.Reply
	if err := frame.Body(wire.Entries, string(wire.CloseEntries(append(wire.OpenEntries(nil, conv, 1), l.Entry...)))); err != nil {
		return e, nil, err
	}
	if len(frame.Entries) != 1 {
		return e, nil, errors.New("this line of the export file must contain exactly one conversation entry")
	}
	proof, err = parseHashes(l.Proof)
	return frame.Entries[0], proof, err
}

func parseHashes(texts []string) (hashes []chat.Hash, err error) {
	hashes = make([]chat.Hash, len(texts))
	for i := 0; i < len(hashes) && err == nil; i++ {
		hashes[i], err = parseHash(texts[i])
	}
	return hashes, err
}

func parseHash(text string) (h chat.Hash, err error) {
	if len(text) != hex.EncodedLen(len(h)) {
		return h, hex.ErrLength
	}
	_, err = hex.Decode(h[:], []byte(text))
	return h, err
}

func (v *verifier) end(b []byte) error {
	v.ended, v.SHA256 = true, hex.EncodeToString(v.sum.Sum(nil))
	switch {
	case v.clear != nil:
		if err := v.clear.whole(); err != nil {
			return err
		}
	case v.Conv == "":
	case len(v.Trees) == 0 || v.last != v.Trees[0].Size:
		return fmt.Errorf("the entries after entry %d are missing from the file", v.last)
	case v.leaves.Root() != v.root:
		return errors.New("the preceding entries do not match the conversation's Merkle root: an entry or the root was modified")
	}
	if !bytes.Equal(b, endLine(&v.Summary)) {
		return errors.New("checksum mismatch: the file was modified")
	}
	return nil
}

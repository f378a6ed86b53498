package verify

import (
	"encoding/hex"
	"maps"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
)

// sentFile is an uploaded file as described by the message that it is attached to.
type sentFile struct {
	chat.Attachment
	seq chat.Seq
	by  chat.UserID
}

// followFiles records the uploaded files of a message whose body has not been erased.
func (v *verifier) followFiles(e *rows.Stored) {
	for _, a := range rows.Uploads(rows.StructureOf(&e.View).Attachments) {
		v.files = append(v.files, sentFile{a, e.Seq, chat.UserID(e.Sender)})
		v.want[string(v.prefix.Numbered(rows.KindFiles, e.Seq))] = nil
	}
}

// checkFiles verifies that each uploaded file that the replayed messages refer to has a matching metadata row.
func (v *verifier) checkFiles() error {
	for _, a := range v.files {
		f, ok, err := rows.ReadFile(v.r, v.group, rows.FileOf(v.row.ID, &a.Attachment))
		if err != nil {
			return err
		}
		_, erased, err := v.r.Get(f.Key.Erased(v.group))
		if err != nil {
			return err
		}
		if !ok || erased || f.Conv != v.row.ID || f.Seq != a.seq || f.By != a.by || f.Type != a.Type ||
			f.Size != int64(a.Size) || f.Preview != int64(a.Preview) || hex.EncodeToString(f.Sum[:]) != a.SHA256 {
			return v.broken("the metadata row of a file does not match the message that it is attached to", "seq", a.seq, "file", a.File)
		}
	}
	return nil
}

// countFiles verifies that the group has no file rows other than those that messages refer to, and that the usage
// counters match the rows.
func countFiles(r fsm.Reader, group uint32, named int) error {
	stored, want, got := 0, map[string]rows.Usage{}, map[string]rows.Usage{}
	err := rows.ScanFiles(r, group, rows.FileKey{}, func(f rows.File) bool {
		stored++
		for _, key := range f.UsageKeys(group) {
			u := want[string(key)]
			u.Add(f.Usage(), +1)
			if u.Files > 0 {
				want[string(key)] = u
			}
		}
		return true
	})
	for _, letter := range [...]byte{rows.UsageOfUser, rows.UsageOfConv} {
		if err == nil {
			err = rows.ScanUsage(r, group, letter, func(of string, u rows.Usage) { got[string(rows.UsageKey(group, letter, of))] = u })
		}
	}
	if err == nil && (stored != named || !maps.Equal(got, want)) {
		return invariant.Broken("the file rows or storage usage counters do not match the attachments of the messages", "rows", stored, "named", named)
	}
	return err
}

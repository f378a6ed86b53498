package reads

import (
	"bytes"
	"encoding/json"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
	"github.com/chatnode/chatnode/wire/imports"
)

// Limits of one page of an import's log. A page must fit into one message between nodes.
const (
	importLogEntriesMax = 8192
	importLogBytesMax   = chat.PageBytesMax
)

const opImportLog = "import log"

// ImportLogQuery asks for an [imports.Log] without its bans. The response is already JSON, because an importer reads millions of records on each run.
type ImportLogQuery struct {
	Conv  chat.ConvID
	After chat.Seq
	NowMS int64 // determines which messages have expired
}

func (q *ImportLogQuery) walk(c *flat.Codec) {
	flat.Uint(c, &q.After)
	flat.Uint(c, &q.NowMS)
}

// Request encodes the query.
func (q ImportLogQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryImportLog, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode returns a copy of the response.
func (ImportLogQuery) Decode(b []byte) (json.RawMessage, error) { return bytes.Clone(b), nil }

// importLog builds one page.
type importLog struct {
	imports.Log
	Records struct{} `json:"records,omitzero"` // hides the field of Log

	in    reading
	out   []byte // each record is followed by a comma
	limit int    // of the length of out
}

func answerImportLog(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q ImportLogQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := open(opImportLog, r, group, conv, App, false)
	var row rows.Import
	if err == nil {
		row, err = rows.ReadImport(r, &in.prefix)
	}
	if chat.CodeOf(err) == chat.NotFound || err == nil && row.Head == 0 {
		err = chat.E(opImportLog, chat.NotFound, "this conversation was not created by an import, or has been deleted", nil)
	}
	if err != nil {
		return dst, err
	}
	l := importLog{in: in, out: append(dst, `{"records":[`...), limit: len(dst) + importLogBytesMax}
	l.Log = imports.Log{Source: row.Source, Head: row.Head, Done: !in.row.Importing, AsOfMS: row.AsOfMS, MembersMax: in.row.MembersMax}
	if in.row.RetentionMS > 0 {
		l.ExpiredMS = max(q.NowMS-in.row.RetentionMS, 0)
	}
	if in.row.Trimmed.Seq > 0 { // the retention period may have been shorter
		last, err := rows.ReadEntry(r, &in.prefix, in.row.Trimmed.Seq)
		if err != nil {
			return dst, err
		}
		l.ExpiredMS = max(l.ExpiredMS, last.TimeMS)
	}
	if q.After < in.head.Seq {
		err = l.scan(q.After+1, min(q.After+importLogEntriesMax, in.head.Seq))
	}
	if err != nil {
		return dst, err
	}
	fields, err := json.Marshal(&l)
	return append(append(bytes.TrimSuffix(l.out, []byte(",")), "],"...), fields[1:]...), err
}

// refs returns the reference of each entry in a range.
func (l *importLog) refs(first, last chat.Seq) ([]uint64, error) {
	all := make([]uint64, last+1-first)
	return all, rows.ScanImportRefs(l.in.r, &l.in.prefix, first, func(from chat.Seq, refs rows.ImportRefs) bool {
		if start := max(from, first); start <= last {
			copy(all[start-first:], refs[start-from:])
		}
		return from < last
	})
}

// scan appends the records of a range of entries until the page is full, and sets Next.
func (l *importLog) scan(first, last chat.Seq) error {
	refs, err := l.refs(first, last)
	at := first - 1
	for more := true; more && err == nil; {
		undo := 0 // the start of a record that may be a mere change of a link preview; finding out needs reads, which must wait for the scan
		err = rows.ScanEntries(l.in.r, &l.in.prefix, at+1, last, false, func(e *rows.Stored) (bool, error) {
			start := len(l.out)
			err := l.add(e, refs[e.Seq-first])
			if len(l.out) > l.limit && e.Seq > first {
				l.out = l.out[:start]
				return false, err
			}
			at = e.Seq
			if e.Type == chat.Edit && !e.Imported() && bytes.Contains(e.Title, []byte(`"preview":`)) {
				undo = start
			}
			return undo == 0, err
		})
		if err == nil && undo != 0 {
			var only bool
			if only, err = rows.OnlyPreview(l.in.r, &l.in.prefix, at); only {
				l.out = l.out[:undo]
			}
		}
		more = undo != 0 && at < last
	}
	if at < l.in.head.Seq {
		l.Next = at
	}
	return err
}

// add appends the records of one entry.
func (l *importLog) add(e *rows.Stored, ref uint64) error {
	switch {
	case e.Alters():
		rec, err := alteration(e.Text)
		if err != nil || rec.Type == "" {
			return err
		}
		return l.addRare(e, ref, rec)
	case e.Type == chat.Message:
		l.addContent(e, ref, imports.Message, e.Seq)
	case e.Type == chat.Edit:
		l.addContent(e, ref, imports.Edit, e.Target)
	case e.Type == chat.Redact:
		l.begin(e, ref, imports.Erase)
		l.end(nil)
	case e.Type == chat.React:
		if len(e.Title) > 0 {
			l.begin(e, ref, imports.Unreact)
			l.end(e.Title)
		}
		if len(e.Text) > 0 {
			l.begin(e, ref, imports.React)
			l.end(e.Text)
		}
	case e.Type == chat.Created:
		return l.addRare(e, ref, imports.Entry{Type: imports.Create, Kind: e.Kind.String(), Title: string(e.Title)})
	case e.Changes > 0:
		return l.addRare(e, ref, imports.Entry{Type: imports.Members})
	}
	return nil
}

// addContent appends the record of the message msg, or of one of its edits.
func (l *importLog) addContent(e *rows.Stored, ref uint64, typ imports.Type, msg chat.Seq) {
	l.begin(e, ref, typ)
	if e.ThreadOnly {
		l.out = append(l.out, `,"thread_only":true`...)
	}
	var text []byte
	if e.Erased() || msg <= l.in.row.Trimmed.Seq || e.TimeMS <= l.ExpiredMS {
		l.out = append(l.out, `,"erased":true`...)
	} else if e.Imported() {
		text = e.Text
		if bytes.Contains(e.Title, []byte(`"attachments":`)) {
			files := rows.StructureOf(&e.View).Attachments
			for i := range files {
				files[i] = chat.Attachment{Name: files[i].Name, File: files[i].File}
			}
			l.out = wire.AppendAttachments(l.out, files)
		}
	}
	l.end(text)
}

// begin starts a record of a frequent type, which is encoded without reflection.
func (l *importLog) begin(e *rows.Stored, ref uint64, typ imports.Type) {
	b := append(append(l.out, `{"type":"`...), typ...)
	b = strconv.AppendUint(append(b, `","seq":`...), uint64(e.Seq), 10)
	b = strconv.AppendInt(append(b, `,"time":`...), e.TimeMS, 10)
	b = wire.AppendString(append(b, `,"sender":`...), string(e.Sender))
	if e.Target != 0 {
		b = strconv.AppendUint(append(b, `,"target":`...), uint64(e.Target), 10)
	}
	if ref != 0 {
		b = strconv.AppendUint(append(b, `,"ref":`...), ref, 10)
	}
	if !e.Imported() {
		b = append(b, `,"local":true`...)
	}
	l.out = b
}

func (l *importLog) end(text []byte) {
	if len(text) > 0 {
		l.out = wire.AppendString(append(l.out, `,"text":`...), string(text))
	}
	l.out = append(l.out, "},"...)
}

// addRare completes and appends a record about members, settings or pins.
func (l *importLog) addRare(e *rows.Stored, ref uint64, rec imports.Entry) error {
	rec.TimeMS, rec.Sender, rec.Ref = e.TimeMS, chat.UserID(e.Sender), ref
	for _, ch := range rows.ChangeList(&e.View) {
		rec.Members = append(rec.Members, imports.Member{User: ch.User, Role: ch.Role.String()})
	}
	b, err := json.Marshal(imports.Record{Entry: rec, Seq: e.Seq, Local: !e.Imported()})
	l.out = append(append(l.out, b...), ',')
	return err
}

// alteration converts the text of an entry that changes settings or pins. The result has no type if an import cannot express the change.
func alteration(text []byte) (rec imports.Entry, err error) {
	var change struct {
		chat.Permissions
		Title, Topic   *string
		Open, Archived *bool
		MembersMax     uint32 `json:"members_max"`
		Pin, Unpin     chat.Seq
	}
	switch err := json.Unmarshal(text, &change); {
	case err != nil:
		return rec, rows.Corrupt(opImportLog, "an entry that changes the conversation's settings is malformed")
	case change.Pin != 0:
		return imports.Entry{Type: imports.Pin, Target: change.Pin}, nil
	case change.Unpin != 0:
		return imports.Entry{Type: imports.Unpin, Target: change.Unpin}, nil
	}
	if change.Title != nil {
		rec.Title, rec.Set = *change.Title, append(rec.Set, imports.SetTitle)
	}
	if change.Topic != nil {
		rec.Topic, rec.Set = *change.Topic, append(rec.Set, imports.SetTopic)
	}
	if change.Open != nil {
		rec.Public, rec.Set = *change.Open, append(rec.Set, imports.SetPublic)
	}
	if change.Post != "" {
		rec.AdminsOnly, rec.Set = change.Post == chat.PermitAdmins, append(rec.Set, imports.SetAdminsOnly)
	}
	if change.Archived != nil {
		rec.Archived, rec.Set = *change.Archived, append(rec.Set, imports.SetArchived)
	}
	rec.Permissions = change.Permissions
	rec.Permissions.Post = ""
	if rec.MembersMax = change.MembersMax; rec.MembersMax != 0 || rec.Set != nil || !rec.Permissions.IsZero() {
		rec.Type = imports.Settings
	}
	return rec, nil
}

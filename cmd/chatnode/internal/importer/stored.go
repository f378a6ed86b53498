package importer

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync"

	"github.com/goccy/go-json"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire/imports"
)

// stored is what the server has of a conversation. The zero value is a conversation that does not exist.
type stored struct {
	imports.Log // without its records
	kind        chat.Kind
	messages    []*storedMessage // the imported ones, in order
	members     map[chat.UserID]fact[chat.Role]
	settings    map[imports.Setting]fact[string]
	lastMS      int64 // the time of the last entry
	newestMS    int64 // the original time of the newest imported message
	written     bool  // someone has sent or edited a message here
	ownLimit    bool  // someone has chosen the member limit here
	pins        map[chat.Seq]fact[bool]
}

// storedMessage is one entry of an imported message. A long message has several.
type storedMessage struct {
	seq       chat.Seq
	ref       uint64 // 0 if it was imported below feature level 5
	timeMS    int64
	sender    chat.UserID
	text      fact[uint64] // see textHash
	notes     string       // the lines about missing attachments that end its text
	files     []storedFile // including those in fileReply
	fileReply []*storedMessage
	reactions map[reactionKey]fact[bool]
	erased    bool // deleted or expired
	long      bool // its text has been long enough to continue in another entry
	matched   bool // it occurs in the export
}

// load reads the conversation's log. It counts the imported entries that follow `since` as the work of this run.
func (s *sender) load(ctx context.Context, since chat.Seq) error {
	st := stored{members: map[chat.UserID]fact[chat.Role]{}, settings: map[imports.Setting]fact[string]{}, pins: map[chat.Seq]fact[bool]{}}
	bySeq := map[chat.Seq]*storedMessage{}
	s.added = Added{}
	for after := chat.Seq(0); ; after = st.Next {
		var body []byte
		err := retry(ctx, func() (err error) {
			body, err = s.Client.Fetch(ctx, http.MethodGet, fmt.Sprintf("%s?after=%d", imports.BatchPath(s.id), after), nil)
			return err
		})
		if err != nil {
			return err
		}
		st.Log = imports.Log{Banned: st.Banned}
		err = s.logs.decode(body, &st.Log, func(r *imports.Record) {
			st.apply(r, bySeq)
			if !r.Local && r.Seq > since {
				s.added.count(&r.Entry)
			}
		})
		if err != nil {
			return s.Client.NotANode()
		}
		if st.Next == 0 {
			break
		}
	}
	for _, u := range st.Banned {
		record(st.members, u, chat.NoRole, true)
	}
	s.stored, s.source, s.kind = st, st.Source, st.kind
	return nil
}

// logDecoder decodes one page of a log at a time. Its records take several megabytes, which all conversations share.
type logDecoder struct {
	mu      sync.Mutex
	records []imports.Record
}

// decode passes the records to fn, and stores the other fields in log.
func (d *logDecoder) decode(page []byte, log *imports.Log, fn func(*imports.Record)) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	clear(d.records)
	log.Records = d.records[:0]
	err := json.Unmarshal(page, log)
	d.records, log.Records = log.Records, nil
	for i := range d.records {
		fn(&d.records[i])
	}
	return err
}

func (st *stored) apply(r *imports.Record, bySeq map[chat.Seq]*storedMessage) {
	st.lastMS = r.TimeMS
	st.written = st.written || r.Local && (r.Type == imports.Message || r.Type == imports.Edit)
	target := bySeq[r.Target] // nil for a message that was written here
	switch r.Type {
	case imports.Create:
		st.kind = named(r.Kind, chat.Direct, chat.Group, chat.Channel)
		record(st.settings, imports.SetTitle, r.Title, false)
		st.applyMembers(r)
	case imports.Members:
		st.applyMembers(r)
	case imports.Settings:
		st.ownLimit = st.ownLimit || r.Local && r.MembersMax != 0
		for _, name := range r.Set {
			record(st.settings, name, settingOf(&r.Entry, name), r.Local)
		}
		for name, p := range permissionFields(&r.Permissions) {
			if *p != "" {
				record(st.settings, name, string(*p), r.Local)
			}
		}
	case imports.Message:
		if !r.Local {
			bySeq[r.Seq] = st.addMessage(r, target)
		}
	case imports.Pin, imports.Unpin:
		record(st.pins, r.Target, r.Type == imports.Pin && !isErased(target), r.Local)
	case imports.Erase:
		delete(st.pins, r.Target)
		if target != nil {
			target.erased = true
		}
	case imports.Edit:
		if target != nil {
			target.setText(r)
		}
	case imports.React, imports.Unreact:
		if target != nil && target.reactions == nil {
			target.reactions = map[reactionKey]fact[bool]{}
		}
		if target != nil {
			record(target.reactions, keyOfReaction(r.Sender, r.Text), r.Type == imports.React, r.Local)
		}
	}
}

func (st *stored) applyMembers(r *imports.Record) {
	for _, m := range r.Members {
		role := named(m.Role, chat.Reader, chat.Writer, chat.Admin, chat.Owner)
		record(st.members, m.User, role, r.Local)
		if role == chat.NoRole && !r.Local && len(st.messages) == 0 { // an author who was never a member here; see writer.introduce
			st.members[m.User] = fact[chat.Role]{}
		}
	}
}

func (st *stored) addMessage(r *imports.Record, target *storedMessage) *storedMessage {
	m := &storedMessage{seq: r.Seq, ref: r.Ref, timeMS: r.TimeMS, sender: r.Sender, erased: r.Erased, files: storedFiles(st.Source, r)}
	m.setText(r)
	if r.Ref == fileReplyRef && target != nil {
		target.files, target.fileReply = append(target.files, m.files...), append(target.fileReply, m)
		return m
	}
	st.messages = append(st.messages, m)
	if originalMS := int64(cmp.Or(r.Ref, refOf(1000*r.TimeMS)) / 1000); originalMS <= r.TimeMS { // otherwise the export had a time in the future
		st.newestMS = max(st.newestMS, originalMS)
	}
	return m
}

func (m *storedMessage) setText(r *imports.Record) {
	m.text.record(textHash(r.Text), r.Local)
	_, m.notes = cutNotes(r.Text)
	m.long = m.long || len(r.Text) > partRunesMax/2
}

// settingOf returns the value of a setting as text, which is empty by default.
func settingOf(e *imports.Entry, name imports.Setting) string {
	switch {
	case name == imports.SetTitle:
		return e.Title
	case name == imports.SetTopic:
		return chat.CleanName(e.Topic) // the server removes invisible characters
	case name == imports.SetPublic && e.Public, name == imports.SetAdminsOnly && e.AdminsOnly, name == imports.SetArchived && e.Archived:
		return strconv.FormatBool(true)
	}
	return ""
}

// named returns the value with the given name, or the zero value.
func named[T fmt.Stringer](name string, values ...T) (none T) {
	if i := slices.IndexFunc(values, func(v T) bool { return v.String() == name }); i >= 0 {
		return values[i]
	}
	return none
}

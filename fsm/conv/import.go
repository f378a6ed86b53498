package conv

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire/imports"
)

// An import applies each of its entries as an ordinary command of the importer, so imported history obeys the same rules and
// has the same rows as live history. While Machine.importedMS is set, there are these differences:
//
//   - The entry has its original time, the device [chat.ImportDevice] and no client ID.
//   - A reply does not become unread for the thread's followers, and every member has read the whole batch afterwards.
//
// importextend.go has the rules for a conversation that is already in use.

// importBatch applies [Import]. If it rejects an entry, it keeps the entries before it.
func (m *Machine) importBatch(c *Import) (fsm.Result, error) {
	if res := c.check(); res.Refused() {
		return res, nil
	}
	if m.tx.Level < c.PermissionsLevel() { // the level of a Raft group rises shortly after that of the cluster
		return fsm.Refuse(chat.Unavailable, "importing permissions requires a feature level that this Raft group has not reached: try again"), nil
	}
	h, taken, err := m.find([]byte(c.Conv))
	if err != nil {
		return fsm.Result{}, err
	}
	row := rows.Import{Source: c.Source}
	if h != nil {
		if row, err = rows.ReadImport(m.tx.W, &h.Prefix); err != nil {
			return fsm.Result{}, err
		}
	}
	switch {
	case taken, h != nil && row.Head == 0:
		return fsm.Refuse(chat.Exists, "this conversation ID is in use, and history can only be imported into a new conversation: choose another ID"), nil
	case row.Source != c.Source, row.Head != c.After, h == nil && len(c.Entries) == 0, h != nil && !h.Importing && !c.Extend:
		m.eraseUnapplied(h, c)
		return importState(h, row, false), nil
	case h != nil && h.Seq != row.Head && !c.Extend: // the sequence numbers that the importer has computed would be wrong
		return fsm.Refuse(chat.Conflict, "the conversation was changed during its import: delete it and import it again"), nil
	}
	return m.appendBatch(h, c, row)
}

// appendBatch appends a batch that matches the import's progress, and stores the new progress. h is nil if the batch creates the conversation.
func (m *Machine) appendBatch(h *hot, c *Import, row rows.Import) (fsm.Result, error) {
	var before rows.HeadInfo
	if h != nil {
		before, m.extending = h.HeadInfo, !h.Importing
	}
	defer func() { m.extending, m.stoppedByImport = false, nil }()
	if m.extending && row.Extended == 0 { // edits in this batch already depend on it
		row.Extended = row.Head + 1
		if err := m.put(h.Prefix.Numbered(rows.KindImport), &row); err != nil {
			return fsm.Result{}, err
		}
	}
	res, err := m.importEntries(c, before.Seq)
	if h = m.hot.get([]byte(c.Conv)); err != nil || h == nil {
		return res, err
	}
	if h.Seq > before.Seq {
		row.Head = h.Seq
	}
	if !res.Refused() {
		row.AsOfMS = max(row.AsOfMS, c.AsOfMS)
	}
	h.Importing = !m.extending && (res.Refused() || !c.Last)
	err = cmp.Or(m.put(h.Prefix.Numbered(rows.KindImport), &row), m.putRefs(h, c.Entries[:h.Seq-before.Seq]), m.setConv(h))
	if err == nil && (c.Last || slices.ContainsFunc(c.Entries, func(e ImportEntry) bool { return e.Op == ImportMessage })) {
		err = m.readAll(h, before.MsgNo)
	}
	if err == nil {
		err = m.announceStopped(h, m.stoppedByImport, nil, len(c.Entries))
	}
	if res.Refused() {
		m.eraseUnapplied(h, c)
		return res, err
	}
	return importState(h, row, true), err
}

// eraseUnapplied purges a batch from the Raft log, because it may repeat the text of a message that has been deleted.
func (m *Machine) eraseUnapplied(h *hot, c *Import) {
	if h != nil && len(c.Entries) > 0 && m.tx.Level >= fsm.Level5 {
		m.tx.EraseCommand()
	}
}

// putRefs stores the references of the entries that were just appended, if they have any.
func (m *Machine) putRefs(h *hot, entries []ImportEntry) error {
	var refs rows.ImportRefs
	for i := range entries {
		if ref := entries[i].Ref; ref != 0 || refs != nil {
			refs = append(refs, ref)
		}
	}
	if refs == nil {
		return nil
	}
	return m.put(h.Prefix.Numbered(rows.KindImport, h.Seq), &refs)
}

func importState(h *hot, row rows.Import, applied bool) fsm.Result {
	return fsm.Result{Data: fsm.Write(nil, ImportState{Applied: applied, Source: row.Source, Head: row.Head, Done: h != nil && !h.Importing})}
}

func (c *Import) check() fsm.Result {
	changes := 0
	for i := range c.Entries {
		changes += len(c.Entries[i].Changes)
	}
	switch {
	case c.Source == "" || len(c.Source) > imports.SourceBytesMax:
		return fsm.Refuse(chat.Invalid, "source must be 1 to 128 bytes that identify the conversation's complete history")
	case chat.IsPrivate(c.Conv):
		return fsm.Refuse(chat.Invalid, "history cannot be imported into an end-to-end encrypted conversation")
	case changes > imports.MembersMax:
		return fsm.Refuse(chat.TooLarge, "one batch can change at most 1,000 members: split it into several batches")
	}
	return fsm.Result{}
}

// importEntries appends the entries of a batch after the entry `head`, up to the first one that is rejected.
func (m *Machine) importEntries(c *Import, head chat.Seq) (fsm.Result, error) {
	defer m.actAs(rows.ByImporter, chat.ImportDevice)()
	m.importedAuthors = map[chat.UserID]bool{}
	defer func() { m.importedMS, m.importedAuthors = 0, nil }()
	random := sha256.Sum256(m.tx.Salt[:])
	id := importID(m.tx.TimeMS, random[:])
	h := m.hot.get([]byte(c.Conv))
	for i := range c.Entries {
		e, n := &c.Entries[i], chat.Seq(i)+1
		m.importedMS = e.TimeMS
		if c.Extend && h != nil {
			m.importedMS = max(e.TimeMS, h.TimeMS)
			if e.Target > c.After {
				e.Target = head + min(e.Target-c.After, n) // a later target is as invalid as the entry itself, and must not overflow
			}
		}
		res := m.checkImported(h, e)
		if !res.Refused() {
			var err error
			if res, err = m.withOwnSalt(i, func() (fsm.Result, error) { return m.importEntry(c.Conv, e, id) }); err != nil {
				return res, err
			}
			h = m.hot.get([]byte(c.Conv))
		}
		if !res.Refused() && h.Seq != head+n {
			res = fsm.Refuse(chat.Invalid, "it repeats an earlier entry")
		}
		if res.Refused() {
			return fsm.Refuse(res.Code, fmt.Sprintf("cannot import entry %d: %s", c.After+n, cmp.Or(res.Msg, string(res.Code)))), nil
		}
	}
	return fsm.Result{}, nil
}

// checkImported applies the rules that only imported entries have. h is nil if the conversation does not exist yet.
func (m *Machine) checkImported(h *hot, e *ImportEntry) fsm.Result {
	invalid := func(u chat.UserID) bool { return !chat.ValidUserID(string(u)) }
	switch {
	case (h == nil) != (e.Op == ImportCreate):
		return fsm.Refuse(chat.Invalid, "the first entry, and no other, must create the conversation")
	case e.TimeMS <= 0 || e.TimeMS > m.tx.TimeMS: // a future time would make the client IDs of new messages expire
		return fsm.Refuse(chat.Invalid, "its time is missing or in the future")
	case h != nil && m.importedMS < h.TimeMS:
		return fsm.Refuse(chat.Invalid, "it is older than the previous entry: sort the entries by time")
	case invalid(e.Sender) || slices.ContainsFunc(e.Mentions, invalid):
		return fsm.Refuse(chat.Invalid, "a user ID is malformed")
	case e.Op == ImportEdit && len(e.Mentions) > chat.MentionsMax:
		return fsm.Refuse(chat.TooLarge, "a message can mention at most 50 users")
	case e.Op == ImportMessage && h.Members > chat.ChannelMembersMax && !m.extending: // bounds readAll
		return fsm.Refuse(chat.Invalid, "a message cannot be imported while the channel has more than 10,000 members: add the others after the last message")
	}
	return fsm.Result{}
}

// importID returns the client ID with which the entries of a batch pass the checks of ordinary commands. It is never stored in an entry.
// It is a version 7 UUID, because those can be recognized as new without a read.
func importID(nowMS int64, random []byte) (id chat.ClientID) {
	binary.BigEndian.PutUint64(id[:], uint64(nowMS)<<16|0x7000)
	copy(id[8:], random)
	return id
}

// importEntry applies the ordinary command that an entry stands for.
func (m *Machine) importEntry(conv chat.ConvID, e *ImportEntry, id chat.ClientID) (fsm.Result, error) {
	const device = "import" // replaced by Machine.device
	switch e.Op {
	case ImportMessage:
		v := AppendView{
			Conv: []byte(conv), Sender: []byte(e.Sender), Device: []byte(device), ClientID: id, ContentType: []byte(e.ContentType), Text: []byte(e.Text),
			Target: e.Target, ThreadOnly: e.ThreadOnly, Attachments: e.Attachments,
		}
		for _, u := range e.Mentions {
			v.Mentions = append(v.Mentions, []byte(u))
		}
		if e.TimeMS < m.importedMS {
			v.setOriginalTime(e.TimeMS)
		}
		return m.append(&v)
	case ImportReact:
		c := Act{Conv: conv, Sender: e.Sender, Device: device, ClientID: id, Type: chat.React, Target: e.Target, Text: e.Text}
		return m.actWith(&c, revision{adds: m.tx.Level >= fsm.Level5})
	}
	if err := m.writeFeeds(); err != nil { // the following commands read the rows that it writes
		return fsm.Result{}, err
	}
	switch e.Op {
	case ImportCreate:
		c := Create{Conv: conv, Kind: e.Kind, Title: e.Text, Policy: chat.AllHistory, Creator: e.Sender, Device: device, ClientID: id, Members: e.Changes}
		if e.Kind == chat.Group {
			c.MembersMax = chat.GroupMembersMax
		}
		return m.create(&c)
	case ImportMembers:
		if res, err := m.checkImportedMembers(m.hot.get([]byte(conv)), e.Changes); err != nil || res.Refused() {
			return res, err
		}
		return m.changeMembers(&ChangeMembers{Conv: conv, Actor: e.Sender, Device: device, ClientID: id, Changes: e.Changes})
	case ImportSettings:
		return m.alterWithPermissions(e.settings(Alter{Conv: conv, Actor: e.Sender, Device: device, ClientID: id}))
	case ImportErase:
		return m.act(&Act{Conv: conv, Sender: e.Sender, Device: device, ClientID: id, Type: chat.Redact, Target: e.Target})
	case ImportEdit:
		act := Act{Conv: conv, Sender: e.Sender, Device: device, ClientID: id, Type: chat.Edit, Target: e.Target, Text: e.Text}
		return m.applyEdit(&Edit{Act: act, SetsMentions: true, Mentions: e.Mentions, ContentType: e.ContentType})
	case ImportUnreact:
		return m.react(&React{Conv: conv, Sender: e.Sender, Device: device, ClientID: id, Target: e.Target, Text: e.Text, Remove: true})
	case ImportPin, ImportUnpin:
		return m.pin(&Pin{Conv: conv, Actor: e.Sender, Device: device, ClientID: id, Target: e.Target, Unpin: e.Op == ImportUnpin})
	}
	return fsm.Refuse(chat.Invalid, "its type is missing"), nil
}

// settings adds the changes of an [ImportSettings] entry to a command.
func (e *ImportEntry) settings(base Alter) *AlterWithPermissions {
	c := &AlterWithPermissions{Alter: base, Permissions: e.Permissions, Options: Options{MembersMax: e.MembersMax}}
	if e.Set&ImportSetTitle != 0 {
		c.Fields, c.Title = chat.AlterTitle, e.Title
	}
	if e.Text != "" || e.Set&ImportSetTopic != 0 {
		c.Fields, c.Topic = c.Fields|chat.AlterTopic, e.Text
	}
	if e.Public {
		c.Fields, c.Open, c.Options.Listing = c.Fields|chat.AlterOpen, true, Listed
	} else if e.Set&ImportSetPublic != 0 {
		c.Fields |= chat.AlterOpen
	}
	if e.Archived {
		c.Options.Archiving = Archive
	} else if e.Set&ImportSetArchived != 0 {
		c.Options.Archiving = Unarchive
	}
	if e.AdminsOnly {
		c.Permissions.Post = chat.PermitAdmins
	} else if e.Set&ImportSetAdminsOnly != 0 {
		c.Permissions.Post = chat.PermitMembers
	}
	return c
}

// readAll advances every member's read position to the latest entry. It runs in the same transaction as the imported messages, so
// they are never unread and cause no notifications. An extension only advances those who had read the message `before`, so that clients
// do not show the next new message's marker above the imported ones.
func (m *Machine) readAll(h *hot, before chat.MsgNo) error {
	if h.Members > chat.ChannelMembersMax+imports.MembersMax || m.extending && h.MsgNo == before {
		return nil // the batch has appended no message that counts, and a new member has nothing unread
	}
	var members []chat.UserID
	err := rows.Each(m.tx.W, &h.Prefix, rows.KindMember, func(user []byte, row rows.Member) bool {
		if row.Role != chat.NoRole {
			members = append(members, chat.UserID(user))
		}
		return true
	})
	if err != nil {
		return err
	}
	for _, member := range members {
		k, user, err := m.mark(h, []byte(member))
		if err != nil {
			return err
		}
		if m.extending && k.ReadNo < before {
			continue
		}
		flags := k.Flags
		m.skipTo(k, h.HeadInfo)
		k.Flags &^= rows.Mentioned
		if m.extending {
			k.Flags = flags // the user may have marked the conversation as unread
		}
		m.markChanged(h, user, k)
	}
	return nil
}

// allowedDuringImport lists the commands that append no entry to an existing conversation, and the deletion that abandons an import.
var allowedDuringImport = []fsm.Tag{
	fsm.TagImport, fsm.TagDelete, fsm.TagTrim, fsm.TagCreate, fsm.TagCreateWithPermissions,
	fsm.TagMarks, fsm.TagSetMark, fsm.TagSetNotify, fsm.TagFollow, fsm.TagMarkThread, fsm.TagMarkReactions, fsm.TagMarkSeen, fsm.TagIndexSenders,
}

// rejectDuringImport rejects a command whose conversation is being imported. Its entry would have the current time, and older entries
// could not follow it. [Machine.append] checks messages itself.
func (m *Machine) rejectDuringImport(tag fsm.Tag, body []byte) (fsm.Result, error) {
	f := fsm.ReadFields(body)
	if m.tx.Level < fsm.Level4 || !tag.Keyed() || slices.Contains(allowedDuringImport, tag.Base()) || !f.Next() {
		return fsm.Result{}, nil
	}
	h, err := m.findAny(f.Bytes())
	if err != nil || h == nil || !h.Importing || h.Deleted {
		return fsm.Result{}, err
	}
	f.Next() // field 2 is the acting user
	return m.importInProgress(h, f.Bytes()), nil
}

// importInProgress is the rejection of a write during an import. A third user must not learn that a direct conversation exists.
func (m *Machine) importInProgress(h *hot, user []byte) fsm.Result {
	if h.Kind == chat.Direct && m.kind == rows.ByUser && chat.DirectPeer(h.ID, chat.UserID(user)) == "" {
		return notFound
	}
	return fsm.Refuse(chat.Busy, "this conversation's history is still being imported: try again when the import has finished")
}

package admin

import (
	"errors"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire/imports"
)

var importOps = map[imports.Type]conv.ImportOp{
	imports.Create: conv.ImportCreate, imports.Members: conv.ImportMembers, imports.Settings: conv.ImportSettings,
	imports.Message: conv.ImportMessage, imports.React: conv.ImportReact, imports.Erase: conv.ImportErase, imports.Pin: conv.ImportPin,
	imports.Edit: conv.ImportEdit, imports.Unreact: conv.ImportUnreact, imports.Unpin: conv.ImportUnpin,
}

var importSettings = map[imports.Setting]conv.ImportSet{
	imports.SetTitle: conv.ImportSetTitle, imports.SetTopic: conv.ImportSetTopic, imports.SetPublic: conv.ImportSetPublic,
	imports.SetAdminsOnly: conv.ImportSetAdminsOnly, imports.SetArchived: conv.ImportSetArchived,
}

// ImportCommand converts a batch to its command. It rejects what the command cannot encode; the state machine checks the rest.
func ImportCommand(id chat.ConvID, b *imports.Batch) (conv.Import, error) {
	c := conv.Import{Conv: id, Source: b.Source, After: b.After, Last: b.Last, Extend: b.Extend, AsOfMS: max(b.AsOfMS, 0)}
	if len(b.Entries) > imports.EntriesMax {
		return c, chat.E(opImport, chat.TooLarge, "a batch can have at most 512 entries: send smaller batches", nil)
	}
	c.Entries = make([]conv.ImportEntry, len(b.Entries))
	files := 0
	for i := range b.Entries {
		var err error
		if c.Entries[i], err = importEntry(&b.Entries[i]); err != nil {
			return c, chat.E(opImport, chat.Invalid, fmt.Sprintf("cannot import entry %d: %v", b.After+chat.Seq(i)+1, err), nil)
		}
		files += len(rows.Uploads(b.Entries[i].Attachments))
	}
	if files > imports.FilesMax {
		return c, chat.E(opImport, chat.TooLarge, "a batch can have at most 32 uploaded files: send smaller batches", nil)
	}
	return c, nil
}

func importEntry(in *imports.Entry) (conv.ImportEntry, error) {
	e := conv.ImportEntry{
		Op: importOps[in.Type], TimeMS: max(in.TimeMS, 0), Sender: in.Sender, Target: in.Target, Text: in.Text, ContentType: in.ContentType,
		ThreadOnly: in.ThreadOnly, Mentions: in.Mentions, Attachments: in.Attachments, Public: in.Public, AdminsOnly: in.AdminsOnly,
		MembersMax: in.MembersMax, Archived: in.Archived, Ref: in.Ref, Permissions: in.Permissions,
	}
	if in.Permissions.Post != "" || !in.Permissions.IsZero() && e.Op != conv.ImportSettings {
		return e, errors.New("permissions is allowed only in an entry of the type settings, and without post: use admins_only for that")
	}
	if (in.MembersMax != 0 || in.Archived || len(in.Set) > 0) && e.Op != conv.ImportSettings {
		return e, errors.New("members_max, archived and set are allowed only in an entry of the type settings")
	}
	if in.Ref > imports.RefMax {
		return e, fmt.Errorf("ref must be at most %d", uint64(imports.RefMax))
	}
	for _, name := range in.Set {
		if importSettings[name] == 0 {
			return e, errors.New("set can contain only title, topic, public, admins_only and archived")
		}
		e.Set |= importSettings[name]
	}
	switch e.Op {
	case 0:
		return e, errors.New("type must be create, members, settings, message, edit, react, unreact, erase, pin or unpin")
	case conv.ImportCreate:
		var ok bool
		if e.Kind, ok = named(in.Kind, chat.Direct, chat.Channel); !ok {
			return e, errors.New("kind must be direct, group or channel")
		}
		e.Text = in.Title
	case conv.ImportSettings:
		e.Text = in.Topic
		if e.Set&conv.ImportSetTitle != 0 {
			e.Title = in.Title
		}
	}
	if len(in.Mentions) > chat.MentionsMax || len(in.Attachments) > chat.AttachmentsMax || len(in.Members) > chat.MembersPerCommand {
		return e, errors.New("an entry can have at most 50 mentions, 10 attachments and 100 members")
	}
	for _, m := range in.Members {
		role, ok := named(m.Role, chat.NoRole, chat.Owner)
		if !ok {
			return e, errors.New("a member's role must be reader, writer, admin, owner or none")
		}
		e.Changes = append(e.Changes, chat.Change{User: m.User, Role: role})
	}
	return e, nil
}

// named returns the value in an inclusive range that has the given name.
func named[T interface {
	~uint8
	fmt.Stringer
}](name string, first, last T) (T, bool) {
	for v := first; v <= last; v++ {
		if v.String() == name {
			return v, true
		}
	}
	return 0, false
}

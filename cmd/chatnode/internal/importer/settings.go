package importer

import (
	"context"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/wire/imports"
)

var (
	staysPrivate = source.Omitted("settings", "public in the export, but people have written in the private channel here")
	nowDefault   = source.Changed("conversations", "made default channels, to which new accounts are added")
)

// changeSettings writes one entry with the settings that the export changes.
func (w *writer) changeSettings() {
	if w.kind == chat.Direct || w.Unlisted && w.stored.Done {
		return
	}
	want := imports.Entry{Title: w.Title}
	if w.kind == chat.Channel {
		want.Topic, want.Public, want.Archived = w.Topic, w.Public, w.Archived
		// Imports at level 4 restricted archived channels, but set no other permission. Any other restriction lasts until an export lifts it.
		moderated := w.stored.settings[imports.SetAdminsOnly].imported != "" && w.stored.settings["pin_messages"].known
		want.AdminsOnly = w.Permissions.Post == chat.PermitAdmins || moderated && w.Assumed
	}
	e := imports.Entry{Type: imports.Settings}
	set := func(name imports.Setting) bool {
		accepted := w.stored.settings[name].accepts(w, "settings", settingOf(&want, name))
		if accepted {
			e.Set = append(e.Set, name)
		}
		return accepted
	}
	if w.stored.Head > 0 && set(imports.SetTitle) {
		e.Title = want.Title
	}
	if set(imports.SetTopic) {
		e.Topic = want.Topic
	}
	if public := w.stored.settings[imports.SetPublic]; want.Public && public.now == "" && !public.local && w.stored.written {
		w.count(staysPrivate, 1)
	} else {
		e.Public = set(imports.SetPublic) && want.Public
	}
	// In an import of feature level 4, admins_only stands for archiving. If someone has lifted it here, the channel is in use again.
	if restricted := w.stored.settings[imports.SetAdminsOnly]; restricted.imported == "" || !restricted.local || want.AdminsOnly {
		e.AdminsOnly = set(imports.SetAdminsOnly) && want.AdminsOnly
		e.Archived = set(imports.SetArchived) && want.Archived
	}
	e.Permissions = w.changedPermissions()
	if len(e.Set) > 0 || !e.Permissions.IsZero() {
		w.write(e)
	}
}

// permissionFields returns the permissions of an [imports.Entry] by name.
func permissionFields(p *chat.Permissions) map[imports.Setting]*chat.Permission {
	fields := map[imports.Setting]*chat.Permission{}
	for _, f := range chat.PermissionFields[1:] { // AdminsOnly stands for the first
		fields[imports.Setting(f.Name)] = f.In(p)
	}
	return fields
}

// changedPermissions returns the permissions that the export changes.
func (w *writer) changedPermissions() (want chat.Permissions) {
	switch {
	case w.kind == chat.Group: // an invitation would reveal its history
		want = chat.Permissions{PinMessages: chat.PermitMembers, SetTopic: chat.PermitMembers}
	case !w.Unlisted:
		want = w.Permissions
		want.Post = ""
	}
	if len(w.overflow) > 0 { // too many people for anyone to notify
		want.Everyone = ""
	}
	for name, p := range permissionFields(&want) {
		stored := w.stored.settings[name]
		lifts := w.Assumed && stored.imported == string(chat.PermitAdmins)
		if *p != "" && (lifts || !stored.accepts(w, "settings", string(*p))) {
			*p = ""
		}
	}
	return want
}

// makeDefault copies a channel's default status on its first import only, because an administrator may remove it afterwards.
func (s *sender) makeDefault(ctx context.Context) (err error) {
	if !s.Default || !s.Public || s.Archived || s.wasDone {
		return nil
	}
	if !s.DryRun {
		req := admin.ChannelRequest{Conv: s.id, Default: new(true)}
		err = retry(ctx, func() error { return s.Client.Post(ctx, admin.ChannelsPath+"/default", req, new(struct{})) })
	}
	switch {
	case err == nil:
		s.count(nowDefault, 1)
	case rejected(err), chat.CodeOf(err) == chat.NotFound:
		s.count(source.Omitted("default channels", humanize.Of(err)), 1)
	default:
		return fmt.Errorf("run chatnode channel default %s, because the import could not: %w", s.id, err)
	}
	return nil
}

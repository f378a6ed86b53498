package importer

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

var staysPrivate = source.Omitted("settings", "public in the export, but people have written in the private channel here")

// changeSettings writes one entry with the settings that the export changes.
func (w *writer) changeSettings() {
	if w.kind == chat.Direct || w.Unlisted && w.stored.Done {
		return
	}
	want := imports.Entry{Title: w.Title}
	if w.kind == chat.Channel {
		want.Topic, want.Public, want.AdminsOnly, want.Archived = w.Topic, w.Public, w.Archived && w.level4, w.Archived && !w.level4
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
	// At feature level 4, admins_only stands for archiving. If someone has lifted it here, the channel is in use again.
	if restricted := w.stored.settings[imports.SetAdminsOnly]; restricted.imported == "" || !restricted.local {
		e.AdminsOnly = set(imports.SetAdminsOnly) && want.AdminsOnly
		e.Archived = set(imports.SetArchived) && want.Archived
	}
	changed := len(e.Set) > 0
	if w.level4 {
		e.Set = nil
	}
	if changed {
		w.write(e)
	}
}

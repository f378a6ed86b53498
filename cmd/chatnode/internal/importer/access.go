package importer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file stops a merge that would show messages to people who had no access to them.

var errAccess = errors.New("the wrong people could read it")

// checkAccess fails if the export must not be merged into the stored conversation until the operator has acted.
func (s *sender) checkAccess(j job) error {
	if !s.related(j) {
		return fmt.Errorf("%w. An earlier import of it had other users, so it may come from another workspace or server: "+
			"map the users to the same accounts, or pass --prefix to import it separately", errAccess)
	}
	if s.kind != chat.Channel || s.Unlisted {
		return nil
	}
	members := map[chat.UserID]bool{}
	for _, u := range s.Members {
		members[u.Account] = true
	}
	switch public := s.stored.settings[imports.SetPublic]; {
	case public.now == "" && s.recreated(members):
		return fmt.Errorf("%w. The export has none of this private channel's messages, so another channel may have taken over its name: "+
			"give that one another URL and export again, or, if it is the same channel, first make its members and visibility here match the export", errAccess)
	case public.now == "", public.imported == "", s.Public, s.ageOf(&s.stored) == older:
		return nil
	case public.local:
		return fmt.Errorf("%w. It has become private in the export: make it private here, and repeat the import", errAccess)
	}
	for _, u := range slices.Sorted(maps.Keys(s.stored.members)) {
		if f := s.stored.members[u]; f.local && f.now != chat.NoRole && !members[u] {
			return fmt.Errorf("%w. It has become private in the export, but has other members here, such as %s: "+
				"make it private here, remove those who must not read its new messages, and repeat the import", errAccess, u)
		}
	}
	return nil
}

// related reports whether the stored conversation can be the exported one. Two Mattermost servers can have channels with the same names.
func (s *sender) related(j job) bool {
	if s.kind == chat.Direct || s.kind == chat.Group && s.export.NamedSinceMS != 0 && s.stored.Done { // the members of these never change
		return !slices.ContainsFunc(s.members, func(m chat.Change) bool { return !s.stored.members[m.User].known })
	}
	strangers := false
	for u, f := range s.stored.members {
		if f.known && s.accounts[u] {
			return true
		}
		strangers = strangers || f.known && !f.local
	}
	return !strangers || j.reduced && !s.stored.Done // a deleted user cannot leave until the import is complete
}

// recreated reports whether the exported channel has new readers, and seems to share only its name with the stored one.
func (s *sender) recreated(members map[chat.UserID]bool) bool {
	if s.export.NamedSinceMS == 0 || len(s.stored.messages) == 0 {
		return false
	}
	common := 0
	for u := range members {
		if f := s.stored.members[u]; f.known || f.local {
			common++
		}
	}
	laterPeriod := common > 0 && s.export.NamedSinceMS > s.stored.messages[0].timeMS
	if laterPeriod || common == len(members) && (!s.Public || s.stored.settings[imports.SetPublic].local) {
		return false
	}
	times := map[int64]bool{}
	for _, m := range s.stored.messages {
		times[cmp.Or(int64(m.ref/1000), m.timeMS)] = true
	}
	return !slices.ContainsFunc(s.messages, func(m source.Message) bool { return times[m.TimeUS/1000] })
}

package user

import (
	"context"
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

const absentNamedMax = 10

// userGroups returns the user groups that a text mentions, as people with their handles as IDs. It warns about their members who are not
// in the conversation. Like [mentioner.roster], it ignores errors, because the server expands a handle in any case.
func (m *mentioner) userGroups(ctx context.Context, conv chat.ConvID, text string, members []client.Person) (groups []client.Person) {
	words := map[string]bool{}
	for _, u := range client.MentionedUsers(text) {
		words[chat.UserGroupHandle(string(u))] = true
	}
	for _, p := range members {
		delete(words, string(p.User))
	}
	if len(words) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, rosterTimeout)
	defer cancel()
	all, _ := m.client.UserGroups(ctx)
	for _, g := range all {
		if !words[g.Handle] {
			continue
		}
		groups = append(groups, client.Person{User: chat.UserID(g.Handle)})
		switch reach, err := m.client.UserGroupReach(ctx, conv, g.Handle); {
		case err != nil:
		case reach.AbsentCount > 0:
			m.warn(fmt.Sprintf("not notified: %s (in @%s, but not in this conversation)", describeAbsent(reach), g.Handle))
		case reach.PresentCount == 0:
			m.warn("@" + g.Handle + " notifies nobody, because the user group has no other members")
		}
	}
	return groups
}

func describeAbsent(reach chat.UserGroupReach) string {
	var names []string
	for _, u := range reach.Absent[:min(len(reach.Absent), absentNamedMax)] {
		names = append(names, string(u))
	}
	if others := reach.AbsentCount - len(names); others > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), others)
	}
	return strings.Join(names, ", ")
}

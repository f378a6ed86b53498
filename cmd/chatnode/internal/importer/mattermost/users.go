package mattermost

import (
	"cmp"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// user is a user or a bot.
type user struct {
	Username    string         `json:"username"`
	Email       string         `json:"email"`
	Nickname    string         `json:"nickname"`
	FirstName   string         `json:"first_name"`
	LastName    string         `json:"last_name"`
	DisplayName string         `json:"display_name"` // of a bot
	Roles       string         `json:"roles"`
	Picture     string         `json:"profile_image"`
	DeleteAt    source.Decimal `json:"delete_at"`
	Teams       []struct {
		Name     string
		Roles    string
		Channels []channelMembership
	}
}

type channelMembership struct {
	Name, Roles   string
	Notifications *struct{} `json:"notify_props"`
}

// actual reports whether a membership in an export of selected teams exists on the server. Such an export invents memberships for authors
// who have left, but no settings for them.
func (m channelMembership) actual() bool { return m.Notifications != nil }

func (m channelMembership) asGuest() bool { return strings.Contains(m.Roles, "channel_guest") }

// user returns the user with the given username. A user without a line of their own has been deleted permanently, or is a bot that an
// older version did not export.
func (x *export) user(username string) *source.User {
	key := strings.ToLower(username)
	if u := x.users[key]; u != nil {
		return u
	}
	return x.newUser(key, source.User{Username: username, Name: cmp.Or(username, "Unknown sender"), Inactive: true})
}

func (x *export) newUser(key string, u source.User) *source.User {
	u.Origin = "mattermost:" + key
	x.users[key], x.out.Users = &u, append(x.out.Users, &u)
	return &u
}

func (x *export) addUser(in *user) *source.User {
	x.latest.Add(millis(in.DeleteAt))
	u := x.user(in.Username)
	if in.Email != "" { // exports have no user IDs, and two servers can have different people with the same username
		u.Email, u.Origin = in.Email, "mattermost:"+strings.ToLower(in.Username+" "+in.Email)
	}
	if name := cmp.Or(in.DisplayName, strings.TrimSpace(in.FirstName+" "+in.LastName), in.Nickname); name != "" {
		u.Name = name
	}
	u.Inactive, u.Admin, u.Member = in.DeleteAt != 0, strings.Contains(in.Roles, "system_admin"), strings.Contains(in.Roles, "system_user")
	u.Guest = u.Guest && !u.Member || strings.Contains(in.Roles, "system_guest")
	u.Picture = cmp.Or(x.picture(in.Picture), u.Picture)
	x.lastPart[u] = x.parts
	for _, t := range in.Teams {
		u.Guest = u.Guest || strings.Contains(t.Roles, "team_guest") || slices.ContainsFunc(t.Channels, channelMembership.asGuest)
		if x.scoped && !slices.ContainsFunc(t.Channels, channelMembership.actual) {
			continue
		}
		x.inTeam[teamMember{u, t.Name, x.parts}] = true
		u.Admin = u.Admin || strings.Contains(t.Roles, "team_admin")
		for _, membership := range t.Channels {
			x.memberships = append(x.memberships, member{teamMember{u, t.Name, x.parts}, membership.Name, strings.Contains(membership.Roles, "channel_admin")})
		}
	}
	return u
}

type teamMember struct {
	user *source.User
	team string
	part int
}

// markOutsiders finds the users who cannot read the public channels of the only team. If there are several teams, such channels become
// private instead.
func (x *export) markOutsiders() {
	if len(x.teams) != 1 {
		return
	}
	for _, only := range x.teams {
		for _, u := range x.users {
			u.Outsider = !only.OpenInvite && u.HasFullAccess() && !x.inTeam[teamMember{u, only.Name, x.lastPart[u]}]
		}
	}
}

// member is a user's membership in a channel, which the export may not contain.
type member struct {
	teamMember
	channel string
	admin   bool
}

// addMembers adds the users to their channels.
func (x *export) addMembers() {
	for _, m := range x.memberships {
		if c := x.conversations[channelOrigin(m.team, m.channel)]; c != nil && m.part == x.lastPart[m.user] {
			c.Members = append(c.Members, m.user)
			if m.admin {
				c.Admins = append(c.Admins, m.user)
			}
		}
	}
	x.memberships = nil
}

// author returns the author of a post. A post from a webhook carries the name of the user who created the webhook, but that user did not
// write it. Plugins and slash commands also set from_webhook, but give no name. During [Open], author adds the user if necessary.
func (x *export) author(p *post) *source.User {
	name := cmp.Or(p.Props.OverrideUsername, p.Props.WebhookName)
	if name == "" || p.Props.FromWebhook != "true" && p.Props.FromWebhook != true {
		return x.user(p.User)
	}
	key := "webhook " + name // a username has no spaces
	if u := x.users[key]; u != nil {
		return u
	}
	return x.newUser(key, source.User{Name: name, Bot: true})
}

package slack

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

const slackbot = "USLACKBOT"

type profile struct {
	Name        string `json:"name"` // only in the copy that a message contains
	RealName    string `json:"real_name"`
	DisplayName string `json:"display_name"`
	Email       string `json:"email"`
	BotID       string `json:"bot_id"`
	images
}

// account is an element of users.json.
type account struct {
	ID         string  `json:"id"`
	Name       string  `json:"name"`
	RealName   string  `json:"real_name"`
	Profile    profile `json:"profile"`
	Deleted    bool    `json:"deleted"`
	Admin      bool    `json:"is_admin"`
	Bot        bool    `json:"is_bot"`
	Restricted *bool   `json:"is_restricted"`
	OneChannel bool    `json:"is_ultra_restricted"`
	External   bool    `json:"is_stranger"`

	Updated source.Decimal `json:"updated"`
	Team    string         `json:"team_id"`
	Owner   bool           `json:"is_primary_owner"`
	Grid    struct {
		ID string `json:"enterprise_id"`
	} `json:"enterprise_user"`
}

func (a *account) user() source.User {
	guest := a.Restricted != nil && *a.Restricted || a.OneChannel || a.External
	return source.User{
		Origin: "slack:" + a.ID, ID: a.ID, Username: a.Name, Email: a.Profile.Email,
		Name:  cmp.Or(a.Profile.RealName, a.RealName, a.Profile.DisplayName, a.Name),
		Admin: a.Admin, Bot: a.Bot || a.ID == slackbot, Guest: guest, Inactive: a.Deleted,
		Member: !guest && a.Restricted != nil && !a.Deleted, // Slack drops the flags of a deactivated user, and other tools then write false
	}
}

// readUsers reads the lists of users, and finds those who could not read the public channels.
func (x *export) readUsers(lists []*archive.File, workspaces int, t *source.Tally) error {
	updated, inAWorkspace := map[*source.User]source.Decimal{}, map[*source.User]bool{}
	grid := slices.ContainsFunc(lists, func(f *archive.File) bool { return inWorkspace(f) || path.Base(f.Name) == "org_users.json" })
	for _, f := range lists {
		people := map[*source.User]account{}
		err := each(f, func(a *account) {
			if a.ID == "" {
				t.Add(badListing, 1, f.Name)
				return
			}
			listed := a.user()
			listed.Picture = x.picture(a)
			u := x.users.add(a.ID, listed)
			if !grid && a.Updated > updated[u] { // the folder may hold several exports
				wasGuest := u.Guest
				*u, updated[u] = listed, a.Updated
				u.Guest = u.Guest || wasGuest && !u.Member
			}
			x.latest.Add(millis(a.Updated))
			x.users.bots.add(a.Profile.BotID, inProfile, u.Name)
			if a.Team != "" && !a.External && !u.Bot {
				people[u], grid = *a, grid || a.Owner && a.Grid.ID != ""
			}
			if inWorkspace(f) {
				inAWorkspace[u] = true
			}
		})
		if err != nil {
			return err
		}
		markExternal(people, grid)
	}
	for _, u := range x.users.all { // with several workspaces, their channels become private instead
		elsewhere := workspaces == 1 && len(inAWorkspace) > 0 && !inAWorkspace[u]
		u.Outsider = elsewhere && u.HasFullAccess()
	}
	return nil
}

// markExternal finds the people of other organizations, who see only the channels that are shared with them through Slack Connect.
func markExternal(people map[*source.User]account, grid bool) {
	home, sizes := map[string]bool{}, map[string]int{} // by the ID of a workspace or a Grid organization
	for _, a := range people {
		if !grid || a.Grid.ID != "" {
			id := cmp.Or(a.Grid.ID, a.Team)
			sizes[id]++
			if a.Owner {
				home[id] = true
			}
		}
	}
	certain, largest := len(home) > 0, slices.SortedFunc(maps.Keys(sizes), func(a, b string) int { return sizes[b] - sizes[a] })
	switch {
	case len(largest) == 0:
		return
	case !certain && (len(largest) == 1 || sizes[largest[0]] > sizes[largest[1]]):
		home[largest[0]] = true
	}
	for _, a := range people {
		home[a.Team] = home[a.Team] || home[a.Grid.ID]
	}
	for u, a := range people {
		if !home[a.Team] && (certain || !a.Admin) {
			u.Guest, u.Foreign, u.Member = u.Guest || certain, true, false
		}
	}
}

// unknownUser describes a user who is not in users.json, such as a member of another organization in a shared channel.
func unknownUser(id string) source.User {
	if id == slackbot {
		return source.User{Origin: "slack:" + id, ID: id, Username: "slackbot", Name: "Slackbot", Bot: true}
	}
	return source.User{Origin: "slack:" + id, ID: id, Inactive: true, Unlisted: true}
}

// directory holds the users in the order in which they were found.
type directory struct {
	all   []*source.User
	byKey map[string]*source.User
	bots  botNames
}

func newDirectory() directory { return directory{byKey: map[string]*source.User{}, bots: botNames{}} }

// add returns the user with the given key, and adds u if there is none. An Enterprise Grid export lists a user several times, so add
// also fills in what was unknown so far.
func (d *directory) add(key string, u source.User) *source.User {
	known := d.byKey[key]
	if known == nil {
		known = new(u)
		d.byKey[key], d.all = known, append(d.all, known)
	}
	known.Username, known.Name, known.Email = cmp.Or(known.Username, u.Username), cmp.Or(known.Name, u.Name), cmp.Or(known.Email, u.Email)
	known.Guest, known.Picture = known.Guest || u.Guest, cmp.Or(known.Picture, u.Picture)
	return known
}

// mention resolves a user ID in a text.
func (d *directory) mention(id string) (chat.UserID, string) {
	u := d.byKey[id]
	switch {
	case u == nil:
		return "", ""
	case u.Deleted:
		return "", source.DeletedName
	}
	return u.Account, cmp.Or(u.Name, u.Username)
}

// authorship has the fields of a message that identify its author.
type authorship struct {
	User       string  `json:"user"`
	BotID      string  `json:"bot_id"`
	Username   string  `json:"username"`
	Profile    profile `json:"user_profile"`
	BotProfile profile `json:"bot_profile"`
	Comment    struct{ User string }
}

// key returns the author's key in the [directory]. An integration can choose a name for each message, as bridges to other chat systems do,
// so each name is an author of its own.
func (a *authorship) key() string {
	if id := cmp.Or(a.User, a.Comment.User); id != "" {
		return id
	}
	return "bot:" + a.BotID + ":" + cmp.Or(a.Username, a.BotProfile.Name)
}

// author describes the author, in case users.json does not.
func (a *authorship) author() source.User {
	if a.User == "" && a.Comment.User == "" {
		name := cmp.Or(a.Username, a.BotProfile.Name, "Unknown sender")
		if a.BotID != "" {
			name = cmp.Or(a.Username, a.BotProfile.Name, "Bot "+a.BotID)
		}
		return source.User{Origin: "slack:" + a.key(), ID: a.BotID, Name: name, Bot: true}
	}
	u := unknownUser(a.key())
	u.Username, u.Name = cmp.Or(u.Username, a.Profile.Name), cmp.Or(u.Name, a.Profile.RealName, a.Profile.DisplayName, a.BotProfile.Name)
	return u
}

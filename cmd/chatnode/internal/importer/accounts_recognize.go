package importer

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file finds the accounts that earlier imports used for the users of an export.

// ListAccounts returns all accounts that imports have created or used.
func ListAccounts(ctx context.Context, c *adminclient.Client) (all imports.AccountsPage, _ error) {
	for {
		var page imports.AccountsPage
		err := retry(ctx, func() error {
			return c.Get(ctx, imports.AccountsPath+"?after="+url.QueryEscape(string(all.Next)), &page)
		})
		page.Users = append(all.Users, page.Users...)
		if all = page; err != nil || all.Next == "" {
			return all, err
		}
	}
}

// A Mattermost export has no user IDs, so an origin changes with the username or the address. Each of those is an alias too.
const mattermostOrigin = "mattermost:"

func (n *naming) renamable() bool {
	return strings.HasPrefix(n.Origin, mattermostOrigin) && n.Username != ""
}
func (n *naming) usernameAlias() string {
	return hashOf("mattermost username " + strings.ToLower(n.Username))
}
func (n *naming) addressAlias() string   { return hashOf("mattermost address " + n.address()) }
func (n *naming) successorAlias() string { return hashOf("successor " + n.Origin) }

// unlisted includes a Mattermost user who has lost their address, and thus their line in the export.
func (n *naming) unlisted() bool { return n.Unlisted || n.successor && n.Email == "" }

func (n *naming) address() string { return addressOf(n.User) }

func addressOf(u *source.User) string {
	if u.Bot {
		return ""
	}
	return strings.ToLower(strings.TrimSpace(u.Email))
}

// slackID returns the ID by which tools mention the user in Slack, or "".
func (n *naming) slackID() string {
	if n.Deleted || n.Origin != "slack:"+n.ID {
		return ""
	}
	return n.ID
}

// aliases returns the identifiers of the user that the account may lack.
func (n *naming) aliases() (all []string) {
	add := func(needed bool, alias string) {
		if needed && (n.known == nil || n.known.Origin != alias && !slices.Contains(n.known.Aliases, imports.OriginHash(alias))) {
			all = append(all, alias)
		}
	}
	add(n.successor, n.successorAlias())
	add(!n.successor && (n.mapped || n.Deleted), hashOf(n.Origin))
	add(n.renamable(), n.usernameAlias())
	add(n.renamable() && n.address() != "", n.addressAlias())
	return all
}

// unnamedBot returns the name of a Slack bot whose messages carry none, as release 0.4.0 chose it. It returns "" for other users.
func unnamedBot(u *source.User) string {
	if u.ID == "" || u.Origin != "slack:bot:"+u.ID+":" {
		return ""
	}
	return "Bot " + u.ID
}

// accountIndex finds accounts by the hash of their origin or of an alias.
type accountIndex map[string][]*imports.KnownAccount

func (x accountIndex) find(origin string) []*imports.KnownAccount {
	return x[imports.OriginHash(origin)]
}

const remappedFormat = `nothing was imported, because earlier imports used other or several accounts for some users, and history cannot be moved.
Use these lines in the file for --users, only one for each user:
  %s`

func (r *run) recognize(ctx context.Context, all *roster) (err error) {
	if r.Client == nil {
		return nil
	}
	if all.AccountsPage, err = ListAccounts(ctx, r.Client); err != nil {
		return err
	}
	index := accountIndex{}
	for i := range all.Users {
		k := &all.Users[i]
		for _, hash := range append([]string{imports.OriginHash(k.Origin)}, k.Aliases...) {
			index[hash] = append(index[hash], k)
		}
	}
	var remapped []string
	for _, n := range all.users {
		found := index.find(hashOf(n.Origin))
		if len(found) == 0 {
			found = index.find(n.successorAlias())
			n.successor = len(found) > 0
		}
		at := slices.IndexFunc(found, func(k *imports.KnownAccount) bool { return k.Deleted })
		if at < 0 {
			at = slices.IndexFunc(found, func(k *imports.KnownAccount) bool { return k.User == n.Account || !n.mapped && len(found) == 1 })
		}
		if at >= 0 {
			r.adopt(n, found[at])
			all.repeat = all.repeat || !n.Bot && !n.Unlisted // every workspace has the same Slackbot
			continue
		}
		for _, k := range found {
			remapped = append(remapped, mapLine(n, k.User))
		}
	}
	if err := doubt(remappedFormat, remapped); err != nil {
		return err
	}
	if err := all.checkReusedNames(index); err != nil {
		return err
	}
	return r.recognizeRenamed(all, index)
}

func (r *run) adopt(n *naming, k *imports.KnownAccount) {
	n.known, n.Account = k, k.User
	if k.Deleted {
		r.omitUser(n, deletedUser, k.User)
	}
}

const renamedFormat = `nothing was imported, because these Mattermost users resemble people of an earlier import, but have another username or email address.
If they are the same people, save these lines in a file, only one for each user, and pass it with --users:
  %s
For other people, write a new name after the comma`

// recognizeRenamed compares the remaining Mattermost users with the remaining accounts. The same address identifies a person, unless there
// is other evidence. The same name does not, because a newcomer can take the name of someone who has left.
func (r *run) recognizeRenamed(all *roster, index accountIndex) error {
	taken, rivals := map[chat.UserID]*naming{}, map[*imports.KnownAccount]int{}
	for _, n := range all.users {
		taken[n.Account] = n
		if n.known != nil {
			rivals[n.known]++
		}
	}
	var left []*imports.KnownAccount
	for i := range all.Users {
		if k := &all.Users[i]; rivals[k] == 0 && (len(k.Aliases) > 0 || !k.Tracked) {
			left = append(left, k)
		}
	}
	open := slices.DeleteFunc(slices.Clone(all.users), func(n *naming) bool { return n.known != nil || !n.renamable() })
	similar, sure := make([][]*imports.KnownAccount, len(open)), make([]bool, len(open))
	for i, n := range open {
		byAddress, byUsername, name := index.find(n.addressAlias()), index.find(n.usernameAlias()), accountName(n.User, 0)
		for _, k := range left {
			address, username := slices.Contains(byAddress, k), slices.Contains(byUsername, k)
			if len(k.Aliases) == 0 { // imported below feature level 5, probably under the username
				was := withoutNumber(k.User)
				address, username = k.Origin == hashOf(mattermostOrigin+string(was)+" "+n.address()), all.repeat && (was == name || k.User == name)
			}
			free := taken[k.User] == nil && (!n.mapped || k.Deleted && address) || k.User == n.Account
			if free && (address || username || all.repeat && (k.User == n.Account || k.Name != "" && k.Name == n.Name)) {
				stranger := k.Name != "" && k.Name != n.Name && n.Name != n.Username // the address may have passed to a newcomer
				similar[i], sure[i] = append(similar[i], k), address && !stranger || n.mapped || username && all.repeat && n.Email == "" && n.Inactive
				rivals[k]++
			}
		}
	}
	var doubts []string
	for i, n := range open {
		switch found := similar[i]; {
		case len(found) == 1 && sure[i] && (rivals[found[0]] == 1 || n.mapped):
			n.successor = true
			r.adopt(n, found[0])
		case len(found) == 1 && found[0].Deleted:
			r.omitUser(n, presumedDeleted, found[0].User)
		default:
			for _, k := range found {
				doubts = append(doubts, mapLine(n, k.User))
			}
		}
	}
	return doubt(renamedFormat, doubts)
}

// withoutNumber removes the suffix that [accountName] gives a namesake.
func withoutNumber(account chat.UserID) chat.UserID {
	if name, numbered := strings.CutSuffix(strings.TrimRight(string(account), "0123456789"), "-"); numbered {
		return chat.UserID(name)
	}
	return account
}

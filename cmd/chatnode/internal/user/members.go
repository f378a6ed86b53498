package user

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// open creates the conversation if it does not exist and `create` is true, and adds the given users as members. The
// result `fresh` reports whether the conversation was created. The result `left` is a non-fatal error that lists the
// users who could not be added.
func open(cmd *cobra.Command, c *client.Client, conv chat.ConvID, create bool, users []string) (fresh bool, left, err error) {
	ctx, cancel := requestContext(cmd)
	defer cancel()
	if create {
		if create, err = mayCreate(ctx, c, conv); err != nil {
			return false, nil, err
		}
	}
	if create {
		n := client.Conversation{Conv: conv, Policy: chat.AllHistory, Members: writers(users)}
		if other := chat.DirectPeer(conv, c.Welcome().User); other != "" {
			n = client.Conversation{Kind: chat.Direct, To: other}
			if chat.IsPrivate(conv) {
				n.Conv = conv
			}
		}
		made, err := createAgreed(ctx, c, n)
		if err == nil && !made.Dup {
			return true, nil, nil
		}
		if err != nil && chat.CodeOf(err) != chat.Exists {
			return false, nil, fmt.Errorf("%s was not created: %w", conv, err)
		}
	}
	if len(users) == 0 {
		return false, nil, nil
	}
	return false, invite(ctx, c, conv, users), nil
}

func writers(users []string) []chat.Change {
	changes := make([]chat.Change, len(users))
	for i, u := range users {
		changes[i] = chat.Change{User: chat.UserID(u), Role: chat.Writer}
	}
	return changes
}

// invite adds the users who are not yet members. It skips existing members, because adding them again would change
// their role. If one user cannot be added, the others in the same request are not added either, and the error lists them all.
func invite(ctx context.Context, c *client.Client, conv chat.ConvID, users []string) error {
	info, err := c.Info(ctx, conv)
	if chat.CodeOf(err) == chat.NotFound {
		return nil // the caller is not a member, which the next request will report
	}
	if err != nil {
		return fmt.Errorf("%s not added: %w", strings.Join(users, ", "), err)
	}
	var newcomers []string
	for _, change := range writers(users) {
		at, member := slices.BinarySearchFunc(info.Members, change.User, func(m chat.Member, u chat.UserID) int {
			return strings.Compare(string(m.User), string(u))
		})
		if at == len(info.Members) && info.MemberCount > len(info.Members) { // the member list is truncated before this user
			if member, _, err = findMember(ctx, c, conv, change.User); err != nil {
				return fmt.Errorf("%s not added: %w", strings.Join(users, ", "), err)
			}
		}
		if !member && !slices.Contains(newcomers, string(change.User)) {
			newcomers = append(newcomers, string(change.User))
		}
	}
	for len(newcomers) > 0 {
		n := min(len(newcomers), chat.MembersPerCommand)
		if _, err := c.ChangeMembers(ctx, conv, writers(newcomers[:n])...); err != nil && (n > 1 || chat.CodeOf(err) != chat.AlreadyMember) {
			return fmt.Errorf("%s not added: %w", strings.Join(newcomers, ", "), err)
		}
		newcomers = newcomers[n:]
	}
	return nil
}

// unknownMembers returns a warning about each new member whose name may be mistyped. It asks the member list first, because the server
// limits how many other unknown names a user may learn.
func unknownMembers(ctx context.Context, c *client.Client, conv chat.ConvID, users []string) (warnings []string) {
	if len(users) == 0 {
		return nil
	}
	others := slices.Clone(users)
	found, _ := c.FindMembers(ctx, client.MemberQuery{Conv: conv, Limit: chat.InfoMembersMax}) // whoever it omits is looked up
	for _, m := range found.Members {
		if name := string(m.User); m.Invited && slices.Contains(users, name) {
			warnings = append(warnings, fmt.Sprintf("no user named %s has signed in yet, so that name was only invited: check the spelling", name))
			others = slices.DeleteFunc(others, func(other string) bool { return other == name })
		}
	}
	return append(warnings, cli.UnknownUsers(ctx, c, others...)...)
}

// findMember reports whether a user is a member of a conversation of any size, and whether that member has no account yet.
func findMember(ctx context.Context, c *client.Client, conv chat.ConvID, user chat.UserID) (member, invited bool, err error) {
	for q := (client.MemberQuery{Conv: conv, Text: string(user), Limit: chat.InfoMembersMax}); ; q.Offset += q.Limit {
		found, err := c.FindMembers(ctx, q)
		for _, m := range found.Members {
			if m.User == user {
				return true, m.Invited, nil
			}
		}
		if err != nil || q.Offset+q.Limit >= found.Matches {
			return false, false, err
		}
	}
}

package user

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/wire"
)

// slashCommands runs the slash commands of the terminal client.
type slashCommands struct {
	app     *app
	c       *client.Client
	meter   meter
	mention *mentioner

	mu    sync.Mutex                  // guards roots
	roots map[chat.ConvID]client.Root // Merkle root of each conversation when it was first opened
}

var errMissingUser = errors.New("specify a user ID after the command")

// joinLines joins the lines of a slash command's output. It keeps user text within its line, where that text cannot pose as a message.
func joinLines(lines []string) string {
	for i := range lines {
		lines[i] = cli.OneLine(lines[i])
	}
	return strings.Join(lines, "\n")
}

// do runs a slash command and returns its output.
func (c *slashCommands) do(ctx context.Context, conv chat.ConvID, line string) (string, error) {
	name, rest, _ := strings.Cut(line, " ")
	users := strings.Fields(rest)
	switch name {
	case "/help":
		return slashHelp(strings.TrimSpace(rest))
	case "/who":
		return c.who(ctx, conv)
	case "/members":
		return c.findMembers(ctx, conv, strings.TrimSpace(rest))
	case "/people":
		return findPeople(ctx, c.c, client.PeopleQuery{Text: rest})
	case "/whois":
		return c.whois(ctx, users)
	case "/add", "/remove":
		if len(users) == 0 {
			return "", errMissingUser
		}
		if name == "/add" {
			return c.add(ctx, conv, users)
		}
		return "", c.removeMembers(ctx, conv, users)
	case "/attach":
		rest = strings.TrimSpace(rest)
		if len(users) > 0 && strings.Contains(users[0], "://") {
			return "", c.attach(ctx, conv, rest)
		}
		return c.attachFile(ctx, conv, rest)
	case "/download":
		return c.save(ctx, conv, strings.TrimSpace(rest))
	case "/open":
		return c.openFiles(ctx, conv, strings.TrimSpace(rest))
	case "/threads":
		return c.threads(ctx)
	case "/mentions":
		return c.mentions(ctx)
	case "/pins":
		return c.list(ctx, client.Query{Conv: conv, Pinned: true})
	case "/thread":
		return c.thread(ctx, conv, rest)
	case "/follow", "/unfollow":
		return c.follow(ctx, conv, rest, name == "/follow")
	case "/replies":
		return c.list(ctx, client.Query{Conv: conv, Answers: true})
	case "/notify":
		return c.notify(ctx, conv, strings.TrimSpace(rest))
	case "/reply", "/thread-reply", "/react", "/unreact", "/edit", "/delete", "/pin", "/unpin":
		return "", c.act(ctx, conv, name, rest)
	case "/forward", "/save-message", "/reactions", "/nopreview":
		return c.share(ctx, conv, name, rest)
	case "/search":
		return c.search(ctx, conv, strings.TrimSpace(rest))
	case "/encryption":
		return c.privacy(ctx, conv)
	case "/approve":
		return c.letIn(ctx, conv, users)
	case "/verify":
		return c.verify(ctx, conv)
	}
	return "", fmt.Errorf("unknown command %s: type /help for a list, or start with // to send a message that begins with a slash", name)
}

func (c *slashCommands) who(ctx context.Context, conv chat.ConvID) (string, error) {
	info, err := c.c.Info(ctx, conv)
	if err != nil {
		return "", err
	}
	var names []string
	for _, m := range info.Members {
		names = append(names, string(m.User))
	}
	if more := info.MemberCount - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more (search with /members WORDS)", more))
	}
	said := fmt.Sprintf("%s: %d entries, %d messages; members: %s", conv, info.Head, info.MsgNo, strings.Join(names, ", "))
	if there := c.there(ctx, conv, info.Members); there != "" {
		said += "\n" + there
	}
	return said, nil
}

// there describes the online status of the other members. It returns "" if no presence information is available.
func (c *slashCommands) there(ctx context.Context, conv chat.ConvID, members []chat.Member) string {
	var others []chat.UserID
	for _, m := range members {
		if m.User != c.c.Welcome().User && len(others) < wire.WatchedMax {
			others = append(others, m.User)
		}
	}
	var said []string
	for p, err := range c.c.WatchPresence(ctx, conv, others...) {
		if err != nil {
			return "" // presence is optional
		}
		for _, u := range p.Users {
			if seen := tui.Seen(u, time.Now()); seen != "" {
				said = append(said, string(u.User)+" "+seen)
			}
		}
		break
	}
	return strings.Join(said, ", ")
}

func (c *slashCommands) removeMembers(ctx context.Context, conv chat.ConvID, users []string) error {
	changes := writers(users)
	for i := range changes {
		changes[i].Role = chat.NoRole
	}
	_, err := c.c.ChangeMembers(ctx, conv, changes...)
	return err
}

// remember records the conversation's current Merkle root for /verify, unless one is already recorded.
func (c *slashCommands) remember(ctx context.Context, conv chat.ConvID) {
	c.mu.Lock()
	_, known := c.roots[conv]
	c.mu.Unlock()
	if known {
		return
	}
	info, err := c.c.Info(ctx, conv)
	if err != nil {
		return // /verify reports the missing root
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.roots == nil {
		c.roots = make(map[chat.ConvID]client.Root)
	}
	c.roots[conv] = client.Root{Size: info.Head, Hash: info.Root}
}

func (c *slashCommands) verify(ctx context.Context, conv chat.ConvID) (string, error) {
	c.mu.Lock()
	root := c.roots[conv]
	c.mu.Unlock()
	if root.Size == 0 {
		return "", errors.New("cannot verify the message history, because its Merkle root could not be fetched when you opened the conversation")
	}
	now, err := c.c.VerifyGrowth(ctx, conv, root)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("the first %d entries are unchanged; the conversation now has %d entries and Merkle root %x…", root.Size, now.Size, now.Hash[:8]), nil
}

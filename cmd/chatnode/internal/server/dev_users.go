package server

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
)

// The sample users and the sample conversation of a dev node.
const (
	devUser  chat.UserID = "ann" // the administrator
	devGuest chat.UserID = "bob"
	devHost  chat.UserID = "guide" // posts the introduction and then leaves the conversation

	devConv chat.ConvID = "welcome"
	devWait             = time.Minute
)

// welcome creates the sample users and their conversation if they do not exist yet. It returns lines to print, with a new
// single-use sign-in link for each user.
func welcome(ctx context.Context, n *node.Node, sampleMessages bool) (lines string, err error) {
	ctx, cancel := context.WithTimeout(ctx, devWait)
	defer cancel()
	base, scheme := n.Addresses().ClientURL(), n.Secret()
	c := &adminclient.Client{Base: base, Token: cli.OperatorTokens(scheme, n.Now)}
	for _, who := range []struct {
		user chat.UserID
		word string
	}{{devUser, "as ann"}, {devGuest, "as bob"}} { // the first becomes the administrator
		var answer admin.UserAnswer
		req := admin.UserRequest{User: who.user, Ticket: true}
		err := c.Post(ctx, adminclient.UsersPath, req, &answer)
		if chat.CodeOf(err) == chat.Exists {
			err = c.Post(ctx, adminclient.UsersPath+"/reset", req, &answer)
		}
		switch chat.CodeOf(err) {
		case chat.OK:
		case chat.NotFound, chat.Forbidden:
			continue // the sample user has been deleted or disabled
		default:
			return "", err
		}
		// The link opens the sample conversation, so that the user can send a message right away.
		link := strings.Replace(cli.Link(base, cli.LinkTicket, answer.Ticket), "/#", "/c/"+string(devConv)+"#", 1)
		lines += fmt.Sprintf("  %s   %s\n", who.word, link)
	}
	lines += "           Open each link in a separate browser profile or private window. A link works only once.\n"
	return lines, greet(ctx, base, scheme, n.Now(), sampleMessages)
}

// Package user has the commands for chat users: signing in, conversations, messages, attachments, exports and the terminal client.
package user

import (
	"bufio"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// app is the receiver of this package's commands.
type app struct {
	*cli.App
	input *bufio.Reader // see [app.lines]
}

// Commands declares the commands of this package.
func Commands(shared *cli.App) []cli.Command {
	a := &app{App: shared}
	return []cli.Command{
		{New: a.exportCommand, Heading: "Backup"},
		{New: a.loginCommand, Heading: "Chat"},
		{New: a.chatCommand, Heading: "Chat"},
		{New: a.sendCommand, Heading: "Chat"},
		{New: a.tailCommand, Heading: "Chat"},
		{New: a.mcpCommand, Heading: "Chat"},
		{New: cli.Noun("conversation", "Create, join, search and moderate conversations", "  chatnode conversation create tea"), Heading: "Chat"},
		{New: cli.Noun("account", "Register, sign out, and manage your account and devices", "  chatnode account whoami"), Heading: "Chat"},

		{New: a.registerCommand, Under: "account"},
		{New: a.logoutCommand, Under: "account"},
		{New: a.whoamiCommand, Under: "account"},
		{New: a.passwordCommand, Under: "account"},
		{New: a.forgotPasswordCommand, Under: "account"},
		{New: a.twoFactorCommand, Under: "account"},
		{New: a.sessionsCommand, Under: "account"},
		{New: a.emailCommand, Under: "account"},
		{New: a.deviceCommand, Under: "account"},
		{New: a.profileCommand, Under: "account"},
		{New: a.webhookCommand, Under: "account"},
		{New: a.deleteAccountCommand, Under: "account"},

		{New: a.peopleCommand, Under: "workspace"},
		{New: a.webClientCommand, Under: "workspace"},

		{New: a.createCommand, Under: "conversation", Heading: "General"},
		{New: a.renameCommand, Under: "conversation", Heading: "General"},
		{New: a.updateCommand, Under: "conversation", Heading: "General"},
		{New: a.archiveCommand, Under: "conversation", Heading: "General"},
		{New: a.deleteCommand, Under: "conversation", Heading: "General"},
		{New: a.searchCommand, Under: "conversation", Heading: "General"},
		{New: a.filesCommand, Under: "conversation", Heading: "General"},
		{New: a.incomingWebhookCommand, Under: "conversation", Heading: "General"},
		{New: a.channelsCommand, Under: "conversation", Heading: "Membership"},
		{New: a.joinChannelCommand, Under: "conversation", Heading: "Membership"},
		{New: a.leaveCommand, Under: "conversation", Heading: "Membership"},
		{New: a.inviteCommand, Under: "conversation", Heading: "Membership"},
		{New: a.invitesCommand, Under: "conversation", Heading: "Membership"},
		{New: a.acceptCommand, Under: "conversation", Heading: "Membership"},
		{New: a.transferOwnershipCommand, Under: "conversation", Heading: "Membership"},
		{New: a.reportCommand, Under: "conversation", Heading: "Moderation"},
		{New: a.eraseAllCommand, Under: "conversation", Heading: "Moderation"},
		{New: a.banCommand, Under: "conversation", Heading: "Moderation"},
		{New: a.unbanCommand, Under: "conversation", Heading: "Moderation"},
		{New: a.restrictCommand, Under: "conversation", Heading: "Moderation"},
		{New: a.unrestrictCommand, Under: "conversation", Heading: "Moderation"},
		{New: a.restrictionsCommand, Under: "conversation", Heading: "Moderation"},
	}
}

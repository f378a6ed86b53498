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

		{New: a.registerCommand, Under: "account", Was: "register"},
		{New: a.logoutCommand, Under: "account", Was: "logout"},
		{New: a.whoamiCommand, Under: "account", Was: "whoami"},
		{New: a.passwordCommand, Under: "account", Was: "password"},
		{New: a.forgotPasswordCommand, Under: "account", Was: "forgot-password"},
		{New: a.twoFactorCommand, Under: "account"},
		{New: a.sessionsCommand, Under: "account", Was: "sessions"},
		{New: a.emailCommand, Under: "account", Was: "email"},
		{New: a.deviceCommand, Under: "account", Was: "device"},
		{New: a.profileCommand, Under: "account", Was: "profile"},
		{New: a.webhookCommand, Under: "account", Was: "webhook"},
		{New: a.deleteAccountCommand, Under: "account", Was: "delete-account"},

		{New: a.peopleCommand, Under: "workspace", Was: "people"},
		{New: a.webClientCommand, Under: "workspace", Was: "web-client"},

		{New: a.createCommand, Under: "conversation", Heading: "General", Was: "create"},
		{New: a.renameCommand, Under: "conversation", Heading: "General", Was: "rename"},
		{New: a.updateCommand, Under: "conversation", Heading: "General", Was: "update"},
		{New: a.archiveCommand, Under: "conversation", Heading: "General", Was: "archive"},
		{New: a.deleteCommand, Under: "conversation", Heading: "General", Was: "delete"},
		{New: a.searchCommand, Under: "conversation", Heading: "General", Was: "search"},
		{New: a.filesCommand, Under: "conversation", Heading: "General", Was: "files"},
		{New: a.incomingWebhookCommand, Under: "conversation", Heading: "General", Was: "incoming-webhook"},
		{New: a.channelsCommand, Under: "conversation", Heading: "Membership", Was: "channels"},
		{New: a.joinChannelCommand, Under: "conversation", Heading: "Membership", Was: "join-channel"},
		{New: a.leaveCommand, Under: "conversation", Heading: "Membership", Was: "leave"},
		{New: a.inviteCommand, Under: "conversation", Heading: "Membership", Was: "invite"},
		{New: a.invitesCommand, Under: "conversation", Heading: "Membership", Was: "invites"},
		{New: a.acceptCommand, Under: "conversation", Heading: "Membership", Was: "accept"},
		{New: a.transferOwnershipCommand, Under: "conversation", Heading: "Membership", Was: "transfer-ownership"},
		{New: a.reportCommand, Under: "conversation", Heading: "Moderation", Was: "report"},
		{New: a.eraseAllCommand, Under: "conversation", Heading: "Moderation", Was: "erase-all"},
		{New: a.banCommand, Under: "conversation", Heading: "Moderation", Was: "ban"},
		{New: a.unbanCommand, Under: "conversation", Heading: "Moderation", Was: "unban"},
		{New: a.restrictCommand, Under: "conversation", Heading: "Moderation", Was: "restrict"},
		{New: a.unrestrictCommand, Under: "conversation", Heading: "Moderation", Was: "unrestrict"},
		{New: a.restrictionsCommand, Under: "conversation", Heading: "Moderation", Was: "restrictions"},
	}
}

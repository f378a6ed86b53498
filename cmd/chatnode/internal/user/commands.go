// Package user has the commands for chat users: signing in, conversations, messages, attachments, exports and the terminal client.
package user

import (
	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// app is the receiver of this package's commands.
type app struct{ *cli.App }

// AccountCommands returns the commands that manage the user's own account, sessions and devices.
func AccountCommands(shared *cli.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{
		a.registerCommand(), a.loginCommand(), a.logoutCommand(), a.whoamiCommand(), a.passwordCommand(), a.sessionsCommand(),
		a.emailCommand(), a.forgotPasswordCommand(), a.deviceCommand(), a.profileCommand(), a.deleteAccountCommand(),
	}
}

// ChatCommands returns the commands that read and change conversations.
func ChatCommands(shared *cli.App) []*cobra.Command {
	a := &app{shared}
	return append([]*cobra.Command{
		a.chatCommand(), a.sendCommand(), a.tailCommand(), a.filesCommand(), a.searchCommand(), a.peopleCommand(), a.createCommand(), a.renameCommand(),
		a.reportCommand(), a.eraseAllCommand(),
		a.channelsCommand(), a.joinChannelCommand(), a.leaveCommand(), a.archiveCommand(),
		a.updateCommand(), a.inviteCommand(), a.acceptCommand(), a.transferOwnershipCommand(), a.deleteCommand(), a.webhookCommand(), a.webClientCommand(),
		a.incomingWebhookCommand(),
	}, a.moderationCommands()...)
}

// ExportCommand returns the command that writes and verifies exports.
func ExportCommand(shared *cli.App) *cobra.Command { return (&app{shared}).exportCommand() }

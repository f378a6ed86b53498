// Package admin has the commands for operators: they manage a cluster, its backups and its user accounts.
package admin

import (
	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// app is the receiver of this package's commands.
type app struct{ *cli.App }

// Commands declares the commands of this package.
func Commands(shared *cli.App) []cli.Command {
	a := &app{shared}
	return []cli.Command{
		{New: a.initCommand, Heading: "Cluster"},
		{New: a.statusCommand, Heading: "Cluster"},
		{New: a.nodesCommand, Heading: "Cluster"},
		{New: a.groupsCommand, Heading: "Cluster"},
		{New: a.upgradeCommand, Heading: "Cluster"},
		{New: cli.Noun("cluster", "Manage join tokens, certificates, webhooks and diagnostics", "  chatnode cluster join-token create"), Heading: "Cluster"},
		{New: a.backupCommand, Heading: "Backup"},
		{New: a.restoreCommand, Heading: "Backup"},
		{New: a.recoverCommand, Heading: "Backup"},
		{New: a.importCommand, Heading: "Backup"},
		{New: a.userCommand, Heading: "Workspace"},
		{New: a.tokenCommand, Heading: "Workspace"},
		{New: a.channelCommand, Heading: "Workspace"},
		{New: a.workspaceCommand, Heading: "Workspace"},

		{New: a.addNodeCommand, Under: "nodes"},
		{New: a.drainCommand, Under: "nodes"},
		{New: a.removeCommand, Under: "nodes"},
		{New: a.transferLeadershipCommand, Under: "groups"},
		{New: a.preferZoneCommand, Under: "groups"},

		{New: a.joinTokenCommand, Under: "cluster"},
		{New: a.certsCommand, Under: "cluster"},
		{New: a.auditCommand, Under: "cluster"},
		{New: a.debugCommand, Under: "cluster"},
		{New: a.changesCommand, Under: "cluster"},
		{New: a.clusterWebhookCommand, Under: "cluster"},
		{New: a.testEmailCommand, Under: "cluster"},

		{New: a.twoFactorPolicyCommand, Under: "workspace"},
		{New: a.reportsCommand, Under: "workspace"},
		{New: a.scimCommand, Under: "workspace"},
		{New: a.userGroupCommand, Under: "workspace"},
		{New: a.emojiCommand, Under: "workspace"},
		{New: a.conversationsCommand, Under: "workspace"},

		// Strings that cannot change name these without "cluster": replicated results in fsm/meta, and installed configuration files.
		{New: hidden(a.joinTokenCommand)},
		{New: hidden(a.certsCommand)},
		{New: hidden(a.testEmailCommand)},
	}
}

func hidden(build func() *cobra.Command) func() *cobra.Command {
	return func() *cobra.Command {
		cmd := build()
		cmd.Hidden = true
		return cmd
	}
}

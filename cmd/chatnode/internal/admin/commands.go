// Package admin has the commands for operators: they manage a cluster, its backups and its user accounts.
package admin

import (
	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// app is the receiver of this package's commands.
type app struct{ *cli.App }

// ClusterCommands returns the commands that inspect and change a running cluster.
func ClusterCommands(shared *cli.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{
		a.initCommand(), a.statusCommand(), a.nodesCommand(), a.groupsCommand(), a.transferLeadershipCommand(), a.drainCommand(),
		a.removeCommand(), a.upgradeCommand(), a.joinTokenCommand(), a.certsCommand(), a.auditCommand(), a.debugCommand(),
		a.changesCommand(), a.clusterWebhookCommand(), a.testEmailCommand(), a.workspaceCommand(),
	}
}

// BackupCommands returns the commands for backups, disaster recovery and imports.
func BackupCommands(shared *cli.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{
		a.backupCommand(), a.restoreCommand(), a.recoverCommand(), a.importCommand(),
	}
}

// UserCommands returns the commands that manage other users' accounts and tokens.
func UserCommands(shared *cli.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{
		a.userCommand(), a.tokenCommand(), a.conversationsCommand(),
		a.reportsCommand(),
		a.channelCommand(), a.scimCommand(), a.emojiCommand(),
	}
}

// Package admin has the commands for operators: they manage a cluster, its backups and its user accounts.
package admin

import "github.com/chatnode/chatnode/cmd/chatnode/internal/cli"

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
		{New: a.drainCommand, Under: "nodes", Was: "drain"},
		{New: a.removeCommand, Under: "nodes", Was: "remove"},
		{New: a.transferLeadershipCommand, Under: "groups", Was: "transfer-leadership"},
		{New: a.preferZoneCommand, Under: "groups"},

		{New: a.joinTokenCommand, Under: "cluster", Was: "join-token"},
		{New: a.certsCommand, Under: "cluster", Was: "certs"},
		{New: a.auditCommand, Under: "cluster", Was: "audit"},
		{New: a.debugCommand, Under: "cluster", Was: "debug"},
		{New: a.changesCommand, Under: "cluster", Was: "changes"},
		{New: a.clusterWebhookCommand, Under: "cluster", Was: "cluster-webhook"},
		{New: a.testEmailCommand, Under: "cluster", Was: "test-email"},

		{New: a.twoFactorPolicyCommand, Under: "workspace"},
		{New: a.reportsCommand, Under: "workspace", Was: "reports"},
		{New: a.scimCommand, Under: "workspace", Was: "scim"},
		{New: a.userGroupCommand, Under: "workspace"},
		{New: a.emojiCommand, Under: "workspace", Was: "emoji"},
		{New: a.conversationsCommand, Under: "workspace", Was: "conversations"},
	}
}

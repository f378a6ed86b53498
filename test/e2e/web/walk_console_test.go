//go:build e2e

package web

import "fmt"

func tourConsole(s screen) {
	s.see("#password")
	s.tap("consoleSignIn.useToken")
	s.fill("#token", "x0")
	s.show("form .btn.main", ".error")
	s.fill("#token", s.walk.cluster.AdminToken(s.t))
	s.show("form .btn.main", ".verdict")
	for _, page := range [][2]string{
		{"nodes/n1", ".facts"},
		{"groups", ".map"},
		{"traffic", ".plot"},
		{"people", "consoleUsers.manageLabel"},
		{"channels", `a[href$="/x2"]`},
		{"scim", "consoleScim.empty"},
		{"reports", ".report"},
		{"files", "consoleFiles.stored"},
		{"emoji", "consoleEmoji.empty"},
		{"email", "consoleEmail.off"},
		{"calls", "consoleCalls.needsAccount"},
		{"workspace", "consoleWorkspace.uploadLogo"},
		{"security", "consoleSecurity.effect"},
		{"events", ".log td"},
		{"conversations", ".lookup"},
	} {
		s.goTo("/console/"+page[0], page[1])
	}
	if run[bool](s.person, `!!document.querySelector(".menu-toggle").offsetParent`) {
		s.show("console.menu", "nav.open")
		s.tap("console.menu")
	}
	s.fill(".lookup input", "x1")
	s.show("consoleConversations.lookUp", ".facts")
	s.goTo("/console/emoji", "consoleEmoji.empty")
	s.dialog("consoleEmoji.add", "#image")
	s.goTo("/console/user-groups", "consoleUserGroups.empty")
	s.dialog("consoleUserGroups.create", "#handle")
}

func tourConsoleUsers(s screen) {
	for _, item := range [][2]string{
		{"consoleUsers.sessionsAction", "dialog td"},
		{"consoleUsers.resetAction", "consoleUsers.resetEffect"},
		{"consoleUsers.changeRoleAction", "#role"},
		{"consoleUsers.disableAction", "consoleUsers.disableEffect"},
		{"consoleUsers.deleteAction", "#word"},
	} {
		s.show(`.acts [aria-label*="ann"]`, ".steps")
		s.dialog(item[0], item[1])
	}
	s.show("consoleUsers.inviteAction", "consoleUsers.inviteEffect")
	s.dialog("consoleUsers.createLink", "dialog textarea")
	s.show("consoleKeys.createBotAction", "#bot")
	s.fill("#bot", "x6")
	s.dialog("dialog .btn.main:enabled", "dialog textarea")
	s.show(`.acts [aria-label*="x6"]`, ".steps")
	s.dialog("consoleKeys.listAction", "dialog td")

	s.goTo("/console/reports", ".report")
	s.show("consoleReports.takeAction", "consoleReports.deleteWarning")
	s.show("consoleReports.resolve", "consoleReports.noneOpen")
	s.show(".seg button:last-child", ".report .tag")
}

func tourConsoleChannels(s screen) {
	s.dialog("consoleChannels.createAction", "#title")
	s.show(`a[href$="/x2"]`, "consoleChannels.changeRoleOf")
	s.dialog("consoleChannels.addMemberAction", "#member")
	s.dialog("consoleChannels.changeRoleOf", "#role")
	s.dialog("consoleChannels.removeLabel", "consoleChannels.removeEffect")
	s.dialog("consoleChannels.setDefaultAction", "consoleChannels.setDefaultEffect")
	s.dialog("consoleChannels.makePrivateAction", "consoleChannels.makePrivateEffect")

	n := s.walk.cluster.Nodes[0]
	user := provision(s.t, n, "/Users", `{"userName": "x7", "displayName": "Ελένη"}`)
	provision(s.t, n, "/Groups", fmt.Sprintf(`{"displayName": "Μηχανικοί", "members": [{"value": %q}]}`, user))
	s.goTo("/console/scim", "consoleScim.mapAction")
	s.show("consoleScim.mapAction", "#channel")
	s.fill("#channel", "x2")
	s.show("dialog .btn.main:enabled", ".mappings")
	s.dialog("consoleScim.unmapAction", "consoleScim.unmapEffect")
}

// tourConsoleCluster kills a node, so it must be the last tour.
func tourConsoleCluster(s screen) {
	s.dialog("consoleGroups.addAction", "consoleGroups.addEffect")
	s.goTo("/console/nodes/n1", ".facts")
	s.dialog("consoleNodes.drainAction", "consoleNodes.drainEffect")
	s.dialog("console.removeAction", "#word")
	s.walk.cluster.Nodes[2].Kill(s.t)
	s.goTo("/console/nodes/n3", "consoleNodes.recoverable")
	s.goTo("/console", ".todo li")
	s.goTo("/console/groups", ".cell.lost")
}

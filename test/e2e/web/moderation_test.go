//go:build e2e

package web

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// team is a cluster of three nodes with the public channels General, which is a default channel, and Design.
type team struct {
	*clustertest.Cluster
	owner *client.Client // of both channels
	link  string         // an invite link to Design
}

func startTeam(t *testing.T) team {
	t.Helper()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2, Args: []string{"--auth-registration", "open"}})
	owner, err := client.Dial(t.Context(), c.Addrs(), client.StaticToken(c.Token(t, "ida")), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = owner.Close() })
	for conv, title := range map[chat.ConvID]string{"general": "General", "design": "Design"} {
		_, created := owner.Create(t.Context(), client.Conversation{Conv: conv, Kind: chat.Channel, Title: title, Listed: true})
		_, sent := owner.Send(t.Context(), client.Message{Conv: conv, Text: "Welcome to " + title})
		if err := errors.Join(created, sent); err != nil {
			t.Fatal(err)
		}
	}
	invitation, err := owner.Invite(t.Context(), client.Invitation{Conv: "design", Uses: 10, Member: true})
	if err != nil {
		t.Fatal(err)
	}
	tm := team{c, owner, "/#join=design/" + invitation.Code}
	tm.cli(t, c.Nodes[0], "channel", "default", "general")
	return tm
}

// cli runs a command with the auth secret, and returns its output.
func (tm team) cli(t *testing.T, n *clustertest.Node, args ...string) string {
	t.Helper()
	out, stderr, code := clustertest.Run(t, append(args, "--addr", n.URL(), "--auth-secret-file", tm.SecretFile())...)
	if code != 0 {
		t.Fatalf("chatnode %v exits with status %d: %s", args, code, stderr)
	}
	return out
}

// leaderOf returns the node that leads a conversation's Raft group, and another node.
func (tm team) leaderOf(t *testing.T, conv string) (leader, other *clustertest.Node) {
	t.Helper()
	var report admin.ConversationReport
	b, err := tm.Get(tm.Nodes[0].URL()+admin.ConversationPath+"/"+conv, tm.AdminToken(t))
	if err := errors.Join(err, json.Unmarshal(b, &report)); err != nil {
		t.Fatal(err)
	}
	if leader = tm.Leader(t, report.Group); leader == tm.Nodes[0] {
		return leader, tm.Nodes[1]
	}
	return leader, tm.Nodes[0]
}

// review checks the accessibility of the current screen, and saves screenshots of it.
func (p *person) review(name string) {
	p.t.Helper()
	accessible(p)
	writer{person: p}.shots(name)
}

// A member puts spam on a button, and changes the label between two reports. The console and the CLI show both labels.
func TestModeratorsSeeReportedButtons(t *testing.T) {
	t.Parallel()
	browser, tm := chromium(t), startTeam(t)
	n := tm.Nodes[0]
	buttons := func(label string) []chat.Button { return []chat.Button{{Label: label, Value: "v"}} }
	sent, err := tm.owner.Send(t.Context(), client.Message{Conv: "design", Text: "Hello", Buttons: buttons("Cheap watches")})
	if err != nil {
		t.Fatal(err)
	}
	if err := tm.owner.Report(t.Context(), "design", sent.Seq, ""); err != nil {
		t.Fatal(err)
	}
	if _, err := tm.owner.EditMessage(t.Context(), "design", sent.Seq, client.Revision{Text: "Hello", Buttons: buttons("Cheap pills")}); err != nil {
		t.Fatal(err)
	}
	if err := tm.owner.Report(t.Context(), "design", sent.Seq, ""); err != nil {
		t.Fatal(err)
	}

	ops := open(browser, t, n.URL()+"/console/reports", laptop())
	call[bool](ops, "press", ".btn", "Use a token")
	call[bool](ops, "fill", "#token", tm.AdminToken(t))
	call[bool](ops, "press", ".btn.main", "Open the console")
	out := tm.cli(t, n, "workspace", "reports")
	for _, label := range []string{"Cheap watches", "Cheap pills"} {
		call[string](ops, "says", ".report", label)
		if !strings.Contains(out, label) {
			t.Errorf("chatnode workspace reports omits %q:\n%s", label, out)
		}
	}
}

// TestTeamStory follows a new user and a spammer through default channels, the directory, a report and a ban. The leader of the channel's
// Raft group is killed between the report and the ban.
func TestTeamStory(t *testing.T) {
	t.Parallel()
	browser, tm := chromium(t), startTeam(t)
	leader, n := tm.leaderOf(t, "design")

	eve := open(browser, t, n.URL()+"/", laptop())
	call[bool](eve, "register", "eve")
	eve.visitInPlace(n.URL()+"/", n.URL()+tm.link)
	call[bool](eve, "press", "dialog button", "Join")
	call[string](eve, "says", ".who", "Design")
	call[bool](eve, "write", "Cheap watches", "Cheap pills")

	ann := open(browser, t, n.URL()+"/", laptop())
	call[bool](ann, "register", "ann")
	call[bool](ann, "open", "General")
	call[bool](ann, "press", `[aria-label="Browse channels"]`, "")
	call[bool](ann, "fill", ".browse input", "des")
	call[bool](ann, "press", `[aria-label="Join Design"]`, "")
	call[string](ann, "says", ".msg", "Welcome to Design")
	call[bool](ann, "choose", "Cheap pills", "Report")
	call[bool](ann, "fill", "#reason", "<b>Spam</b>")
	ann.review("moderation report")
	call[bool](ann, "press", "dialog button", "Report")
	call[string](ann, "says", "dialog", "Report sent")
	call[bool](ann, "press", "dialog button", "Done")

	boss := open(browser, t, n.URL()+"/", laptop())
	call[bool](boss, "register", "boss")
	tm.cli(t, n, "user", "admin", "boss")
	boss = open(browser, t, n.URL()+"/", laptop()) // a new session has the rights at once
	call[bool](boss, "fill", "#user", "boss")
	call[bool](boss, "fill", "#password", "correct horse")
	call[bool](boss, "press", "form .btn.main", "")
	call[string](boss, "says", ".tip.reports", "Open reports: 1")
	boss.review("moderation open reports")

	leader.Kill(t)

	ops := open(browser, t, n.URL()+"/console", laptop())
	call[bool](ops, "press", ".btn", "Use a token")
	call[bool](ops, "fill", "#token", tm.AdminToken(t))
	call[bool](ops, "press", ".btn.main", "Open the console")
	call[string](ops, "says", `a[href="/console/reports"] .badge`, "1")
	call[bool](ops, "press", `a[href="/console/reports"]`, "")
	call[string](ops, "says", ".report h2", "Design")
	call[string](ops, "says", ".report blockquote", "Cheap pills")
	call[string](ops, "says", ".report li", "<b>Spam</b>")
	ops.review("moderation queue")
	call[bool](ops, "press", ".report button", "Take action")
	for _, action := range []string{"#ban", "#delete_all", "#revoke_link"} {
		call[bool](ops, "press", action, "")
	}
	ops.review("moderation actions")
	call[bool](ops, "press", "dialog button", "Resolve report")
	call[string](ops, "says", "main", "No open reports")
	call[bool](ops, "gone", `a[href="/console/reports"] .badge`)
	if out := tm.cli(t, n, "workspace", "reports", "--resolved"); !strings.Contains(out, "revoke_link ban delete_message delete_all") {
		t.Errorf("chatnode workspace reports --resolved prints:\n%s", out)
	}

	call[string](ann, "says", ".system", "banned eve")
	writer{person: ann}.expects(".log", "wholeText(e).includes('Cheap')", "false")
	for range 2 { // the second time after a reload
		call[string](eve, "says", ".closed", "You are banned")
		call[bool](eve, "gone", ".log .msg, .composer, .join-bar")
		eve.visit(n.URL() + "/c/design")
	}
	call[string](eve, "says", ".closed", "You are banned")
	eve.review("moderation banned")
	eve.visitInPlace(n.URL()+"/", n.URL()+tm.link)
	call[string](eve, "says", "dialog", "has expired")

	t.Run("a channel admin moderates", func(t *testing.T) { tm.moderateInChat(within(t, ann), within(t, eve), n) })
}

// moderateInChat makes ann an admin of Design. She unbans eve, invites her again, restricts her and bans her.
func (tm team) moderateInChat(ann, eve *person, n *clustertest.Node) {
	t := ann.t
	if _, err := tm.owner.ChangeMembers(t.Context(), "design", chat.Change{User: "ann", Role: chat.Admin}); err != nil {
		t.Fatal(err)
	}
	links := func() string {
		all, err := tm.owner.InviteLinks(t.Context(), "design")
		return fmt.Sprint(len(all), err)
	}
	call[bool](ann, "press", ".who", "")
	call[bool](ann, "press", ".side .rowb", "Banned and restricted users")
	call[string](ann, "says", ".records li", "eve")
	ann.review("moderation list")
	call[bool](ann, "press", ".records button", "Unban")
	call[string](ann, "says", "dialog", "No one is banned")
	call[bool](ann, "press", "dialog button", "Done")
	call[bool](ann, "gone", "dialog")

	call[bool](ann, "press", ".side .rowb", "Invite links")
	call[bool](ann, "press", "dialog button", "Create link")
	link := call[string](ann, "filled", "#link")
	call[string](ann, "says", ".records li", "uses left")
	ann.review("moderation links")
	if got := links(); got != "1 <nil>" {
		t.Errorf("opening the dialog and creating one link results in %s links", got)
	}
	call[bool](ann, "press", "dialog button", "Done")
	eve.visitInPlace(n.URL()+"/", link)
	call[bool](eve, "press", "dialog button", "Join")
	call[string](eve, "says", ".who", "Design")
	call[bool](eve, "write", "Cheap flights")

	call[bool](ann, "choose", "Cheap flights", "View profile")
	call[bool](ann, "press", ".person .rowb", "Restrict from posting")
	call[bool](ann, "fill", "#reason", "No advertising")
	ann.review("moderation restrict")
	call[bool](ann, "press", "dialog button", "Restrict")
	call[string](eve, "says", ".closed", "restricted you from posting until")
	call[string](eve, "says", ".closed", "No advertising")
	eve.review("moderation restricted")
	if out := tm.cli(t, n, "conversation", "restrictions", "design", "--user", "ida"); !strings.Contains(out, "No advertising") {
		t.Errorf("chatnode conversation restrictions prints:\n%s", out)
	}
	tm.cli(t, n, "conversation", "restrict", "design", "eve", "--for", "1s", "--user", "ida")
	call[bool](eve, "write", "Cheap hotels") // the composer returns when the restriction expires

	call[bool](ann, "choose", "Cheap hotels", "Ban sender")
	call[string](ann, "says", "dialog", "Revoke the invite link")
	call[bool](ann, "press", "#erase", "")
	ann.review("moderation ban")
	call[bool](ann, "press", "dialog button", "Ban")
	call[bool](ann, "gone", "dialog")
	writer{person: ann}.expects(".log", "wholeText(e).includes('Cheap')", "false")
	call[string](eve, "says", ".closed", "You are banned")
	if got := links(); got != "0 <nil>" {
		t.Errorf("after the ban, there are %s links", got)
	}
}

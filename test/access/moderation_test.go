package access

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/wire"
)

// moderating is one scenario of [TestModeration].
type moderating struct {
	*testing.T
	*cluster
	app *backend.Client
}

func TestModeration(t *testing.T) {
	t.Parallel()
	c := start(t)
	app, err := backend.New(backend.Config{Addresses: []string{c.url}, Secret: []byte(secret)})
	if err != nil {
		t.Fatal(err)
	}
	for name, scenario := range map[string]func(moderating){
		"a ban ends every request": moderating.banEndsEveryRequest, "a ban ends live access": moderating.banEndsLiveAccess,
		"restriction": moderating.restriction, "report queue": moderating.reportQueue, "deleted user": moderating.deletedUser,
		"blocked mentions": moderating.blockedMentions, "succession": moderating.succession, "inbox": moderating.inbox,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenario(moderating{t, c, app})
		})
	}
}

// ok fails the test if the last result of a call is an error.
func (m moderating) ok(results ...any) {
	m.Helper()
	if err, failed := results[len(results)-1].(error); failed {
		m.Fatal(err)
	}
}

func (m moderating) equal(what string, got, want any) {
	m.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		m.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func code[T any](_ T, err error) chat.Code { return chat.CodeOf(err) }

// banEndsEveryRequest bans a user of every role, and then tries every request of the access tables as that user.
func (m moderating) banEndsEveryRequest() {
	// These requests change only the user's own conversation list.
	harmless := []string{"read to 6", "pin", "mute", "only mentions"}
	for _, k := range kinds()[:3] {
		_, rows := parse(m.T, k.table)
		for _, user := range []string{"abe", "wes", "rae", "bob", "fay", "eve"} {
			conv := m.room(m.T, &k)
			m.must(m.T, "ann", conv, &verb{"PUT", "/v1/conversations/{conv}/bans/" + user, "", `{}`, ""})
			for _, r := range rows {
				v := verbs[r.verb]
				for transport, ask := range transports {
					if v.path == "" && transport == "http" || v.frame == "" && transport == "ws" || slices.Contains(harmless, r.verb) {
						continue
					}
					if got := ask(m.cluster, m.T, user, conv, newID(), &v); !slices.Contains([]string{"not_found", "forbidden", "invalid"}, got.outcome) {
						m.Errorf("%s by %s, who is banned from a %s, over %s: %s", r.verb, user, k.name, transport, got.raw)
					}
				}
			}
			m.refused(m.T, "ann", conv, changing(`{"user":"`+user+`","role":"writer"}`), "is banned")
		}
	}
}

func (m moderating) banEndsLiveAccess() {
	ctx, owner := m.Context(), m.sdk(m.T, "live-owner")
	m.ok(owner.Create(ctx, client.Conversation{Conv: "live", Kind: chat.Channel, Title: "Live", Listed: true}))
	file, err := owner.Upload(ctx, client.Upload{Conv: "live", Name: "recipe.txt", Data: strings.NewReader("recipe"), Size: 6})
	m.ok(err)
	m.ok(owner.Send(ctx, client.Message{Conv: "live", Text: "oolong", Attachments: []chat.Attachment{file}}))
	for user, joins := range map[chat.UserID]bool{"live-member": true, "live-visitor": false} {
		sdk := m.sdk(m.T, string(user))
		if joins {
			m.ok(sdk.Join(ctx, "live"))
		}
		sub, err := sdk.Subscribe("live", 1)
		m.ok(err)
		m.ok(sub.Next(ctx))
		download := func() int {
			return m.statusOf(m.T, m.token(m.T, string(user)), http.MethodGet, "/v1/files/live/"+file.File, "", nil)
		}
		hits := func(query string) int {
			var found struct{ Hits []any }
			m.statusOf(m.T, m.token(m.T, string(user)), http.MethodGet, "/v1/search?q=oolong"+query, "", &found)
			return len(found.Hits)
		}
		m.equal("before the ban", []int{download(), hits("&conv=live")}, []int{http.StatusOK, 1})

		m.ok(m.app.Ban(ctx, "live", user, "spam")) // the application is not a member
		wait.True(m.T, "the subscription ends", func() bool { return sub.Err() != nil })
		m.equal("after the ban", []any{download() == http.StatusOK, hits("&conv=live"), hits("")}, []any{false, 0, 0})
		m.equal("joining", code(sdk.Join(ctx, "live")), chat.Forbidden)
		own, _, err := sdk.RestrictionOf(ctx, "live", user)
		m.equal("the user's own ban", []any{own.Banned, own.Reason, err}, []any{true, "spam", nil})

		m.ok(owner.Unban(ctx, "live", user))
		m.ok(sdk.Join(ctx, "live"))
	}
}

func (m moderating) restriction() {
	ctx, owner, user := m.Context(), m.sdk(m.T, "quiet-owner"), m.sdk(m.T, "quiet-user")
	members := chat.Permissions{Invite: chat.PermitMembers}
	m.ok(owner.Create(ctx, client.Conversation{Conv: "quiet", Kind: chat.Channel, Title: "Quiet", Listed: true, Permissions: members}))
	m.ok(owner.Restrict(ctx, "quiet", "quiet-user", time.Hour, "cool down"))
	link, err := owner.Invite(ctx, client.Invitation{Conv: "quiet", Uses: 5})
	m.ok(err)
	self, hello := chat.Change{User: "quiet-user", Role: chat.Writer}, client.Message{Conv: "quiet", Text: "hello"}
	for way, join := range map[string]func() (chat.Ack, error){
		"directory": func() (chat.Ack, error) { return user.Join(ctx, "quiet") },
		"link":      func() (chat.Ack, error) { return user.Accept(ctx, "quiet", link.Code) },
		"admin":     func() (chat.Ack, error) { return owner.ChangeMembers(ctx, "quiet", self) },
	} {
		m.ok(join())
		m.equal("sending after joining by "+way, code(user.Send(ctx, hello)), chat.Forbidden)
		m.equal("inviting", code(user.Invite(ctx, client.Invitation{Conv: "quiet", Uses: 1})), chat.Forbidden)
		m.equal("adding a member", code(user.ChangeMembers(ctx, "quiet", chat.Change{User: "friend", Role: chat.Writer})), chat.Forbidden)
		m.ok(user.ChangeMembers(ctx, "quiet", chat.Change{User: self.User}))
	}
	m.ok(user.Join(ctx, "quiet"))
	info, err := user.Info(ctx, "quiet")
	list, listErr := m.app.Restrictions(ctx, "quiet")
	m.ok(errors.Join(err, listErr))
	m.equal("the list", list, []chat.Restriction{
		{User: self.User, UntilMS: info.RestrictedUntilMS, Reason: "cool down", By: "quiet-owner", TimeMS: info.RestrictedUntilMS - time.Hour.Milliseconds()},
	})

	m.ok(owner.Restrict(ctx, "quiet", self.User, time.Second, ""))
	wait.True(m.T, "the restriction expires", func() bool { return code(user.Send(ctx, hello)) == chat.OK })
	info, err = user.Info(ctx, "quiet")
	m.equal("the expired restriction", []any{info.RestrictedUntilMS, err}, []any{0, nil})
}

func (m moderating) reportQueue() {
	ctx, owner, spammer, witness := m.Context(), m.sdk(m.T, "queue-owner"), m.sdk(m.T, "spammer"), m.sdk(m.T, "witness")
	m.ok(owner.Create(ctx, client.Conversation{Conv: "queue", Members: []chat.Change{{User: "witness", Role: chat.Writer}}}))
	link, err := owner.Invite(ctx, client.Invitation{Conv: "queue", Uses: 5})
	m.ok(err)
	m.ok(spammer.Accept(ctx, "queue", link.Code))
	var spam [2]chat.Ack
	for i := range spam {
		spam[i], err = spammer.Send(ctx, client.Message{Conv: "queue", Text: fmt.Sprint("spam ", i)})
		m.ok(err)
		m.ok(witness.Report(ctx, "queue", spam[i].Seq, "first thought"))
	}
	m.ok(spammer.Edit(ctx, "queue", spam[0].Seq, "harmless"))
	m.ok(witness.Report(ctx, "queue", spam[0].Seq, "second thought"))
	m.ok(owner.Report(ctx, "queue", spam[0].Seq, ""))
	cases := func(q backend.ReportsQuery) backend.ReportsPage {
		page, err := m.app.Reports(ctx, q)
		m.ok(err)
		return page
	}
	first := cases(backend.ReportsQuery{Limit: 1})
	newer, older := first.Reports[0], cases(backend.ReportsQuery{Before: first.Next}).Reports[0]
	m.equal("the grouped reports", []any{older.Count, older.Message.Text, older.EditedText, older.Reports[0].Reason},
		[]any{2, "spam 0", "harmless", "second thought"})

	head := func() chat.Seq {
		info, err := owner.Info(ctx, "queue")
		m.ok(err)
		return info.Head
	}
	before := head()
	var codes [4]chat.Code
	var wg sync.WaitGroup
	for i := range codes {
		wg.Go(func() { codes[i] = code(m.app.ResolveReport(ctx, newer.ID, fmt.Sprint("reason ", i), chat.ActionBan)) })
	}
	wg.Wait()
	slices.Sort(codes[:])
	m.equal("concurrent resolutions", codes, []chat.Code{chat.OK, chat.Conflict, chat.Conflict, chat.Conflict})
	m.equal("their entries, which are one removal and one ban", head()-before, 2)
	m.equal("a later resolution", code(m.app.ResolveReport(ctx, newer.ID, "", chat.ActionBan)), chat.Conflict)
	m.equal("dismissing and banning", code(m.app.ResolveReport(ctx, older.ID, "", chat.ActionDismiss, chat.ActionBan)), chat.Invalid)
	m.equal("an unknown case", code(m.app.ResolveReport(ctx, 999, "", chat.ActionBan)), chat.NotFound)
	m.ok(owner.Report(ctx, "queue", spam[1].Seq, "look again"))
	m.equal("open cases after a new report", len(cases(backend.ReportsQuery{}).Reports), 2)

	actions := chat.ReportActions()[1:]
	m.ok(m.app.ResolveReport(ctx, older.ID, "spam", actions...))
	m.equal("the resolution", cases(backend.ReportsQuery{Resolved: true}).Reports[1].Resolution.Actions, actions)
	ban, _, _ := owner.RestrictionOf(ctx, "queue", "spammer")
	account, _ := m.app.User(ctx, "spammer")
	links, err := owner.InviteLinks(ctx, "queue")
	m.equal("the effects", []any{ban.Banned, ban.Reason, account.Disabled, len(links), err}, []any{true, "spam", true, 0, nil})
	wait.True(m.T, "the messages are deleted", func() bool {
		return !strings.Contains(m.must(m.T, "queue-owner", "queue", new(verbs["history"])).raw, "spam 1")
	})
	var audit admin.AuditPage
	m.statusOf(m.T, withScope(m.T, "admin"), http.MethodGet, "/v1/admin/audit", "", &audit)
	for _, action := range actions {
		if !slices.ContainsFunc(audit.Records, func(r meta.Record) bool {
			return r.Action == "reports/"+string(action) && strings.Contains(r.Target, "user=spammer conv=queue")
		}) {
			m.Errorf("the audit log lacks the action %s", action)
		}
	}
}

func (m moderating) deletedUser() {
	ctx, owner := m.Context(), m.sdk(m.T, "tidy-owner")
	for _, conv := range []chat.ConvID{"tidy-banned", "tidy-restricted"} {
		m.ok(owner.Create(ctx, client.Conversation{Conv: conv, Members: []chat.Change{{User: "departed", Role: chat.Writer}}}))
	}
	m.ok(owner.Create(ctx, client.Conversation{Conv: "tidy-stranger"}))
	m.ok(m.app.Ban(ctx, "tidy-banned", "departed", "spam"))
	m.ok(m.app.Restrict(ctx, "tidy-restricted", "departed", time.Hour, "spam"))
	m.ok(m.app.Ban(ctx, "tidy-stranger", "departed", "spam"))
	m.ok(m.app.Ban(ctx, "tidy-stranger", "departed-2", "spam"))
	m.ok(m.app.DeleteUser(ctx, "departed"))
	for conv, want := range map[chat.ConvID]int{"tidy-banned": 0, "tidy-restricted": 0, "tidy-stranger": 1} {
		list, err := m.app.Restrictions(ctx, conv)
		m.equal("the bans and restrictions of "+string(conv), []any{len(list), err}, []any{want, nil})
	}
}

func (m moderating) blockedMentions() {
	ctx, reader := m.Context(), m.sdk(m.T, "reader")
	members := []chat.Change{{User: "friend", Role: chat.Writer}, {User: "troll", Role: chat.Writer}}
	m.ok(reader.Create(ctx, client.Conversation{Conv: "mentions", Members: members}))
	m.must(m.T, "friend", "mentions", sending(`"text":"@reader","mentions":["reader"]`))
	for _, fields := range []string{`"mentions":["reader"]`, `"everyone":"all"`, `"everyone":"here"`} {
		m.must(m.T, "troll", "mentions", sending(`"text":"hey",`+fields))
	}
	mentions := func() string {
		feed, err := reader.Feed(ctx, client.FeedQuery{})
		m.ok(err)
		row := feed.Rows[slices.IndexFunc(feed.Rows, func(r wire.FeedRow) bool { return r.Conv == "mentions" })]
		var found struct{ Hits []struct{ Sender string } }
		m.statusOf(m.T, m.token(m.T, "reader"), http.MethodGet, "/v1/mentions", "", &found)
		return fmt.Sprint(row.Mentions, row.Here != 0, found.Hits)
	}
	for _, step := range []struct{ verb, want string }{{"block", "1 false [{friend}]"}, {"unblock", "3 true [{troll} {troll} {friend}]"}} {
		m.must(m.T, "reader", "d~reader~troll", new(verbs[step.verb]))
		wait.True(m.T, "the mentions are "+step.want, func() bool { return mentions() == step.want })
	}
}

func (m moderating) succession() {
	ctx, founder, operator := m.Context(), m.sdk(m.T, "founder"), withScope(m.T, "admin")
	disable := func(user string) (answer admin.UserAnswer) {
		m.equal("status", m.statusOf(m.T, operator, http.MethodPost, "/v1/admin/users/disable", `{"user":"`+user+`","disabled":true}`, &answer), http.StatusOK)
		return answer
	}
	owners := func(conv chat.ConvID) (users []chat.UserID) {
		members, err := m.sdk(m.T, "a-writer").FindMembers(ctx, client.MemberQuery{Conv: conv, Limit: 10})
		m.ok(err)
		for _, member := range members.Members {
			if member.Role == "owner" {
				users = append(users, member.User)
			}
		}
		return users
	}
	writer := chat.Change{User: "a-writer", Role: chat.Writer}
	for conv, members := range map[chat.ConvID][]chat.Change{
		"inherited": {writer, {User: "retiree", Role: chat.Admin}}, "orphaned": {writer}, "shared": {writer, {User: "partner", Role: chat.Owner}},
	} {
		m.ok(founder.Create(ctx, client.Conversation{Conv: conv, Members: members}))
	}
	for _, user := range []chat.UserID{"senior", "junior"} {
		for _, conv := range []chat.ConvID{"inherited", "shared"} {
			m.ok(founder.ChangeMembers(ctx, conv, chat.Change{User: user, Role: chat.Admin}))
		}
	}
	link, err := founder.Invite(ctx, client.Invitation{Conv: "shared", Uses: 5})
	m.ok(err)
	disable("retiree")
	m.equal("conversations without a successor", disable("founder").Ownerless, []chat.ConvID{"orphaned"})
	m.equal("the owners", [][]chat.UserID{owners("inherited"), owners("shared")}, [][]chat.UserID{{"founder", "senior"}, {"founder", "partner"}})
	m.equal("the disabled user's link", code(m.sdk(m.T, "latecomer").Accept(ctx, "shared", link.Code)), chat.NotFound)

	// A deleted owner's successor is found even if more members than `info` lists sort before the successor.
	leaver := m.sdk(m.T, "leaver")
	m.ok(leaver.Create(ctx, client.Conversation{Conv: "large", Kind: chat.Channel, Members: []chat.Change{writer, {User: "zed", Role: chat.Admin}}}))
	for batch := range chat.InfoMembersMax / chat.MembersPerCommand {
		changes := make([]chat.Change, chat.MembersPerCommand)
		for i := range changes {
			changes[i] = chat.Change{User: chat.UserID(fmt.Sprint("member-", batch, "-", i)), Role: chat.Writer}
		}
		m.ok(leaver.ChangeMembers(ctx, "large", changes...))
	}
	m.equal("status", m.statusOf(m.T, operator, http.MethodPost, "/v1/admin/users/delete", `{"user":"leaver"}`, nil), http.StatusOK)
	m.equal("the successor in a large channel", owners("large"), []chat.UserID{"zed"})
}

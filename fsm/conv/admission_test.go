package conv_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// welcoming moves the scene to a new conversation that is as easy to join as its kind allows. It has the owner ann, the admin abe and the
// writer bob.
func (s *scene) welcoming(kind chat.Kind, rights conv.Rights) {
	s.in = chat.ConvID(fmt.Sprint("c", s.n))
	members := []chat.Change{{User: "ann", Role: chat.Owner}, {User: "abe", Role: chat.Admin}, {User: "bob", Role: chat.Writer}}
	c := conv.CreateWithPermissions{Create: fsmtest.Group(s.in, "ann", s.id(), members...), Permissions: chat.Permissions{Invite: chat.PermitMembers}}
	c.Kind = kind
	if kind == chat.Channel {
		c.Options.Listing = conv.Listed
	}
	if rights.App {
		s.ok(conv.AsApp(s.in, c))
	} else {
		s.ok(c)
	}
}

// roleAfter applies a command, and returns its error code or else the user's role.
func (s *scene) roleAfter(c fsm.Command, user chat.UserID) string {
	s.Helper()
	res, err := s.log.Apply(now+int64(s.n), c)
	if err != nil {
		s.Fatal(err)
	}
	if res[0].Refused() {
		return string(res[0].Code)
	}
	member, _, err := rows.ReadMember(s.log.Store, new(rows.PrefixOf(group, s.in)), user)
	if err != nil {
		s.Fatal(err)
	}
	return member.Role.String()
}

func TestWaysOfJoining(t *testing.T) {
	s := newScene(t, fsm.Level5)
	set := func(by chat.UserID, role chat.Role) fsm.Command { return fsmtest.Change(s.in, by, s.id(), role, "eve") }
	pasts := []func(){
		func() {},
		func() { s.role(chat.Writer, "eve"); s.ok(set("eve", chat.NoRole)) },
		func() { s.role(chat.Writer, "eve"); s.role(chat.Reader, "eve"); s.ok(set("eve", chat.NoRole)) },
		func() { s.role(chat.Reader, "eve"); s.role(chat.NoRole, "eve") },
		func() {
			s.ok(conv.Restrict{Conv: s.in, Actor: "ann", Device: "d", ClientID: s.id(), User: "eve", Ban: true})
		},
	}
	// The columns are a stranger, a writer who left, a reader who left, a removed reader and a banned user.
	for way, want := range map[string]string{
		"admin":         "writer writer writer    writer    forbidden",
		"application":   "writer writer writer    writer    forbidden",
		"writer":        "writer writer forbidden forbidden forbidden",
		"old link":      "writer writer reader    forbidden forbidden",
		"admin's link":  "writer writer writer    writer    forbidden",
		"writer's link": "writer writer reader    reader    forbidden",
		"directory":     "writer writer reader    reader    forbidden",
		"SCIM":          "writer writer reader    reader    none",
	} {
		for _, kind := range []chat.Kind{chat.Channel, chat.Group} {
			if kind == chat.Group && way == "directory" {
				continue
			}
			for i, past := range pasts {
				s.welcoming(kind, conv.Rights{})
				old := s.invite("abe")
				past()
				join := map[string]fsm.Command{
					"admin": set("abe", chat.Writer), "application": conv.AsApp(s.in, set("app", chat.Writer)), "writer": set("bob", chat.Writer),
					"old link": old("eve"), "admin's link": s.invite("abe")("eve"), "writer's link": s.invite("bob")("eve"),
					"directory": conv.Join{Conv: s.in, User: "eve", Device: "d", ClientID: s.id()},
					"SCIM":      conv.SyncMembers{Conv: s.in, Source: "corp", Users: []chat.UserID{"eve"}},
				}[way]
				for range 2 { // a retry has the same result
					s.equal(fmt.Sprintf("%s, %s, column %d", way, kind, i), s.roleAfter(join, "eve"), strings.Fields(want)[i])
				}
			}
		}
	}
}

func TestWaysOfLosingTheLastOwner(t *testing.T) {
	s := newScene(t, fsm.Level5)
	// The result, or the admin's role afterward, in a conversation that a user created and in one that the application created.
	for way, want := range map[string]string{
		"leave": "last_owner last_owner", "step down": "last_owner last_owner",
		"remove": "owner admin", "ban": "owner admin", "demote": "last_owner admin",
		"empty, join": "forbidden writer", "empty, SCIM": "forbidden writer", "empty, add": "forbidden writer", "empty, add an owner": "owner owner",
	} {
		for i, creator := range []conv.Rights{{}, {App: true}} {
			s.welcoming(chat.Channel, creator)
			if strings.HasPrefix(way, "empty") {
				s.role(chat.NoRole, "ann", "abe", "bob")
			}
			byApp := func(role chat.Role, user chat.UserID) fsm.Command {
				return conv.AsApp(s.in, fsmtest.Change(s.in, "app", s.id(), role, user))
			}
			cmd := map[string]fsm.Command{
				"leave": fsmtest.Change(s.in, "ann", s.id(), chat.NoRole, "ann"), "step down": fsmtest.Change(s.in, "ann", s.id(), chat.Admin, "ann"),
				"remove": byApp(chat.NoRole, "ann"), "demote": byApp(chat.Writer, "ann"),
				"ban":         conv.AsApp(s.in, conv.Restrict{Conv: s.in, Actor: "app", Device: "d", ClientID: s.id(), User: "ann", Ban: true}),
				"empty, join": conv.Join{Conv: s.in, User: "abe", Device: "d", ClientID: s.id()},
				"empty, SCIM": conv.SyncMembers{Conv: s.in, Source: "corp", Users: []chat.UserID{"abe"}},
				"empty, add":  byApp(chat.Writer, "abe"), "empty, add an owner": byApp(chat.Owner, "abe"),
			}[way]
			for range 2 {
				s.equal(fmt.Sprintf("%s, column %d", way, i), s.roleAfter(cmd, "abe"), strings.Fields(want)[i])
			}
		}
	}
}

func TestRestrictionRevokesLinks(t *testing.T) {
	s := newScene(t, fsm.Level5)
	s.welcoming(chat.Group, conv.Rights{})
	accept := s.invite("bob")
	s.ok(conv.Restrict{Conv: s.in, Actor: "ann", Device: "d", ClientID: s.id(), User: "bob", DurationMS: 60_000})
	s.want(chat.NotFound, accept("eve"))
}

func TestModerationSurvivesFinalization(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.welcoming(chat.Group, conv.Rights{})
	old, ofRestricted := s.invite("abe"), s.invite("bob")
	s.role(chat.Writer, "left", "removed", "banned", "promoted", "cy")
	s.role(chat.Reader, "left", "removed", "banned", "promoted")
	s.role(chat.Writer, "promoted")
	s.say("ann", 0)
	for _, u := range []chat.UserID{"left", "promoted"} {
		s.ok(fsmtest.Change(s.in, u, s.id(), chat.NoRole, u))
	}
	s.role(chat.NoRole, "removed")
	for _, lift := range []bool{false, true} {
		s.ok(conv.Restrict{Conv: s.in, Actor: "ann", Device: "d", ClientID: s.id(), User: "banned", Ban: true, Lift: lift})
	}
	s.ok(conv.Restrict{Conv: s.in, Actor: "ann", Device: "d", ClientID: s.id(), User: "bob", DurationMS: 60_000})
	s.ok(fsm.RaiseLevel{To: fsm.Level5})

	s.want(chat.NotFound, ofRestricted("eve"))
	s.equal("a reader who left", s.roleAfter(old("left"), "left"), "reader")
	s.equal("a writer who left", s.roleAfter(old("promoted"), "promoted"), "writer")
	for _, u := range []chat.UserID{"removed", "banned"} {
		s.want(chat.Forbidden, old(u))
		s.want(chat.Forbidden, fsmtest.Change(s.in, "cy", s.id(), chat.Writer, u))
		s.equal(string(u), s.roleAfter(s.invite("cy")(u), u), "reader")
	}
}

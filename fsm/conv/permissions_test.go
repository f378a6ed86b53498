package conv_test

import (
	"encoding/hex"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

var adminsOnly = chat.Permissions{Post: chat.PermitAdmins}

func (s *scene) permit(post chat.Permission) conv.AlterWithPermissions {
	return conv.AlterWithPermissions{Alter: s.alter(0, chat.Settings{}), Permissions: chat.Permissions{Post: post}}
}

func TestPostPermissionAppliesToEveryMember(t *testing.T) {
	s := newScene(t, fsm.Level4)
	own, accept := s.say("bob", 0), s.invite("ann")
	s.equal("the entry", s.entry(s.ok(s.permit(chat.PermitAdmins))).Body.Text, `{"post":"admins"}`)
	s.role(chat.Writer, "added")
	s.ok(accept("invited"))
	s.role(chat.Writer, "abe") // a former admin
	s.ok(s.alter(chat.AlterTitle, chat.Settings{Title: "News"}))
	news := s.say("ann", 0)

	for _, user := range []chat.UserID{"bob", "added", "invited", "abe"} {
		message := fsmtest.Send(s.in, user, s.id(), "hello")
		s.want(chat.Forbidden, message)
		message.ClientID, message.Target, message.ThreadOnly = s.id(), news, true
		s.want(chat.Forbidden, message)
		s.ok(s.act(user, chat.React, news, "👍"))

		types, err := reads.MayType(s.log.Store, group, s.in, user, now)
		if types || err != nil {
			t.Errorf("MayType(%s) = %v, %v, want false", user, types, err)
		}
		upload := askScene(s, reads.FileQuery{Conv: s.in, Asks: []reads.FileAsk{{User: user, File: s.id()}}})[0]
		s.equal("may upload", upload.Writes, false)
	}
	s.want(chat.Forbidden, s.act("bob", chat.Edit, own, "an announcement"))
	s.ok(s.act("bob", chat.Redact, own, ""))
	s.equal("info", askScene(s, reads.InfoQuery{Conv: s.in, User: "invited"}).Permissions, adminsOnly)

	byMember := s.permit(chat.PermitMembers)
	byMember.Actor = "bob"
	s.want(chat.Forbidden, byMember)
	s.want(chat.Invalid, s.permit("owners"))
	s.ok(s.permit(chat.PermitMembers))
	s.say("invited", 0)
}

func TestMembersMayPinAndSetTheTopic(t *testing.T) {
	s := newScene(t, fsm.Level6)
	message := s.say("ann", 0)
	s.role(chat.Reader, "reader")
	s.role(chat.Writer, "muted")
	s.ok(s.restrict("muted", 60_000))
	pin := func(user chat.UserID) conv.Pin {
		return conv.Pin{Conv: s.in, Actor: user, Device: "phone", ClientID: s.id(), Target: message}
	}
	alter := func(user chat.UserID, fields chat.AlterFields) conv.Alter {
		c := s.alter(fields, chat.Settings{Topic: "Tea"})
		c.Actor = user
		return c
	}
	s.want(chat.Forbidden, pin("bob"))
	s.want(chat.Forbidden, alter("bob", chat.AlterTopic))

	granted := chat.Permissions{PinMessages: chat.PermitMembers, SetTopic: chat.PermitMembers}
	grant := s.setPermissions(granted)
	wrapped := conv.AsApp(s.in, conv.Capitalized{Conv: s.in, Capitals: 1, Command: fsm.Encode(nil, grant)})
	s.equal("the level of the wrapped command", fsm.LevelOf(wrapped.Tag()), fsm.Level6)
	s.equal("under the tag of level 4", chat.CodeOf(conv.Check(fsm.TagAlterWithPermissions, grant.AppendBody(nil))), chat.Invalid)
	s.equal("the entry", s.entry(s.ok(wrapped)).Body.Text, `{"pin_messages":"members","set_topic":"members"}`)
	s.equal("info", s.infoFor("bob").Permissions, granted)
	for _, user := range []chat.UserID{"reader", "muted"} {
		s.want(chat.Forbidden, pin(user))
		s.want(chat.Forbidden, alter(user, chat.AlterTopic))
	}
	s.ok(pin("bob"))
	s.ok(alter("bob", chat.AlterTopic))
	s.want(chat.Forbidden, alter("bob", chat.AlterTopic|chat.AlterSlow))
	s.want(chat.Forbidden, conv.AlterWithPermissions{Alter: alter("bob", chat.AlterTopic), Permissions: adminsOnly})

	s.ok(s.setPermissions(chat.Permissions{SetTopic: chat.PermitAdmins}))
	s.want(chat.Forbidden, alter("bob", chat.AlterTopic))
	unpin := pin("bob")
	unpin.Unpin = true
	s.ok(unpin)
}

func TestEveryPermissionIsStoredFromItsLevel(t *testing.T) {
	for _, f := range chat.PermissionFields {
		t.Run(f.Name, func(t *testing.T) {
			var p chat.Permissions
			*f.In(&p) = chat.PermitAdmins
			level := fsm.Level(f.Level)
			s := newScene(t, level)
			change := s.setPermissions(p)
			if fsm.LevelOf(change.Tag()) != level || fsm.LevelOf(conv.CreateWithPermissions{Permissions: p}.Tag()) != level {
				t.Fatalf("%s: give AlterWithPermissions and CreateWithPermissions a version of level %d in fsm/tags.go", f.Name, level)
			}
			change.Options.Data = `{"a":1}` // the field numbers of the options follow those of the permissions
			s.equal("the entry", s.entry(s.ok(conv.AsApp(s.in, change))).Body.Text, `{"`+f.Name+`":"admins","data":{"a":1}}`)
			s.equal("info", s.infoFor("bob").Permissions, p)
		})
	}
}

func TestWrappersHaveTheLevelOfTheirContent(t *testing.T) {
	s := newScene(t, fsm.Level6)
	inner := conv.TakeOverWebhook{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id(), ID: "missing"}
	wrapped := conv.AsApp(s.in, conv.Capitalized{Conv: s.in, Capitals: 1, Command: fsm.Encode(nil, inner)})
	cmd := fsm.Encode(nil, wrapped)
	s.equal("proposed at level 6", chat.CodeOf(fsm.Level6.Allow(cmd)), chat.Busy)
	s.equal("checked at level 6", chat.CodeOf(fsm.CheckCommand(fsm.Level6, cmd, conv.Check)), chat.Busy)
	s.equal("checked at level 7", chat.CodeOf(fsm.CheckCommand(fsm.Level7, cmd, conv.Check)), chat.OK)
	var w fsm.BatchWriter
	w.Add(chat.Salt{}, cmd)
	batch, _ := fsm.ReadBatch(w.Finish(fsm.Stamp{}))
	s.equal("the level of its batch", batch.Level, fsm.Level7)
	s.want(chat.UnsupportedVer, wrapped)
	s.ok(fsm.RaiseLevel{To: fsm.Level7})
	s.want(chat.NotFound, wrapped)
}

func TestCreateWithPermissions(t *testing.T) {
	s := newScene(t, fsm.Level4)
	s.in = "news"
	create := conv.CreateWithPermissions{Create: fsmtest.Group(s.in, "ann", s.id(), chat.Change{User: "bob", Role: chat.Writer}), Permissions: adminsOnly}
	s.equal("the acknowledged entry", s.ok(create), 1)
	s.want(chat.Forbidden, fsmtest.Send(s.in, "bob", s.id(), "hello"))

	s.ok(s.permit(chat.PermitMembers))
	s.equal("a retry is a duplicate", s.want(chat.OK, create).Ack.Dup, true)
	s.say("bob", 0) // the retry did not restore the restriction

	unrestricted := fsmtest.Group("chat", "ann", s.id())
	s.ok(unrestricted)
	s.want(chat.Exists, conv.CreateWithPermissions{Create: unrestricted, Permissions: adminsOnly})

	private := fsmtest.Group("d~~news", "ann", s.id(), chat.Change{User: "bob", Role: chat.Writer})
	key := conv.Statement{Text: "AQ", Boxes: []chat.Box{{For: "ann", Box: "AQ"}, {For: "bob", Box: "AQ"}}}
	for range 2 {
		s.ok(conv.CreateWithPermissions{Create: private, Statement: key, Permissions: adminsOnly})
	}
	s.equal("info of a private group", askScene(s, reads.InfoQuery{Conv: private.Conv, User: "bob"}).Permissions, adminsOnly)
}

func TestGoldenRowWithPermissions(t *testing.T) {
	row := rows.Conv{ID: "c1", Kind: chat.Channel, Policy: chat.FromJoin, MembersMax: 9, Members: 2, Owners: 1, Permissions: adminsOnly}
	row.Permissions.Invite, row.Listed, row.Data = chat.PermitMembers, true, `{"a":1}`
	row.Sharing = []rows.SharingPeriod{{Interval: rows.Interval{From: 5, To: 300}, First: 1}}
	const want = "02633103010902010000" + "0000000000" + "000000" + "00" + "000000" +
		"0661646d696e73" + "076d656d62657273" + "00" + "01" + "0105ac0201" + "077b2261223a317d"
	if got := hex.EncodeToString(rows.Append(nil, &row)); got != want {
		t.Errorf("row = %s, want %s", got, want)
	}
}

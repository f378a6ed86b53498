package backup

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// accessIn describes who has access to what, and where data is sent.
func accessIn(t *testing.T, state *store.State, groups int) (all []string) {
	t.Helper()
	add := func(what ...any) bool {
		all = append(all, fmt.Sprintln(what...))
		return true
	}
	for g := uint32(1); int(g) <= groups; g++ {
		v := must(must(state.Group(shard.GroupID(g))).View())
		defer v.Close()
		must(verify.Group(v, g))
		add(must(user.Answer(nil, v, g, must(user.FactorPolicyQuery{}.Request()))))
		for _, w := range must(webhook.All(v, g)) {
			add(w.Name, w.Settings, w.Secret)
		}
		for _, u := range []chat.UserID{"root", "bot", "token-only", "gone", "corp:off", "suspended", "twice", "guest", "careful", "customer", "expelled"} {
			k := must(user.ReadAccount(v, g, u))
			add(u, k.Flags, k.DisabledBy, k.Password, k.Sessions, must(user.ReadTargets(v, g, u)))
			q := user.FactorsQuery{User: u}
			factors := must(q.Decode(must(user.Answer(nil, v, g, must(q.Request()))))).Factors
			add(k.TwoFactor, factors.List, factors.Recovery)
			m := must(user.ReadMailbox(v, g, u))
			add(m.Addresses, m.Identity, string(must(user.Answer(nil, v, g, must(user.HandleQuery{Handle: string(u) + "@example.org"}.Request())))))
		}
		add(string(must(user.Answer(nil, v, g, must(user.HandleQuery{Handle: user.OriginHash("U3")}.Request())))))
		q := user.RosterQuery{Roster: user.RosterName("corp:"), Limit: 10}
		for _, l := range must(q.Decode(must(user.Answer(nil, v, g, must(q.Request()))))).Records {
			add(l.Standing)
		}
		gq := user.GroupsQuery{Roster: q.Roster}
		for _, group := range must(gq.Decode(must(user.Answer(nil, v, g, must(gq.Request()))))).Groups {
			add(group.Name, group.Members, group.Convs)
		}
		p := rows.PrefixOf(g, "club")
		var club rows.Conv
		must(rows.Get(v, p.Numbered(rows.KindConv), &club))
		add(club.Open, club.Archived, club.Permissions)
		rows.Each(v, &p, rows.KindMember, func(u []byte, m rows.Member) bool { return add(string(u), m.Role) })
		rows.Each(v, &p, rows.KindInvitation, func(hash []byte, i rows.Invitation) bool { return add(hash[0], i.Left) })
		rows.Each(v, &p, rows.KindRestriction, func(u []byte, r rows.Restriction) bool { return add(string(u), r.Banned, r.Reason) })
		rows.Each(v, &p, rows.KindWebhook, func(_ []byte, w rows.Webhook) bool { return add(w.Name, w.DeletedMS != 0, w.CreatorRemoved) })
		encrypted := rows.PrefixOf(g, "d~~plans")
		rows.Each(v, &encrypted, rows.KindMember, func(u []byte, m rows.Member) bool { return add("encrypted", string(u), m.Role) })
		for _, direct := range []chat.ConvID{"d~ann~bob", "d~ann~stranger"} {
			mark, _, err := rows.ReadMark(v, g, "ann", direct)
			add(mark.Flags&rows.Blocks, err)
		}
	}
	return all
}

// TestLaterRevocations only takes access away after the restore point, so the restored access must equal the latest.
func TestLaterRevocations(t *testing.T) {
	const groups = 2 // a row that is missing from one Raft group may be in the other
	s := newScene(t, groups, t.TempDir(), Options{Note: func(text string) {
		if !strings.Contains(text, "former-vendor") {
			t.Errorf("note: %s", text)
		}
	}})
	do := func(commands ...fsm.Command) {
		for _, c := range commands {
			s.accept(c)
		}
	}
	for _, name := range []string{"former-vendor", "rotated", "kept"} {
		do(webhook.Put{Name: name, ID: 1, Secret: "old", Settings: webhook.Settings{URL: "http://127.0.0.1", Lanes: 1}, Offsets: make([]changes.Offset, shard.Slots)})
	}
	roster, team := user.RosterName("corp:"), newID()
	var records []user.Record
	for _, u := range []chat.UserID{"corp:off", "corp:removed", "corp:left", "corp:kept"} {
		l := user.Record{ID: newID(), Key: string(u), Standing: user.Standing{User: u, Active: true}}
		l.Stamp = must(fsm.Read[user.RosterChange](s.Do(t, user.SetRecord{Roster: roster, Record: l}).Data)).Stamp
		l.Active = false
		records = append(records, l)
		do(user.ChangeGroup{Roster: roster, ID: team, Create: true, Name: "team", Add: []chat.ClientID{l.ID}})
	}
	club := fsmtest.Group("club", "ann", newID(), chat.Change{User: "abe", Role: chat.Admin})
	club.Kind = chat.Channel
	open := func(open bool) conv.Alter {
		return conv.Alter{Conv: "club", Actor: "ann", Device: "phone", ClientID: newID(), Fields: chat.AlterOpen, Settings: chat.Settings{Open: open}}
	}
	invite := func(hash byte, uses uint32) fsm.Command {
		return conv.Invite{Conv: "club", Actor: "abe", Hash: chat.Hash{hash}, Role: chat.Writer, ExpiresMS: s.Now().Add(48 * time.Hour).UnixMilli(), Uses: uses}
	}
	do(club, open(true), invite(1, 5), invite(2, 5), fsmtest.Change("club", "ann", newID(), chat.Writer, "heir", "removed", "demoted", "banned", "muted"),
		user.MapGroup{Roster: roster, Group: team, Conv: "club"}, user.Register{User: "root", Password: "leaked", Flags: user.Admin},
		user.Register{User: "bot", Flags: user.Bot}, user.OpenSession{User: "bot", Device: "revoked"}, user.OpenSession{User: "bot", Device: "kept"},
		user.SetTarget{User: "bot", Device: "hook", Target: []byte("{}")}, user.SetTarget{User: "bot", Device: "kept", Target: []byte("{}")},
		conv.SetMark{Conv: "d~ann~bob", User: "ann", Device: "phone", Mute: true, MutedUntilMS: 1})
	for i, by := range []chat.UserID{"abe", "abe", "ann"} {
		do(conv.CreateWebhook{Conv: "club", Actor: by, Hash: chat.Hash{byte(i + 1)}, Cluster: "c", Name: fmt.Sprint("alerts", i)})
	}
	suspend := func(u chat.UserID) fsm.Command {
		return user.SetDisabled{User: u, By: user.ByApplication, Disabled: true}
	}
	do(user.Register{User: "careful", Password: "old"}, user.Register{User: "twice"}, suspend("twice"), user.ImportAccount{User: "guest", Origin: "U1"})
	for u, password := range map[chat.UserID]string{"root": "leaked", "careful": "old", "twice": "", "guest": ""} {
		a := user.Address{Address: string(u) + "@example.org"}
		do(user.SetHandle{User: u, Handle: a.Address}, user.ClaimHandle{User: u, Handle: a.Address}, user.AddAddress{User: u, Address: a.Address},
			user.VerifyAddress{User: u, Address: a.Address, Stamp: a.Stamp(password)})
	}
	do(user.SetIdentity{User: "twice", Identity: user.Identity{Known: true, Address: "twice@example.org"}})
	key := conv.Statement{Text: "key", Boxes: []chat.Box{{For: "ann", Box: "a"}, {For: "bob", Box: "b"}, {For: "heir", Box: "h"}}}
	plans := fsmtest.Group("d~~plans", "ann", newID(), chat.Change{User: "bob", Role: chat.Writer}, chat.Change{User: "heir", Role: chat.Writer})
	do(conv.CreatePrivate{Create: plans, Statement: key})
	factor := func(u chat.UserID, id string, recovery ...string) fsm.Command {
		return user.ReplaceFactors{User: u, Factors: user.Factors{List: []user.Factor{{ID: id}}, Recovery: recovery}}
	}
	do(factor("root", "stolen"), factor("careful", "kept", "used", "unused"), factor("twice", "reset"))
	s.full()
	moment := s.Now()

	s.pass(time.Hour)
	do(factor("root", "new"), factor("careful", "kept", "unused"), user.ReplaceFactors{User: "twice"}, factor("guest", "first"),
		user.SetFactorPolicy{Policy: user.RequireAdmins})
	do(conv.RevokeWebhook{Conv: "club", Actor: "abe", ID: "010000000000"})
	do(webhook.Delete{Name: "former-vendor"}, webhook.Rotate{Name: "rotated", Secret: "new"},
		user.SetRecord{Roster: roster, Record: records[0]}, user.SetActive{User: "corp:off", Stamp: 1},
		user.SetRecord{Roster: roster, Record: records[1], Remove: true}, user.ChangeGroup{Roster: roster, ID: team, Remove: []chat.ClientID{records[2].ID}},
		user.MapGroup{Roster: roster, Group: team, Conv: "club", Remove: true},
		user.ChangeAccount{User: "root", Password: "new", Mask: user.Admin}, user.ChangeAccount{User: "careful", Was: "old", Password: "new"},
		user.EndSession{User: "bot", Device: "revoked"}, user.SetTarget{User: "bot", Device: "hook"},
		user.Register{User: "token-only"}, user.ChangeAccount{User: "token-only", Mask: user.Disabled, Flags: user.Disabled},
		user.ImportAccount{User: "gone", Origin: "U3"}, user.DeleteUser{User: "gone"}, user.ClaimHandle{Handle: user.OriginHash("U3"), User: "system:import"},
		conv.AlterWithPermissions{Alter: open(false), Permissions: chat.Permissions{Post: chat.PermitAdmins}}, invite(1, 0),
		fsmtest.Change("club", "ann", newID(), chat.Owner, "heir"), fsmtest.Change("club", "ann", newID(), chat.NoRole, "ann"),
		fsmtest.Change("club", "heir", newID(), chat.NoRole, "removed"), fsmtest.Change("club", "heir", newID(), chat.Reader, "demoted"),
		conv.Restrict{Conv: "club", Actor: "abe", Device: "phone", ClientID: newID(), User: "banned", Ban: true, Reason: "spam"},
		conv.Restrict{Conv: "club", Actor: "abe", Device: "phone", ClientID: newID(), User: "muted", DurationMS: time.Hour.Milliseconds()},
		conv.SetMark{Conv: "d~ann~bob", User: "ann", Device: "phone", Mask: rows.Blocks, Flags: rows.Blocks})
	do(user.Register{User: "suspended"}, suspend("suspended"), user.SetDisabled{User: "guest", By: user.ByImport, Disabled: true},
		user.ChangeAccount{User: "twice", Mask: user.Disabled, Flags: user.Disabled}, user.SetActive{User: "twice", Stamp: 1},
		user.ImportAccount{User: "late-guest", Origin: "U2", Disabled: true},
		conv.SetMark{Conv: "d~ann~stranger", User: "ann", Device: "phone", Mask: rows.Blocks, Flags: rows.Blocks})
	do(user.Register{User: "customer"}, user.Register{User: "expelled"}, suspend("expelled"), user.Register{User: "invited", Request: newID()})
	for _, u := range []chat.UserID{"careful", "customer", "expelled", "invited", "late-guest"} {
		do(user.ChangeAccount{User: u, Mask: user.Guest, Flags: user.Guest})
	}
	do(conv.AsApp("club", conv.AlterWithPermissions{Alter: open(false), Options: conv.Options{Archiving: conv.Archive}}))
	for u, address := range map[chat.UserID]string{"root": "root@example.org", "twice": "twice@example.org"} {
		do(user.FreeHandle{User: u, Handle: address}, user.SetHandle{User: u, Handle: address, Remove: true})
	}
	do(user.SetIdentity{User: "twice", Identity: user.Identity{Known: true}}, user.SetIdentity{User: "guest", Identity: user.Identity{Known: true}})
	heir := []chat.Change{{User: "heir", Role: chat.Owner}}
	do(conv.Key{Conv: plans.Conv, Sender: "ann", Device: "phone", ClientID: newID(), Seen: 2, Changes: heir, Statement: key},
		fsmtest.Change(plans.Conv, "ann", newID(), chat.NoRole, "ann"))
	s.increment()

	pt, state := s.restore(moment)
	restored := []*store.GroupState{must(state.Group(1)), must(state.Group(2))}
	repeat(t, pt, restored...)
	_, latest := s.restore(time.Time{})
	if got, want := accessIn(t, state, groups), accessIn(t, latest, groups); !slices.Equal(got, want) {
		t.Errorf("the restored access is\n%s\nwant\n%s", got, want)
	}
	for _, u := range []chat.UserID{"late-guest", "invited"} {
		g := s.GroupOf(string(u))
		v := must(must(state.Group(g)).View())
		defer v.Close()
		if must(user.ReadAccount(v, uint32(g), u)).Exists {
			t.Errorf("%s was imported or registered after the restore point, which cannot be repeated because the name is taken", u)
		}
	}
}

func TestRestoreKeepsCorrectedLinks(t *testing.T) {
	s := newScene(t, 2, t.TempDir(), Options{Note: func(text string) { t.Errorf("note: %s", text) }})
	handle := user.IdentityHandle
	link := func(u, identity chat.UserID) {
		s.accept(user.ClaimHandle{Handle: handle(identity), User: u})
		s.accept(user.LinkIdentity{SessionID: user.SessionID{User: u}, Identity: identity})
	}
	swapped := map[chat.UserID]chat.UserID{"ann": "corp:bob", "bob": "corp:ann"}
	for u, identity := range swapped {
		s.accept(user.Register{User: u})
		link(u, identity)
	}
	s.full()
	moment := s.Now()

	s.pass(time.Hour)
	for u, identity := range swapped {
		s.accept(user.FreeHandle{Handle: handle(identity), User: u})
		s.accept(user.UnlinkIdentity{User: u, Identity: identity})
	}
	for u := range swapped {
		link(u, "corp:"+u)
	}
	s.increment()

	pt, state := s.restore(moment)
	restored := []*store.GroupState{must(state.Group(1)), must(state.Group(2))}
	repeat(t, pt, restored...)
	for u := range swapped {
		q := user.HandleQuery{Handle: handle("corp:" + u)}
		g := s.GroupOf(q.Handle)
		v := must(must(state.Group(g)).View())
		defer v.Close()
		if got := must(user.Answer(nil, v, uint32(g), must(q.Request()))); string(got) != string(u) {
			t.Errorf("corp:%s signs in as %q", u, got)
		}
	}
}

// TestRestoreKeepsPersonalDataErased leaves out the data that only the new cluster's jobs remove, such as email addresses.
func TestRestoreKeepsPersonalDataErased(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{Note: func(text string) { t.Errorf("note: %s", text) }})
	record := user.SetRecord{Roster: user.RosterName(""), Record: user.Record{ID: newID(), Key: "marker", Standing: user.Standing{User: "lee", Name: "marker"}}}
	s.accept(record)
	s.accept(user.SetIdentity{User: "lee", Identity: user.Identity{Known: true, Name: "marker"}})
	seq := s.accept(conv.AsApp("tea", fsmtest.Send("tea", "lee", newID(), "marker")))
	report := chat.Report{Conv: "tea", Seq: seq, Sender: "lee", Text: "marker"}
	copied := s.accept(conv.Report{Conv: "reports", Reporter: "ann", ClientID: newID(), Text: report.Encode()})
	s.full()
	moment := s.Now()

	s.pass(time.Hour)
	record.Remove = true
	s.accept(record)
	s.accept(user.EraseAccount{User: "lee"})
	s.accept(conv.EraseUser{Conv: "tea", User: "lee"})
	s.accept(conv.EraseBatch{Conv: "tea", User: "lee", Through: seq, Seqs: []chat.Seq{seq}})
	s.accept(conv.AsApp("reports", redact("reports", conv.ServerUser, copied)))
	s.increment()

	pt, state := s.restore(moment)
	group := must(state.Group(1))
	repeat(t, pt, group)
	v := must(group.View())
	defer v.Close()
	v.Scan(fsm.AppendPrefix(nil, 1, fsm.AreaGroup), fsm.AppendPrefix(nil, 1, fsm.AreaEnd), false, func(key, val []byte) (bool, error) {
		if bytes.Contains(val, []byte("marker")) {
			t.Errorf("the row %x has reappeared: %q", key, val)
		}
		return true, nil
	})
}

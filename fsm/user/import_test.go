package user_test

import (
	"encoding/hex"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestImportAccountNeverTakesOverAnAccount(t *testing.T) {
	l := newLog(t)
	l.do(fsm.RaiseLevel{To: fsm.Level4}, chat.OK)
	l.do(user.Register{User: "ann", Request: fsmtest.IDv4(1), Password: "phc"}, chat.OK)
	l.do(user.ImportAccount{User: "ann", Origin: "U1"}, chat.Exists)

	bob := user.ImportAccount{User: "bob", Origin: "U2", Profile: []byte("{}")}
	l.do(bob, chat.OK)
	l.do(bob, chat.OK)
	l.do(user.ImportAccount{User: "bob", Origin: "U3"}, chat.Exists)
	l.do(user.Register{User: "bob", Request: fsmtest.IDv4(2), Password: "phc"}, chat.Exists)
	l.do(user.ImportAccount{User: "cy"}, chat.Invalid)
}

func TestGoldenImportAccount(t *testing.T) {
	c := user.ImportAccount{User: "ann", Origin: "U1", Profile: []byte("{}"), Disabled: true}
	if got, want := hex.EncodeToString(fsm.Encode(nil, c)), "8a180f0a03616e6e120255311a027b7d2001"; got != want {
		t.Errorf("encoding = %s, want %s", got, want)
	}
}

func TestGoldenAccountUpdates(t *testing.T) {
	for want, c := range map[string]fsm.Command{
		"a219090a03616e6e12025531": user.AddAlias{User: "ann", Origin: "U1"},
		"aa19170a03616e6e1208080112016e1a01611a01702201772802": user.FollowExport{
			User: "ann", Exported: user.Exported{AsOfMS: 1, Name: "n", Address: "a"}, Profile: []byte("p"), ProfileWas: []byte("w"), Vouch: 2,
		},
		"b219100a03616e6e12062a0169320176320178": user.FollowExport{
			User: "ann", Exported: user.Exported{PictureID: "i", PictureVersion: "v"}, Picture: []byte("x"),
		},
	} {
		if got := hex.EncodeToString(fsm.Encode(nil, c)); got != want {
			t.Errorf("encoding = %s, want %s", got, want)
		}
	}
}

// The user changes their profile after the node has read it.
func TestImportedPictureYieldsToTheUser(t *testing.T) {
	l, version := newLog(t), chat.PictureVersion([]byte("image"))
	l.do(fsm.RaiseLevel{To: fsm.Level9}, chat.OK)
	l.do(user.ImportAccount{User: "ann", Origin: "U1"}, chat.OK)
	l.do(user.SetProfile{User: "ann", Profile: []byte("own")}, chat.OK)
	for _, step := range []struct{ was, profile, recorded string }{{"", "own", ""}, {"own", version, "1"}} {
		l.do(user.FollowExport{
			User: "ann", Exported: user.Exported{PictureID: "1", PictureVersion: version},
			Profile: []byte(version), ProfileWas: []byte(step.was), Picture: []byte("image"),
		}, chat.OK)
		if i, err := user.ReadImported(l.Store, group, "ann"); err != nil || string(i.Profile) != step.profile || i.Exported.PictureID != step.recorded {
			t.Errorf("replacing the profile %q: %+v, %v", step.was, i, err)
		}
	}
}

// The node that proposes an update may have read the account before its user claimed it, renamed it or became an administrator.
func TestFollowExportYieldsToTheUser(t *testing.T) {
	const address = "ann@example.org"
	for _, claimed := range []bool{false, true} {
		l := newLog(t)
		l.do(fsm.RaiseLevel{To: fsm.Level5}, chat.OK)
		update := user.FollowExport{User: "ann", Exported: user.Exported{Address: address}, Profile: []byte("new"), Vouch: 1}
		l.do(update, chat.Invalid)
		l.do(user.ImportAccount{User: "ann", Origin: "U1"}, chat.OK)
		l.do(user.SetHandle{User: "ann", Handle: address}, chat.OK)
		if claimed {
			l.do(user.ChangeAccount{User: "ann", Password: "phc"}, chat.OK)
			l.do(user.SetProfile{User: "ann", Profile: []byte("own")}, chat.OK)
		}
		l.do(update, chat.OK)
		if i, err := user.ReadImported(l.Store, group, "ann"); err != nil || i.Verified(address) == claimed || (string(i.Profile) == "own") != claimed {
			t.Errorf("claimed = %v: %+v, %v", claimed, i, err)
		}
		if m, err := user.ReadNoticeMailbox(l.Store, group, "ann"); err != nil || m.To() != "" {
			t.Errorf("claimed = %v: notices go to %q, %v", claimed, m.To(), err)
		}
		l.do(user.ChangeAccount{User: "ann", Mask: user.Admin, Flags: user.Admin}, chat.OK)
		l.do(update, chat.Forbidden)
	}
}

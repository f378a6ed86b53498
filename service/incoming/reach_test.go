package incoming

import (
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/usergroup"
)

// alerts returns a webhook of a conversation with the admin ann, the member bob and the disabled member dee. cas is not a member.
func alerts(t *testing.T) (*sessiontest.Cluster, func(key, body string) error) {
	t.Helper()
	c := sessiontest.New(t)
	for _, u := range []chat.UserID{"ann", "bob", "cas", "dee"} {
		c.Must(t, user.ImportAccount{User: u, Origin: string(u), Disabled: u == "dee"})
	}
	c.Room(t, "r", "bob", "dee")
	for handle, members := range map[string][]chat.UserID{"empty": nil, "absent": {"cas"}, "disabled": {"dee"}, "mixed": {"bob", "cas", "dee"}} {
		c.Must(t, user.ChangeUserGroup{Handle: handle, Create: true, Add: members})
	}
	source := user.GroupSource{Roster: user.RosterName("corp:"), ID: chat.ClientID{1}}
	c.Must(t, user.ChangeGroup{Roster: source.Roster, ID: source.ID, Create: true, Name: "On call"})
	c.Must(t, user.ChangeUserGroup{Handle: "deleted", Create: true, SetsSource: true, To: user.UserGroup{Source: source}})
	c.Must(t, user.ChangeGroup{Roster: source.Roster, ID: source.ID, Delete: true})

	s := New(Deps{
		Backend: c, UserGroups: usergroup.NewExpander(c, nil),
		Live: func(auth.Principal) error { return nil }, Derive: func([]byte) string { return "secret" },
	})
	if _, err := s.Create(t.Context(), &auth.Principal{User: "ann"}, "r", "Alerts", sessiontest.ID(1)); err != nil {
		t.Fatal(err)
	}
	return c, func(key, body string) error {
		return s.Post(t.Context(), Request{Conv: "r", Secret: "secret", IdempotencyKey: key, Body: []byte(body)})
	}
}

func TestEachMentionNotifiesSomeoneOrLeavesANote(t *testing.T) {
	for _, tt := range []struct {
		text, note string
		notified   []chat.UserID
	}{
		{"<!subteam^S1|@mixed>", "", []chat.UserID{"bob"}},
		{"<!subteam^S1|@Empty>", "Empty", []chat.UserID{"ann"}},
		{"<@absent>", "absent", []chat.UserID{"ann"}},
		{"@disabled", "disabled", []chat.UserID{"ann"}},
		{"<!subteam^S1|@deleted>", "deleted", []chat.UserID{"ann"}},
		{"<@cas> <@typo>", "cas, typo", []chat.UserID{"ann"}},
		{"<@dee>", "dee", []chat.UserID{"ann"}},
		{"<@bob> <@cas> <@dee> @empty", "cas, dee, empty", []chat.UserID{"bob"}},
		{"@mixed @absent", "absent", []chat.UserID{"bob"}},
		{"<!here> @empty", "empty", []chat.UserID{"ann", "bob"}},
		{"<@cas|Cas Doe> <!subteam^S1|@unknown>", "Cas Doe, unknown", nil},
		{"@Cas @timestamp", "cas", nil},
	} {
		c, post := alerts(t)
		if err := post("key", `{"link_names":1,"text":"`+tt.text+`"}`); err != nil {
			t.Fatal(err)
		}
		_, note, _ := strings.Cut(c.Texts(t, "r")[0], "\n\n[Not notified: ")
		notified := those([]chat.UserID{"ann", "bob"}, func(u chat.UserID) bool {
			senders, err := read(t.Context(), c, reads.MentionersQuery{User: u, Convs: []chat.ConvID{"r"}})
			return err == nil && len(senders) > 0
		})
		if strings.TrimSuffix(note, "]") != tt.note || !slices.Equal(notified, tt.notified) {
			t.Errorf("%s notifies %v with the note %q, want %v and %q", tt.text, notified, note, tt.notified, tt.note)
		}
	}
}

// The note of the first attempt is outdated when the tool retries.
func TestRetryIsRecognizedAfterTheMembersHaveChanged(t *testing.T) {
	c, post := alerts(t)
	expect := func(text string, want chat.Code) {
		t.Helper()
		if err := post("key", `{"text":"<@absent> `+text+`"}`); chat.CodeOf(err) != want {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
	expect("disk full", chat.OK)
	c.Members(t, "r", 2, chat.Writer, "cas")
	expect("disk full", chat.OK)
	expect("disk fine", chat.Conflict)
	if got := c.Texts(t, "r"); !slices.Equal(got, []string{"@absent disk full\n\n[Not notified: absent]"}) {
		t.Errorf("got the messages %q", got)
	}
}

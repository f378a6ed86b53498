package push

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/service/email/emailtest"
)

const (
	noticeDelay = 15 * time.Minute
	noticeTime  = noticeDelay + 2*time.Minute // includes the pause of the scanner
)

// mailCluster is a [testCluster] with an SMTP server. bob and cy have addresses, and share the group "tea" with ann.
type mailCluster struct {
	*testCluster
	smtp *emailtest.Server
	seen int
}

func testSecret() *auth.HS256 {
	secret, _ := auth.NewHS256([]byte("a secret for tests only, of 32 bytes and more"), "")
	return secret
}

func withEmail(t *testing.T, test func(w *mailCluster)) {
	t.Helper()
	t.Parallel()
	smtp := emailtest.Start(t, emailtest.Options{}) // outside the bubble, whose clock stands still during an SMTP session
	synctest.Test(t, func(t *testing.T) {
		w := &mailCluster{testCluster: newTestCluster(t), smtp: smtp}
		w.mail = &EmailDeps{Mailer: smtp.Mailer(t), Delay: noticeDelay, Secret: testSecret}
		w.restart()
		w.address("bob")
		w.address("cy")
		w.create("tea", "ann", "bob", "cy")
		test(w)
	})
}

func (w *mailCluster) restart() {
	w.stop()
	w.start()
}

// address gives a user an address in the way that SSO has since feature level 3.
func (w *mailCluster) address(u chat.UserID) {
	w.must(string(u), user.SetIdentity{User: u, Identity: user.Identity{Known: true, Address: string(u) + "@example.org"}})
}

// tell sends a message from ann.
func (w *mailCluster) tell(c chat.ConvID, m conv.Append) {
	w.Helper()
	m.Conv, m.Sender, m.Device, m.ClientID = c, "ann", "phone", w.id()
	w.must(string(c), m)
}

func (w *mailCluster) mention(c chat.ConvID, text string, users ...chat.UserID) {
	w.Helper()
	w.tell(c, conv.Append{Text: text, Mentions: users})
}

func (w *mailCluster) direct(to chat.UserID, text string) {
	w.Helper()
	w.tell(chat.DirectID("ann", to), conv.Append{Text: text, Direct: to})
}

var quotedLine = regexp.MustCompile(`(?m)^> .*`)

// expect lets time pass, and compares the new emails with summaries such as "bob> first quote> second quote".
func (w *mailCluster) expect(d time.Duration, want ...string) []emailtest.Mail {
	w.Helper()
	w.wait(d)
	all := w.smtp.Mail()[w.seen:]
	w.seen += len(all)
	var got []string
	for _, m := range all {
		got = append(got, strings.TrimSuffix(m.To, "@example.org")+strings.Join(quotedLine.FindAllString(m.Text, -1), ""))
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		w.Fatalf("emails = %q, want %q", got, want)
	}
	return all
}

func (w *mailCluster) logged(pattern string) {
	w.Helper()
	w.set(func() {
		if !regexp.MustCompile(pattern).MatchString(w.log.String()) {
			w.Errorf("the log lacks %q:\n%s", pattern, &w.log)
		}
	})
}

func (w *mailCluster) commands(prefix string) int {
	return len(slices.DeleteFunc(w.smtp.Commands(), func(c string) bool { return !strings.HasPrefix(c, prefix) }))
}

func TestEmailBatchesUnreadMessagesOnce(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		w.must("bob", user.SetSetting{User: "bob", Name: user.LanguageSetting, Value: []byte(`"de"`)})
		w.set(func() { w.active["bob"] = []chat.DeviceID{"laptop"} })
		w.mention("tea", "one", "bob")
		w.tell("tea", conv.Append{Text: "chatter", Everyone: chat.EveryoneHere})
		w.expect(10 * time.Minute)
		w.direct("bob", "two")
		w.restart()
		w.expect(4 * time.Minute)
		m := w.expect(2*time.Minute, "bob> one> two")[0]
		if m.Subject != "2 neue Nachrichten bei Example Chat" || m.Links[0] != "https://chat.example.org/c/tea/2" {
			w.Errorf("subject = %q, links = %q", m.Subject, m.Links)
		}
		w.restart()
		w.say("tea", "ann")
		w.direct("bob", "three")
		w.expect(3*noticeTime, "bob> three")

		// A message gets the whole delay, even if an earlier one has started the wait.
		w.mention("tea", "read", "bob")
		w.expect(14 * time.Minute)
		w.read("tea", "bob")
		w.mention("tea", "four", "bob")
		w.expect(14 * time.Minute)
		w.expect(2*time.Minute, "bob> four")
	})
}

func TestEmailReflectsLaterChanges(t *testing.T) {
	id := fsmtest.ID(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli(), 1<<20) // virtual time starts then
	act := func(kind chat.EntryType, text string) conv.Act {
		return conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: id, Type: kind, Target: 2, Text: text}
	}
	direct := chat.DirectID("ann", "bob")
	onlyCy := []string{"cy> old"}
	for name, tt := range map[string]struct {
		key    string
		change fsm.Command
		want   []string
	}{
		"deleted":              {"tea", act(chat.Redact, ""), nil},
		"edited":               {"tea", conv.Revise{Act: act(chat.Edit, "new"), Mentions: []chat.UserID{"cy"}}, []string{"cy> new"}},
		"conversation deleted": {"tea", conv.Delete{Conv: "tea", Actor: "ann", Device: "phone", ClientID: id}, nil},
		"removed":              {"tea", conv.ChangeMembers{Conv: "tea", Actor: "ann", Device: "phone", ClientID: id, Changes: []chat.Change{{User: "bob"}}}, onlyCy},
		"muted":                {"tea", conv.SetMark{Conv: "tea", User: "bob", Mute: true, MutedUntilMS: 1 << 42}, onlyCy},
		"blocked":              {string(direct), conv.SetMark{Conv: direct, User: "bob", Device: "phone", Mask: rows.Blocks, Flags: rows.Blocks}, onlyCy},
		"groups silenced":      {"bob", user.SetSetting{User: "bob", Name: chat.NotifySetting, Value: []byte(`"none"`)}, onlyCy},
		"unsubscribed":         {"bob", user.SetEmailNotices{User: "bob", Off: true}, onlyCy},
		"address removed":      {"bob", user.SetIdentity{User: "bob", Identity: user.Identity{Known: true}}, onlyCy},
		"user disabled":        {"bob", user.ChangeAccount{User: "bob", Mask: user.Disabled, Flags: user.Disabled}, onlyCy},
		"user deleted":         {"bob", user.DeleteUser{User: "bob"}, onlyCy},
	} {
		t.Run(name, func(t *testing.T) {
			withEmail(t, func(w *mailCluster) {
				w.smtp.Refuse(".", "451 4.3.0 Try again") // so the change follows a first attempt
				w.mention("tea", "old", "bob", "cy")
				w.expect(noticeTime)
				w.must(tt.key, tt.change)
				w.smtp.Refuse(".", "")
				w.expect(noticeTime, tt.want...)
				for g := range w.logs {
					if left, _, err := user.ReadEmailWaiting(w.view(g), uint32(g), nil, rowsAtOnce); err != nil || len(left) > 0 {
						w.Errorf("still pending: %v, %v", left, err)
					}
				}
			})
		})
	}
}

func TestEmailReflectsChangesWhileItWaitsForConnection(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		connected := make(chan struct{})
		slow, err := email.New(w.smtp.Config(), email.Deps{Paused: func() error { <-connected; return nil }})
		if err != nil {
			w.Fatal(err)
		}
		w.mail.Mailer = slow
		w.restart()
		w.mention("tea", "deleted", "bob")
		w.mention("tea", "kept", "bob", "cy")
		w.expect(noticeTime)
		w.must("tea", conv.Act{Conv: "tea", Sender: "ann", Device: "phone", ClientID: w.id(), Type: chat.Redact, Target: 2})
		w.must("cy", user.ChangeAccount{User: "cy", Mask: user.Disabled, Flags: user.Disabled})
		close(connected)
		w.expect(time.Minute, "bob> kept")
	})
}

func TestEmailFollowsThreadReads(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		w.say("tea", "bob")
		w.tell("tea", conv.Append{Text: "no mention", Target: 2, ThreadOnly: true})
		w.tell("tea", conv.Append{Text: "in a thread", Target: 3, ThreadOnly: true, Mentions: []chat.UserID{"bob", "cy"}})
		w.read("tea", "bob")
		w.expect(5 * time.Minute)
		w.must("tea", conv.MarkThread{Conv: "tea", User: "cy", Target: 2, Read: 4})
		w.mention("tea", "outside", "cy")
		w.expect(noticeTime, "bob> in a thread", "cy> outside")
	})
}

func TestEmailQuotesPlainTextAndNamesForwards(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		direct := chat.DirectID("ann", "bob")
		w.tell(direct, conv.Append{Direct: "bob", Text: "**bold** and `code`", ContentType: "text/markdown"})
		w.tell(direct, conv.Append{Direct: "bob", Text: "I quit", Forward: &chat.Origin{Sender: "cy", TimeMS: 1}})
		if m := w.expect(noticeTime, "bob> bold and code> I quit")[0]; !strings.Contains(strings.ToLower(m.Text), "forwarded from cy") {
			w.Errorf("the notice does not name the author:\n%s", m.Text)
		}
	})
}

func TestEmailHidesText(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		key := conv.Statement{Text: "AQ", Boxes: []chat.Box{{For: "ann", Box: "AQ"}, {For: "bob", Box: "AQ"}}}
		w.must("d~~plans", conv.CreatePrivate{Create: fsmtest.Group("d~~plans", "ann", w.id(), chat.Change{User: "bob", Role: chat.Writer}), Statement: key})
		w.tell("d~~plans", conv.Append{Text: "2." + strings.Repeat("A", 160), Mentions: []chat.UserID{"bob"}})
		w.expect(noticeTime, "bob> New message")

		w.hideText = true
		w.restart()
		w.direct("bob", "confidential")
		w.expect(noticeTime, "bob> New message")
	})
}

func TestEmailOmitsExpiredImportedAndOldMessages(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		w.stop()
		w.direct("bob", "long before email was enabled")
		w.wait(2 * MaxAge)
		w.start()
		now, members := time.Now().UnixMilli(), []chat.Change{{User: "ann", Role: chat.Owner}, {User: "bob", Role: chat.Writer}}
		w.must("old", conv.Import{Conv: "old", Source: "s", Entries: []conv.ImportEntry{
			{Op: conv.ImportCreate, TimeMS: now, Sender: "ann", Kind: chat.Channel, Changes: members},
			{Op: conv.ImportMessage, TimeMS: now, Sender: "ann", Text: "imported", Mentions: []chat.UserID{"bob"}},
		}})
		w.must("tea", conv.Alter{
			Conv: "tea", Actor: "ann", Device: "phone", ClientID: w.id(), Fields: chat.AlterRetention, Settings: chat.Settings{RetentionMS: 60_000},
		})
		w.mention("tea", "expired", "bob")
		w.direct("bob", "current")
		w.expect(10 * time.Minute)
		w.must("tea", conv.Trim{Conv: "tea", UpTo: 3})
		w.expect(noticeTime, "bob> current")
	})
}

func TestEmailWaitsForDoNotDisturb(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		const pause = 3 * MaxAge
		w.must("bob", user.SetAvailability{User: "bob", Name: user.DoNotDisturbRow, Value: fmt.Sprintf(`{"until_ms":%d}`, time.Now().Add(pause).UnixMilli())})
		w.direct("bob", "early")
		w.expect(2 * noticeTime)
		w.stop() // an idle cluster is quicker to simulate
		w.wait(pause - 4*noticeTime)
		w.start()
		w.direct("bob", "late")
		w.expect(2*noticeTime - time.Second)
		w.expect(noticeTime, "bob> early> late")
	})
}

func TestEmailIsBounded(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		room := func(i int) chat.ConvID { return chat.ConvID(fmt.Sprint("room", i)) }
		for i := range user.DueMax {
			w.create(room(i), "ann", "bob")
			for range 5 {
				w.mention(room(i), "x", "bob")
			}
		}
		m := w.expect(noticeTime, "bob"+strings.Repeat("> x", quotedConvsMax*quotesMax))[0]
		if !strings.HasPrefix(m.Subject, "500 new") || !strings.Contains(m.Text, "And 470 more") {
			w.Errorf("the counts are wrong:\n%s", m.Text)
		}
		w.direct("bob", "displaces a record")
		w.expect(noticeTime, "bob> displaces a record")
		for i := range user.DueMax {
			w.say(room(i), "ann")
		}
		w.expect(noticeTime)
	})
}

func TestEmailSurvivesOutageAndServesPersonalMessagesFirst(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		const members = 60
		channel := fsmtest.Group("news", "ann", w.id())
		channel.Kind = chat.Channel
		want := []string{"bob> personal"}
		for i := range members {
			u := chat.UserID(fmt.Sprintf("u%02d", i))
			w.address(u)
			channel.Members, want = append(channel.Members, chat.Change{User: u, Role: chat.Reader}), append(want, string(u)+"> everyone")
		}
		w.must("news", channel)
		w.subscribe("bob", "phone")
		w.smtp.Refuse("MAIL", "421 4.3.2 Shutting down")
		w.tell("news", conv.Append{Text: "everyone", Everyone: chat.EveryoneAll})
		w.expect(noticeTime)
		w.mention("tea", "personal", "bob")
		w.wait(2 * readTime)
		w.heard(map[string][]chat.Seq{"bob tea": {2}})
		w.expect(2 * time.Hour)
		if n, waiting := w.commands("MAIL"), w.notices.worker.Waiting()[emailKind].Targets; n > 45 || waiting != members+1 {
			w.Errorf("%d attempts in two hours, and %d users are waiting", n, waiting)
		}
		w.stop()
		w.wait(2 * MaxAge)
		w.smtp.Refuse("MAIL", "")
		w.start()
		if at := slices.IndexFunc(w.expect(time.Minute, want...), func(m emailtest.Mail) bool { return m.To == "bob@example.org" }); at > 1 {
			w.Errorf("the personal message came after %d others", at)
		}
	})
}

func TestEmailToBadAddressBlocksNoOther(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		w.address("dee")
		w.smtp.Refuse("bob@example.org", "550 5.1.1 No such user")
		w.smtp.Refuse("cy@example.org", "450 4.2.0 Greylisted")
		for _, u := range []chat.UserID{"bob", "cy", "dee"} {
			w.direct(u, "hi")
		}
		w.expect(noticeTime, "dee> hi")
		w.expect(time.Hour)
		w.logged("rejected.*user=bob.*550")
		w.logged("deferred.*user=cy.*450")
		if bob, cy := w.commands("RCPT TO:<bob"), w.commands("RCPT TO:<cy"); bob != 1 || cy > 8 {
			w.Errorf("%d attempts for bob and %d for cy", bob, cy)
		}
		w.smtp.Refuse("cy@example.org", "")
		w.expect(deferredMost, "cy> hi")
	})
}

func TestRefusedContentBlocksNoNotice(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		w.direct("bob", "see "+emailtest.Blocklisted)
		w.mention("tea", "in the same notice", "bob")
		if m := w.expect(noticeTime, "bob")[0]; !slices.Contains(m.Links, "https://chat.example.org/c/tea/2") {
			w.Errorf("the notice without quotes lacks a link:\n%s", m.Text)
		}
		w.create(emailtest.Blocklisted, "ann", "bob")
		w.mention(emailtest.Blocklisted, "the link is refused too", "bob")
		w.expect(noticeTime, "bob")

		w.smtp.Refuse(".", "554 5.7.1 No") // so the content is not the cause
		w.direct("bob", "later")
		w.expect(noticeTime)
		w.smtp.Refuse(".", "")
		w.expect(deferredMost, "bob> later")
	})
}

func TestEmailWithFailingRaftGroups(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		w.stop()
		w.closed = "tea"
		w.start()
		w.mention("tea", "unreadable", "bob")
		w.direct("bob", "readable")
		w.expect(5 * time.Minute)
		w.set(func() { w.failing[w.m.GroupOfKey("bob")] = true })
		w.expect(2*noticeTime, "bob> readable") // once, although that cannot be stored
		w.set(func() { clear(w.failing) })
		w.expect(noticeTime)
		w.stop()
		w.closed = ""
		w.start()
		w.expect(noticeTime, "bob> unreadable")
	})
}

func TestEmailWaitsForLeaderWithSettings(t *testing.T) {
	withEmail(t, func(w *mailCluster) {
		w.subscribe("bob", "phone") // so the cursor of push notifications advances
		w.direct("bob", "before")
		w.expect(5 * time.Minute)
		settings := w.mail
		w.mail = nil
		w.restart()
		w.mention("tea", "meanwhile", "bob")
		w.expect(noticeTime)
		w.logged("email notices are on hold")
		w.mail = settings
		w.restart()
		w.expect(noticeTime, "bob> before> meanwhile")
	})
}

func FuzzParseUnsubscription(f *testing.F) {
	want := Unsubscription{"corp:ann", "ann@example.org"}
	valid := want.Token(testSecret())
	f.Add(valid)
	f.Add(valid[:len(valid)-2])
	f.Fuzz(func(t *testing.T, token string) {
		if got, ok := ParseUnsubscription(testSecret(), token); ok && got != want || !ok && token == valid {
			t.Errorf("ParseUnsubscription(%q) = %v, %v", token, got, ok)
		}
	})
}

package export_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/erasure"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/shard/router"
)

const lee chat.UserID = "corp:lee"

// plant gives lee a row of every personal kind. Each text that begins with "mine" must be exported, and no text that begins with "hidden".
func (c *cluster) plant() {
	c.t.Helper()
	roster, record, group, picture := user.RosterName("corp:"), c.id(), c.id(), []byte("hiddenBytes")
	about := chat.Report{Conv: "tea", Seq: 2, Sender: lee, Text: "mineCopy", Reason: "hiddenReason"}
	by := chat.Report{Conv: "tea", Seq: 3, Sender: "ann", Text: "hiddenCopy", Reason: "mineReason"}
	message := fsmtest.Send("tea", lee, c.id(), "mineMessage")
	message.Attachments = []chat.Attachment{{Name: "mineFile", File: c.id().String(), Size: 3, SHA256: strings.Repeat("ab", 32)}}
	reminder, remind := c.id(), chat.Scheduled{Kind: chat.ScheduledReminder, DueMS: time.Now().Add(time.Hour).UnixMilli(), Text: "mineReminder"}
	link := user.Link{Subject: make([]byte, user.LinkNameBytes), Token: []byte("hiddenRefreshToken")}
	c.do(
		user.ImportAccount{User: lee, Origin: "mineOrigin"}, user.AddAlias{User: lee, Origin: "hiddenAlias"},
		user.FollowExport{User: lee, Exported: user.Exported{Name: "mineExported", Address: "mineFormer@example.org"}},
		user.SetPicture{User: lee, Picture: picture, Profile: fmt.Appendf(nil, `{"name":"mineName","avatar":%q}`, chat.PictureVersion(picture))},
		user.SetSetting{User: lee, Name: "theme", Value: []byte(`"mineSetting"`)},
		user.MakeLinkedTicket{MakeTicket: user.MakeTicket{User: lee, Number: 1, EndsMS: time.Now().Add(time.Hour).UnixMilli()}, EveryMS: 1000, Link: link},
		user.OpenSession{User: lee, Device: "phone", Name: "mineSession", Ticket: 1, Request: c.id()},
		user.RecordSignIn{User: lee, Epoch: 1, Event: user.SignInEvent{ID: 1, Event: "mineEvent", Device: "phone", Address: "mineNetwork"}},
		user.RecordSignIn{User: lee, Event: user.SignInEvent{ID: 2, Event: "mineReset", By: "ann", Address: "hiddenOffice"}},
		user.SetContact{User: lee, Contact: "ann", Name: "mineContact"},
		user.ReplaceFactors{User: lee, Factors: user.Factors{
			List: []user.Factor{{ID: "app", Name: "minePhone", Key: []byte("hiddenSecret")}}, Recovery: []string{"hiddenCode"},
		}},
		user.Touch{User: lee, Seen: []user.Seen{{User: lee, Minute: 7}}},
		user.SetTarget{User: lee, Device: "mineDevice", Target: []byte(`{"kind":"fcm","token":"hiddenToken"}`)},
		user.SetHandle{User: lee, Handle: "mineAddress@example.org"}, user.ClaimHandle{User: lee, Handle: "mineAddress@example.org"},
		user.AddAddress{User: lee, Address: "minePending@example.org"},
		user.SaveDraft{User: lee, Conv: "tea", Text: "mineDraft"},
		user.SaveScheduled{User: lee, ID: reminder, Content: remind}, user.CancelScheduled{User: lee, ID: reminder},
		user.SaveScheduled{User: lee, ID: c.id(), Content: remind},
		user.SetIdentity{User: lee, Identity: user.Identity{Known: true, Name: "mineIdentity", Address: "lee@example.org"}},
		user.SetVisitorAddress{User: lee, To: user.VisitorAddress{Address: "mineVisitor@example.org", Conv: "tea", Page: "https://shop.example/minePage"}},
		user.NewEmailDue([]user.News{{User: lee, Conv: "hiddenNotice", No: 1}}, false), user.SetEmailNotices{User: lee, Off: true},
		user.QueueEmail{User: lee, Email: user.QueuedEmail{ID: 1, Data: []byte("hiddenEmail")}},
		user.SetProfileData{User: lee, Data: `{"a":"mineData"}`},
		user.SetAvailability{User: lee, Name: user.StatusRow, Value: `{"text":"mineStatus"}`},
		user.SetRecord{Roster: roster, Record: user.Record{
			ID: record, Key: "lee", Standing: user.Standing{User: lee, Active: true, Name: "mineRecord"}, Resource: []byte(`{"displayName":"mineRecord"}`),
		}},
		user.ChangeGroup{Roster: roster, ID: group, Create: true, Name: "Sales", Add: []chat.ClientID{record}},
		user.ChangeUserGroup{Handle: "support", Create: true, Add: []chat.UserID{lee}},

		fsmtest.Group("tea", "ann", c.id(), chat.Change{User: lee, Role: chat.Writer}), message,
		fsmtest.Send("tea", "ann", c.id(), "by ann"), c.act(lee, chat.React, 3, "👍"),
		fsmtest.Group("outside", "ann", c.id()), conv.AsApp("outside", fsmtest.Send("outside", lee, c.id(), "mineAsApplication")),
		fsmtest.Group("banned", "ann", c.id()),
		conv.Restrict{Conv: "banned", Actor: "ann", Device: "phone", ClientID: c.id(), User: lee, Ban: true, Reason: "mineBan"},
		conv.Report{Conv: "reports", Reporter: "ann", ClientID: c.id(), Text: about.Encode()},
		conv.Report{Conv: "reports", Reporter: lee, ClientID: c.id(), Text: by.Encode()},
		conv.Import{Conv: "half-done", Source: "s", Entries: []conv.ImportEntry{
			{Op: conv.ImportCreate, TimeMS: 1, Sender: "ann", Kind: chat.Channel, Changes: []chat.Change{{User: "ann", Role: chat.Owner}}},
			{Op: conv.ImportMessage, TimeMS: 2, Sender: lee, Text: "mineImported"},
		}},
	)
}

// stored returns the markers in all rows, and the kinds of those rows.
func (c *cluster) stored() (markers []string, kinds map[fsm.RowKind]bool) {
	marker, kinds := regexp.MustCompile(`(mine|hidden)[A-Z][a-z]{1,2}`), map[fsm.RowKind]bool{}
	originHash := regexp.MustCompile(`import:[0-9a-f]{64}|system:import`)
	view, _ := c.store.View(1)
	_ = view.Scan(nil, []byte{0xff}, false, func(key, val []byte) (bool, error) {
		markers = append(markers, marker.FindAllString(string(key)+" "+string(val), -1)...)
		area, at := key[fsm.GroupBytes], rows.PrefixBytes
		if area == fsm.AreaGroup {
			at = fsm.GroupBytes + 1
		}
		i := slices.IndexFunc(fsm.RowKinds, func(k fsm.RowKind) bool { return k.Area == area && (k.Kind == 0 || k.Kind == key[at]) })
		if i < 0 {
			c.t.Fatalf("the row %x is not in fsm.RowKinds", key)
		}
		if !originHash.MatchString(string(key) + string(val)) { // kept, so that no import revives the user
			kinds[fsm.RowKinds[i]] = true
		}
		return true, nil
	})
	return markers, kinds
}

// erase runs the erasure jobs until the condition holds. It returns their log.
func (c *cluster) erase(what string, done func(failed bool) bool) string {
	c.t.Helper()
	var log strings.Builder
	var failed atomic.Bool
	host := leaderjob.Host{
		Level: c.store.Level, Led: func() []shard.GroupID { return []shard.GroupID{1} },
		View: c.store.View, Logger: slog.New(slog.NewTextHandler(&log, nil)),
		Propose: func(_ shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
			c.store.Propose("", cmd, time.Time{}, done)
		},
		Failed: func(string) { failed.Store(true) },
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	defer cancel()
	var jobs sync.WaitGroup
	jobs.Go(func() { erasure.Users{Host: host, Store: c.store, Clean: c.Accounts.CleanDeleted}.Run(ctx) })
	jobs.Go(func() { erasure.Conversations{Host: host}.Run(ctx) })
	jobs.Go(func() { erasure.Index{Host: host}.Run(ctx) })
	wait.True(c.t, what, func() bool { return done(failed.Load()) })
	cancel()
	jobs.Wait()
	return log.String()
}

func TestPersonalDataIsExportedAndErased(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.plant()
		var file bytes.Buffer
		if _, err := c.User(t.Context(), &file, lee); err != nil {
			t.Fatal(err)
		}
		verified(t, file.Bytes(), "4 entries, 0 erased, half-done of 2, outside of 2, reports of 3, tea of 4")
		markers, planted := c.stored()
		for _, text := range append(markers, `"Sales"`, `"support"`, `"picture"`, `"time_ms":420000`, `"role":"writer"`, "👍") {
			if has := strings.Contains(file.String(), text); has == strings.HasPrefix(text, "hidden") {
				t.Errorf("the export contains %s: %v\n%s", text, has, &file)
			}
		}

		if err := c.Accounts.Erase(t.Context(), lee); err != nil {
			t.Fatal(err)
		}
		erased := func(bool) bool {
			known, _ := c.Accounts.Known(t.Context(), lee)
			return known.Erasure == user.Erased
		}
		log := c.erase("only the unfinished import is left", func(failed bool) bool {
			markers, _ := c.stored()
			return failed && slices.Equal(markers, []string{"mineImp"})
		})
		if !strings.Contains(log, "conversation half-done") || erased(true) {
			t.Errorf("the blocked erasure is done, or does not name the conversation: %s", log)
		}
		c.do(conv.Import{Conv: "half-done", Source: "s", After: 2, Last: true})
		c.erase("the erasure is done", erased)
		c.do(conv.AsApp("outside", fsmtest.Send("outside", lee, c.id(), "mineLater")))
		time.Sleep(time.Second)
		c.do(user.EraseAccount{User: lee})
		c.erase("the second erasure is done", erased)
		markers, left := c.stored()
		if err := c.store.Verify(); err != nil || len(markers) > 0 {
			t.Errorf("%q are left after the erasure, and Verify = %v", markers, err)
		}
		for _, k := range fsm.RowKinds {
			if k.Export.Handler != "" && !planted[k] {
				t.Errorf("plant a row of the kind %#02x %#02x", k.Area, k.Kind)
			}
			if k.Erasure.Handler != "" && k.Area != fsm.AreaConv && left[k] {
				t.Errorf("a row of the kind %#02x %#02x is left", k.Area, k.Kind)
			}
		}
	})
}

// countingReader counts the bytes of the responses.
type countingReader struct {
	router.Reader
	bytes int
}

func (r *countingReader) Read(ctx context.Context, req []byte) ([]byte, error) {
	b, err := r.Reader.Read(ctx, req)
	r.bytes += len(b)
	return b, err
}

func TestExportSkipsTheMessagesOfOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := talked(t)
		for i := range 2 * rows.SegmentEntries {
			c.do(fsmtest.Send("tea", "ann", c.id(), "filler"))
			if i%rows.SegmentEntries == rows.SegmentEntries-1 {
				c.do(fsmtest.Send("tea", "bob", c.id(), "hello"))
			}
		}
		run := func() (string, int) {
			var file strings.Builder
			r := &countingReader{Reader: c.store}
			c.Reader, c.Now = r, func() time.Time { return time.Time{} }
			if _, err := c.User(t.Context(), &file, "bob"); err != nil {
				t.Fatal(err)
			}
			return file.String(), r.bytes
		}
		want, scanned := run()
		c.erase("both segments are indexed", func(bool) bool {
			next, _ := c.Accounts.NextSent(t.Context(), "tea", "nobody", 0)
			return next.From > 2*rows.SegmentEntries
		})
		if got, read := run(); got != want || read > scanned/10 {
			t.Errorf("with the index, the export read %d instead of %d bytes, and is\n%s\nwant\n%s", read, scanned, got, want)
		}
	})
}

package compat

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/email/emailtest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	studioPath = convPath + "/studio" // has a guest, and the permissions of level 6
	annexPath  = convPath + "/annex"  // changes after the recording, so no recorded response may show it
	umaAddress = "uma@example.org"
	pixelPNG   = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGNgaGAAAAEEAIFw9selAAAAAElFTkSuQmCC"
)

// level6Reads read what level6_record_test.go writes.
var level6Reads = []featureRead{
	{"", "/v1/workspace", "Tea House"},
	{"gil", "/v1/emoji", "gaiwan"},
	{"wes", "/v1/users/gil", `"guest":true`},
	{"wes", studioPath, `"set_topic":"members"`},
	{"wes", studioPath + "/members", `"guest_count":1`},
	{"gil", studioPath + "/entries?after=0", `"device":"scheduled"`},
	{"gil", studioPath + "/messages", ":gaiwan:"},
	{"gil", studioPath + "/pins", "The first sketch"},
	{"gil", studioPath + "/proof?seq=4", `"root"`},
	{"gil", "/v1/scheduled", `"state":"failed"`}, // a failed message and a due reminder, which never expire
	{operator, "/v1/admin/users?filter=guests", `"gil"`},
}

// await repeats the request until its response contains the text.
func (r featureRead) await(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	clustertest.Until(t, r.path+" shows "+r.shows, func() error {
		if _, answer, err := ask(t, c, n, r.user, "GET", r.path, ""); !strings.Contains(answer, r.shows) {
			return errors.Join(errors.New(answer), err)
		}
		return nil
	})
}

// checkImages checks that a node serves the stored logo and custom emoji.
func checkImages(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	for _, path := range []string{"/v1/workspace/logo", "/v1/emoji/gaiwan"} {
		if image := (request{"gil", "GET", path, ""}).must(t, c, n); base64.StdEncoding.EncodeToString([]byte(image)) != pixelPNG {
			t.Errorf("%s returned %q, want the stored image", path, image)
		}
	}
}

// continueLevel6 checks that the stored list index, permissions and guest are still in effect, and that the pending revocation completes.
func continueLevel6(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	for _, e := range []expectation{
		{request{"gil", "GET", "/v1/feed?last=true", ""}, http.StatusOK, "Right on time"},
		{request{"wes", "DELETE", studioPath + "/messages/3/pin", ""}, http.StatusOK, `"seq"`},
		{request{"wes", "PATCH", studioPath, `{"topic":"Paintings"}`}, http.StatusOK, `"seq"`},
		{request{"wes", "POST", studioPath + "/messages", `{"text":"Awake again"}`}, http.StatusCreated, `"seq"`},
		{request{"gil", "GET", "/v1/feed?last=true", ""}, http.StatusOK, "Awake again"},
		{request{"gil", "GET", townPath, ""}, http.StatusNotFound, "not_found"},
		{request{"gil", "GET", "/v1/channels", ""}, http.StatusForbidden, `"reason":"guest"`},
	} {
		e.check(t, c, n)
	}
	featureRead{"wes", annexPath + "/incoming", `"state":"creator_removed"`}.await(t, c, n)
}

// TestStoredExpiringRows checks the rows of level 6 that a node would change or delete as the test data ages. Like
// [TestStoredSSOSession], it works directly on the stored rows, with a clock that is set to an hour after the recording.
func TestStoredExpiringRows(t *testing.T) {
	t.Parallel()
	eachStoredRelease(t, func(t *testing.T, old release) {
		t.Helper()
		if old.level < fsm.Level6 {
			return
		}
		dir, want := unpackFeatures(t, old)
		g := loadGroup(t, filepath.Join(dir, "data"), "uma")
		g.now = want.Session.SignedIn.Add(time.Hour)
		checkScheduled(t, g)
		checkListIndex(t, g)
		checkGuestLink(t, g)
		checkOutgoingEmail(t, g)
	})
}

// checkScheduled follows each of wes's timers to its item.
func checkScheduled(t *testing.T, g *memoryGroup) {
	t.Helper()
	var timers []user.Timer
	noError(t, user.EachTimer(g.log.Store, g.home("wes"), math.MaxInt64-1, func(timer user.Timer) bool {
		if timer.User == "wes" {
			timers = append(timers, timer)
		}
		return true
	}))
	var got []string
	for _, timer := range timers {
		id, err := chat.ParseClientID(timer.ID)
		noError(t, err)
		page, err := router.Ask(t.Context(), g, user.ScheduledQuery{User: timer.User, Only: id})
		noError(t, err)
		days := time.UnixMilli(timer.NextMS).Sub(g.now).Hours() / 24
		for _, item := range page.Items {
			got = append(got, fmt.Sprintf("day %.0f: %s %s %q in %q", days, item.State, item.Kind, item.Text, item.Conv))
		}
	}
	want := []string{
		`day 8: canceled reminder "" in ""`,
		`day 8: sent message "" in "studio"`,
		`day 365: pending message "Happy anniversary" in "annex"`,
		`day 365: pending reminder "Renew the lease" in ""`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("the scheduled items are %q, want %q", got, want)
	}
}

// checkListIndex checks that the list index is on and built, and has both a dormant and an awake conversation.
func checkListIndex(t *testing.T, g *memoryGroup) {
	t.Helper()
	index, err := listindex.Read(g.log.Store, g.home("gil"), "gil")
	noError(t, err)
	for conv, active := range map[string]bool{"studio": false, "annex": true} {
		slot := shard.SlotOf(conv)
		if !slices.ContainsFunc(index.Entries, func(e listindex.Entry) bool { return e.Slot == slot && e.Active == active }) {
			t.Errorf("gil's list index is %+v, want slot %d of %s with Active = %v", index, slot, conv, active)
		}
		tracked, err := rows.ReadTracking(g.log.Store, g.home(conv))
		if got := tracked[slot]; err != nil || !got.Built || got.Generation != g.slots.ListIndex {
			t.Errorf("the slot of %s is tracked as %+v, %v; want it built for generation %d", conv, got, err, g.slots.ListIndex)
		}
	}
}

func checkGuestLink(t *testing.T, g *memoryGroup) {
	t.Helper()
	var links []rows.Invitation
	prefix := rows.PrefixOf(g.home("annex"), chat.ConvID("annex"))
	noError(t, rows.Each(g.log.Store, &prefix, rows.KindInvitation, func(_ []byte, link rows.Invitation) bool {
		links = append(links, link)
		return true
	}))
	if len(links) != 1 || !links[0].Guest || links[0].By != "wes" {
		t.Errorf("the invite links are %+v, want wes's link for guests", links)
	}
}

// checkOutgoingEmail reads the counts for the daily quota, and sends the password reset that waits in uma's outbox.
func checkOutgoingEmail(t *testing.T, g *memoryGroup) {
	t.Helper()
	hours, err := user.ReadEmailUsage(g.log.Store, g.home(user.EmailUsageKey))
	if err != nil || len(hours) == 0 || hours[0].Count == 0 || g.now.Sub(time.Unix(hours[0].Hour*3600, 0)).Abs() > 3*time.Hour {
		t.Errorf("the counts of sent emails are %+v, %v; want those of the recording", hours, err)
	}

	secret, err := auth.NewHS256([]byte(clustertest.Secret), "")
	noError(t, err)
	smtp := emailtest.Start(t, emailtest.Options{})
	accounts := account.New(account.Deps{
		Store: g, Secret: func() *auth.HS256 { return secret }, Cluster: g.slots.Cluster, Mailer: smtp.Mailer(t),
		Now: func() time.Time { return g.now }, Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
	_, err = accounts.OutboxJob(leaderjob.Host{Led: func() []shard.GroupID { return []shard.GroupID{g.id} }, View: g.View}).Step(t.Context(), g.id)
	noError(t, err)
	var sender sync.WaitGroup
	defer sender.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	sender.Go(func() { accounts.SendQueued(ctx) })
	if mail := smtp.Next(t, umaAddress); !strings.Contains(mail.Text, "#reset=") {
		t.Errorf("the email has no password link:\n%s", mail.Text)
	}
}

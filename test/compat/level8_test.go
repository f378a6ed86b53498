package compat

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	cafePath = convPath + "/cafe" // has a bot, buttons, polls and a stopped incoming webhook

	linLogin       = `{"user":"lin","password":"correct horse"}` // her account is linked to SSO
	linSignInsPath = "/v1/admin/users/sign-ins?user=lin"

	sharedPushPath     = "/v1/devices/tablet/push"
	sharedSubscription = `{"kind":"fcm","token":"family-tablet","shared":true}`

	tablesBackupDir = "tables" // in features.tgz

	// signInRetention keeps a node from deleting the stored sign-in histories as the test data ages.
	signInRetention = 50 * 365 * 24 * time.Hour
)

// tiedMessages are scheduled for the same time, in this order.
var tiedMessages = []string{"Dear diary", "It rained", "Good night"}

// incomingWebhook is the response to the creation of an incoming webhook.
type incomingWebhook struct{ ID, Path string }

// level8Reads read what level8_record_test.go writes.
var level8Reads = []featureRead{
	{"kai", "/v1/users/barista", "Brew a pot"},
	{"kai", cafePath + "/members", `"bot":true`},
	{"kai", cafePath + "/entries?after=0", "webhook_stopped"},
	{"kai", cafePath + "/messages", `"cancel"`},
	{"kai", cafePath + "/messages?current=true", `"closed":true`},
	{"kai", cafePath + "/proof?seq=4", `"root"`},
	{"kai", "/v1/mentions?conv=cafe", "This webhook no longer delivers messages"},
	{operator, "/v1/admin/conversations?data=" + `{"table":{"number":4}}`, `"cafe"`},
	{operator, linSignInsPath, "sso_linked"},
}

// continueLevel8 checks that the stored buttons, polls, links to SSO and stopped webhook are still in effect.
func continueLevel8(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, stopped incomingWebhook) {
	t.Helper()
	const unlinkPath, secondOption = "/v1/admin/users/unlink-sso", `{"text":"2️⃣","action":"add"}`
	for _, e := range []expectation{
		{request{"kai", "POST", cafePath + "/messages", `{"text":"Pot","target":4,"click":"pot"}`}, http.StatusBadRequest, "button_gone"},
		{request{"kai", "POST", cafePath + "/messages", `{"text":"Cancel","target":4,"click":"cancel"}`}, http.StatusCreated, `"seq"`},

		{request{"barista", "PUT", cafePath + "/messages/8/reaction", secondOption}, http.StatusBadRequest, "poll_closed"},
		{request{"kai", "PUT", cafePath + "/messages/7/reaction", secondOption}, http.StatusOK, `"seq"`}, // replaces the stored vote
		{request{"kai", "GET", cafePath + "/messages?around=7&limit=1&current=true", ""}, http.StatusOK, `"Apple","reaction":"1️⃣","votes":0`},

		{request{"kai", "GET", cafePath + "/incoming", ""}, http.StatusOK, `"state":"creator_removed"`},
		{request{"kai", "POST", cafePath + "/incoming/" + stopped.ID + "/takeover", ""}, http.StatusOK, "{}"},
		{request{"", "POST", stopped.Path, `{"text":"The cake is ready"}`}, http.StatusOK, "ok"},

		{request{"", "POST", "/v1/login", linLogin}, http.StatusUnauthorized, "password_sign_in_disabled"},
		{request{operator, "POST", unlinkPath, `{"users":[{"user":"lin"}]}`}, http.StatusOK, `"identity":"staff:7a1"`},
		{request{"", "POST", "/v1/login", linLogin}, http.StatusOK, `"token"`}, // the link has kept her password
		{request{operator, "POST", unlinkPath, `{"prefix":"staff:","users":[{"user":"oli"}]}`}, http.StatusOK, `"email":"oli@example.org"`},
	} {
		e.check(t, c, n)
	}
}

// TestStoredSharedDevice lets a third user register a device that two stored subscriptions share. The node must find both and remove them.
func TestStoredSharedDevice(t *testing.T) {
	t.Parallel()
	eachArchiveFrom(t, fsm.Level8, func(t *testing.T, dir string, _ features) {
		t.Helper()
		n := newFeatureNode(t)
		n.config.Push.Enabled = true // it sends nothing: FCM is not configured, and the stored cluster webhook is on loopback
		noError(t, os.Rename(filepath.Join(dir, "data"), n.Dir))
		n.start(t)
		sharing := func() (users int) {
			for _, r := range []request{{"mo", "GET", sharedPushPath, ""}, {"nia", "GET", sharedPushPath, ""}} {
				users += strings.Count(r.must(t, n.cluster, n.Node), `"shared":true`)
			}
			return users
		}
		if got := sharing(); got != 2 {
			t.Errorf("%d users share the device, want 2", got)
		}
		request{"kai", "PUT", sharedPushPath, `{"kind":"fcm","token":"family-tablet"}`}.must(t, n.cluster, n.Node)
		if got := sharing(); got != 0 {
			t.Errorf("%d users still share the device after another has taken it", got)
		}
	})
}

// TestStoredScheduledOrder reads the order of messages that are scheduled for the same time. Like [TestStoredExpiringRows], it works
// directly on the stored rows, because a node would send the messages once the test data is a year old.
func TestStoredScheduledOrder(t *testing.T) {
	t.Parallel()
	eachArchiveFrom(t, fsm.Level8, func(t *testing.T, dir string, _ features) {
		t.Helper()
		page, err := router.Ask(t.Context(), loadGroup(t, filepath.Join(dir, "data"), "kai"), user.ScheduledQuery{User: "kai"})
		noError(t, err)
		if len(page.Items) != len(tiedMessages) {
			t.Fatalf("kai has the scheduled items %+v, want %q", page.Items, tiedMessages)
		}
		for _, item := range page.Items {
			if want := slices.Index(tiedMessages, item.Text); int(item.Order) != want {
				t.Errorf("%q has the place %d, want %d", item.Text, item.Order, want)
			}
		}
	})
}

// TestStoredTableBackups restores each of two released full backups that share table files. It prunes the first before it restores the
// second, which must keep the tables that it shared.
func TestStoredTableBackups(t *testing.T) {
	t.Parallel()
	eachArchiveFrom(t, fsm.Level8, func(t *testing.T, dir string, want features) {
		t.Helper()
		repository, err := backup.Open(filepath.Join(dir, tablesBackupDir), backup.Options{})
		noError(t, err)
		defer repository.Close()
		verified, err := repository.Verify(t.Context())
		if err != nil || len(verified.Faults) > 0 || verified.Backups != 2 {
			t.Fatalf("Verify = %+v, %v; want two intact backups", verified, err)
		}
		catalog, err := repository.List(t.Context())
		noError(t, err)
		first, second := catalog.Fulls[0], catalog.Fulls[1]
		if listed := tablesOf(first) + tablesOf(second); verified.Tables >= listed {
			t.Fatalf("the backups list %d tables and store %d, so they share none", listed, verified.Tables)
		}

		n := restoreNode(t, repository, first.Ended)
		stop := n.start(t)
		moved := request{"ann", "GET", convPath + "/moved/messages", ""}.must(t, n.cluster, n.Node)
		if !strings.Contains(moved, "before the move") || strings.Contains(moved, "after the move") {
			t.Errorf("the first backup must have only the message from before the move: %s", moved)
		}
		stop()
		n.check(t)

		if pruned, err := repository.Prune(t.Context(), time.Millisecond); err != nil || pruned.Backups != 1 {
			t.Fatalf("Prune = %+v, %v; want it to remove the first backup", pruned, err)
		}
		n = restoreNode(t, repository, time.Time{})
		stop = n.start(t)
		checkFeatures(t, n.cluster, n.Node, dir, want)
		stop()
		n.check(t)
	})
}

// tablesOf returns the number of table files that a full backup lists.
func tablesOf(full *backup.Full) (tables int) {
	for _, g := range full.Groups {
		if g.Tables != nil {
			tables += len(g.Tables.Objects)
		}
	}
	return tables
}

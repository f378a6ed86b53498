package compat

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/email/emailtest"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	townPath    = convPath + "/town" // a large channel
	forumImport = "/v1/admin/import/forum"
	evaAddress  = "eva@example.org"
	evaPassword = "battery staple" // set through an emailed link
	unreadText  = "Are you coming to the fair?"
	indexedText = "Only passing through" // by an author who is no member, in a conversation that has a sender index
)

// level5Reads read what level5_record_test.go writes.
var level5Reads = []featureRead{
	{"vic", townPath, `"members_max":50000`},
	{"vic", townPath + "/members", `"zoe"`},
	{"zoe", townPath + "/messages", `"own_others":["🎪"`},
	{"vic", townPath + "/messages/3/reactions", "🍭"},
	{"vic", townPath + "/proof?seq=5", `"root"`},
	{"vic", "/v1/threads", "Saturday"},
	{"zoe", "/v1/search?operators=true&languages=en&q=in:town+fairs", "Which day"},
	{"vic", convPath + "/attic", `"archived":true`},
	{"zoe", "/v1/channels?archived=true", "Attic"},
	{"vic", "/v1/profile", "Victoria"},
	{"uma", "/v1/profile", "Uma Rao"},
	{"uma", convPath + "/forum/entries?after=0", `original_time\":1600000001000`},
	{operator, forumImport, `"ref":18`},
	{operator, "/v1/admin/import", "slack:scraps"},
}

// renaming sends a change of vic's name with the same idempotency key each time.
func renaming(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	status, answer, err := request{"vic", "PUT", "/v1/profile", `{"name":"Vic"}`}.send(t, c, n, "5b0e7c1a-93d4-4f6e-8a27-c41d09e6b3f5")
	if err != nil || status >= http.StatusMultipleChoices {
		t.Errorf("renaming vic returned %d %s %v", status, answer, err)
	}
}

// continueLevel5 checks that the stored request, reactions, import, sender index, password and archived channel are still in effect.
func continueLevel5(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	renaming(t, c, n) // the job that forgets old requests first runs ten minutes after a start
	for _, step := range []struct {
		request
		shows string
	}{
		{request{"vic", "GET", "/v1/profile", ""}, "Victoria"},
		{request{"zoe", "PUT", townPath + "/messages/3/reaction", `{"text":"🎪","action":"add"}`}, `"dup":true`},
		{request{operator, "POST", forumImport, `{"source":"slack:forum","after":4,"extend":true,"entries":[
			{"type":"edit","time":1600000004000,"sender":"uma","target":3,"text":"Found at last"}]}`}, `"head":5`},
		{request{operator, "GET", "/v1/admin/users/import", ""}, `"aliases":["import:`},
		{request{operator, "GET", "/v1/admin/export?user=yan", ""}, indexedText},
		{request{"", "POST", "/v1/login", `{"user":"` + evaAddress + `","password":"` + evaPassword + `"}`}, `"user":"eva"`},
	} {
		if answer := step.must(t, c, n); !strings.Contains(answer, step.shows) {
			t.Errorf("%s returned %s, want it to contain %s", step.path, answer, step.shows)
		}
	}
	if status, answer, err := ask(t, c, n, "vic", "POST", convPath+"/attic/messages", `{"text":"Hello?"}`); !strings.Contains(answer, "channel_archived") {
		t.Errorf("sending to the archived channel returned %d %s %v, want the reason channel_archived", status, answer, err)
	}
}

// eachLevel5Release runs a test for each release that supports feature level 5.
func eachLevel5Release(t *testing.T, test func(*testing.T, release)) {
	t.Helper()
	eachStoredRelease(t, func(t *testing.T, old release) {
		t.Helper()
		if old.level >= fsm.Level5 {
			test(t, old)
		}
	})
}

// TestStoredEmail sends the email notice that a release left pending, and reads the stored addresses and choices.
func TestStoredEmail(t *testing.T) {
	t.Parallel()
	eachLevel5Release(t, func(t *testing.T, old release) {
		t.Helper()
		dir, _ := unpackFeatures(t, old)
		smtp, n := emailtest.Start(t, emailtest.Options{}), newFeatureNode(t)
		n.config.Email = smtp.Config()
		n.config.Email.NoticeDelay = time.Second
		noError(t, os.Rename(filepath.Join(dir, "data"), n.Dir))
		n.start(t)
		if notice := smtp.Next(t, evaAddress); !strings.Contains(notice.Text, unreadText) {
			t.Errorf("the notice does not quote the unread message:\n%s", notice.Text)
		}
		for _, r := range []featureRead{
			{"eva", "/v1/email/addresses", `"address":"eva@example.org","verified":true`},
			{"uma", "/v1/email/addresses", `"address":"uma@example.org","verified":true`},
			{"uma", "/v1/email-notices", `"enabled":false`},
		} {
			if answer := (request{r.user, "GET", r.path, ""}).must(t, n.cluster, n.Node); !strings.Contains(answer, r.shows) {
				t.Errorf("%s for %s returned %s, want it to contain %s", r.path, r.user, answer, r.shows)
			}
		}
	})
}

// TestStoredClock reads the time that a release saved. The other tests start without it (see [unpack]).
func TestStoredClock(t *testing.T) {
	t.Parallel()
	eachLevel5Release(t, func(t *testing.T, old release) {
		t.Helper()
		path := t.TempDir()
		extract(t, stored(old, "features.tgz"), path)
		var want features
		readJSON(t, stored(old, "features.json"), &want)
		dir, err := store.OpenDir(store.LocalDisk(), filepath.Join(path, "data"))
		noError(t, err)
		saved, _, err := datadir.ReadClock(dir)
		noError(t, errors.Join(err, dir.Close()))
		if got := time.UnixMilli(saved.TrustedMS); got.Sub(want.Session.SignedIn).Abs() > 10*time.Minute {
			t.Errorf("the saved time is %v, but the data was recorded at %v", got, want.Session.SignedIn)
		}
	})
}

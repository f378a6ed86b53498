package compat

import (
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	patioPath      = convPath + "/patio"      // has unread messages and reactions
	ticketPath     = convPath + "/ticket"     // its visitor gets answers by email
	endedCallsPath = convPath + "/d~ora~quin" // has a missed and an answered call
	ringingPath    = convPath + "/d~ora~ren"  // its call was ringing when the node stopped

	visitorAddress = "caller@example.org"

	encryptedBackupDir, backupKeyFile = "encrypted", "backup.key" // in features.tgz
)

// level9Reads read what level9_record_test.go writes.
var level9Reads = []featureRead{
	{"quin", patioPath + "/entries?after=0", "Back soon"},
	{"ora", patioPath + "/reacted", "Welcome"},
	{"quin", endedCallsPath + "/messages?current=true", `"outcome":"missed"`},
	{"ora", endedCallsPath + "/messages?current=true", `"outcome":"ended"`},
	{"ora", endedCallsPath + "/proof?seq=2", `"root"`},
	{visitor, ticketPath + "/email", visitorAddress},
}

// continueLevel9 checks that the stored unread messages and reaction are still unread, and that the call that was ringing ends.
func continueLevel9(t *testing.T, c *clustertest.Cluster, n *clustertest.Node) {
	t.Helper()
	featureRead{"quin", "/v1/feed?convs=patio", `"unread":2`}.await(t, c, n)
	expectation{request{"ora", "POST", patioPath + "/reacted/read", `{"read":8}`}, http.StatusNoContent, ""}.check(t, c, n)
	expectation{request{"ora", "GET", patioPath + "/reacted", ""}, http.StatusOK, `"entries":[]`}.check(t, c, n)
	featureRead{"ren", ringingPath + "/messages?current=true", `"outcome":"missed"`}.await(t, c, n)
}

// TestStoredEncryptedBackup verifies and restores an encrypted full backup with table files, and its increment.
func TestStoredEncryptedBackup(t *testing.T) {
	t.Parallel()
	eachArchiveFrom(t, fsm.Level9, func(t *testing.T, dir string, want features) {
		t.Helper()
		var options backup.Options
		noError(t, options.Identities.Add(filepath.Join(dir, backupKeyFile)))
		repository, err := backup.Open(filepath.Join(dir, encryptedBackupDir), options)
		noError(t, err)
		defer repository.Close()
		verified, err := repository.Verify(t.Context())
		complete := verified.Tables > 0 && verified.Increments > 0 && verified.Files == 2
		if err != nil || len(verified.Faults) > 0 || !complete {
			t.Fatalf("Verify = %+v, %v; want an intact backup with tables, an increment and two files", verified, err)
		}
		n := restoreNode(t, repository, time.Time{})
		stop := n.start(t)
		checkFeatures(t, n.cluster, n.Node, dir, want)
		stop()
		n.check(t)
	})
}

package admin

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

func TestFailedPositionPollKeepsTheNode(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	source := newBackupSource(&adminclient.Client{Base: server.URL, Token: client.StaticToken("token")}, time.Minute)
	source.bases = append(source.bases, server.URL+"/other")
	if _, err := source.Position(t.Context()); err == nil || source.base != server.URL {
		t.Errorf("Position returned %v and the backup now uses %s, want an error and the same node", err, source.base)
	}
}

func TestCopyChangesNodeOnlyIfTheNodeFails(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/1") {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusServiceUnavailable)
			io.WriteString(w, `{"status":503,"code":"busy","detail":"another snapshot is open"}`)
			return
		}
		io.WriteString(w, "snapshot")
	}))
	defer server.Close()
	source := newBackupSource(&adminclient.Client{Base: server.URL, Token: client.StaticToken("token")}, time.Minute)
	source.bases = append(source.bases, server.URL+"/other")
	_, closed := io.Pipe()
	closed.Close()
	for g, to := range map[shard.GroupID]io.Writer{1: io.Discard, 2: closed} {
		if err := source.Copy(t.Context(), g, to); err == nil || source.base != server.URL {
			t.Fatalf("group %d: got %v and the node %s, want an error and the same node", g, err, source.base)
		}
	}
	server.Close()
	err := source.Copy(t.Context(), 1, io.Discard)
	if source.base == server.URL {
		t.Errorf("the backup keeps an unreachable node after %v", err)
	}
}

func TestVerifyReportsMissingFiles(t *testing.T) {
	var out strings.Builder
	a := app{App: &cli.App{Stdout: &out}}
	if err := a.writeVerified(&verifiedBackups{Verified: backup.Verified{MissingFiles: 2}, Sound: true}); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(out.String(), "2 files are MISSING") {
		t.Errorf("the output does not mention the missing files:\n%s", &out)
	}
}

//go:build e2e

package typescript

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// control does for the tests what they cannot: it makes tokens, kills the leader of the
// conversations, and starts it again. Failures of the cluster fail t.
func control(t *testing.T, c *clustertest.Cluster) string {
	t.Helper()
	scheme, err := auth.NewHS256([]byte(clustertest.Secret), "")
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var killed *clustertest.Node
	mux := http.NewServeMux()
	mux.HandleFunc("GET /token/{user}", func(w http.ResponseWriter, r *http.Request) {
		made := time.Now()
		if r.URL.Query().Has("ended") {
			made = made.Add(-2 * time.Hour)
		}
		token, err := scheme.Mint(auth.Principal{User: chat.UserID(r.PathValue("user"))}, made, time.Hour)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		fmt.Fprint(w, token)
	})
	mux.HandleFunc("POST /kill", func(http.ResponseWriter, *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		killed = c.Leader(t, 1)
		killed.Kill(t)
	})
	mux.HandleFunc("POST /start", func(http.ResponseWriter, *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		killed.Start(t)
	})
	s := httptest.NewServer(mux)
	t.Cleanup(s.Close)
	return s.URL
}

package adminclient

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestOpenGivesUpOnAHungNode(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/body" {
			w.(http.Flusher).Flush()
		}
		<-r.Context().Done()
	}))
	defer server.Close()
	for _, path := range []string{"/header", "/body"} {
		body, err := (&Client{Base: server.URL}).Open(t.Context(), path, 50*time.Millisecond)
		if err == nil {
			_, err = io.ReadAll(body)
			body.Close()
		}
		if err == nil || !strings.Contains(err.Error(), "sent no data") {
			t.Errorf("%s: got %v", path, err)
		}
	}
}

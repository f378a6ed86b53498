package node

import (
	"io"
	"log/slog"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/chatnode/chatnode/api"
)

// TestAnswersThatNobodyReads: who asks and does not read has no place among the
// requests for ever.
func TestAnswersThatNobodyReads(t *testing.T) {
	t.Parallel()
	ended := make(chan error, 1)
	s := newHTTPServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		page := make([]byte, 1<<20)
		for { // more than the buffers of both sides hold
			if _, err := w.Write(page); err != nil {
				ended <- err
				return
			}
		}
	}), nil, slog.New(slog.DiscardHandler))
	if least := api.DefaultConfig().WaitMax + time.Minute; s.WriteTimeout < least {
		t.Fatalf("an answer may take %v; 0 is for ever, and a long poll with a large page needs %v", s.WriteTimeout, least)
	}
	s.WriteTimeout = 50 * time.Millisecond
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- s.Serve(l) }()
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := io.WriteString(c, "GET / HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	select {
	case <-ended:
	case <-time.After(patience):
		t.Error("the request goes on")
	}
	_ = c.Close()
	_ = s.Close()
	<-served
}

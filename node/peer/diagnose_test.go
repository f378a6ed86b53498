package peer

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// nodeAt serves the peer port of a node, with TLS when conf is given.
func nodeAt(t *testing.T, conf *tls.Config) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	rpc, raft, files, enrol, tunnels := Split(l, DefaultConfig(), Guard{Own: func() *tls.Config { return conf }})
	tunnels.Close()
	enrol.Close()
	files.Close()
	s := NewServer(DefaultConfig(), ServerDeps{Identity: identity("s", "test"), Backend: &backend{}, Control: &backend{}})
	var wg sync.WaitGroup
	wg.Go(func() { s.Serve(rpc) }) // ends with Close
	wg.Go(func() {
		for c, err := raft.Accept(); err == nil; c, err = raft.Accept() {
			c.Close() // what it says is no greeting
		}
	})
	t.Cleanup(func() { s.Close(); raft.Close(); wg.Wait() }) // closed once
	return l.Addr().String()
}

// TestDiagnose: whoever takes a wrong address or other certificates is told which it is.
func TestDiagnose(t *testing.T) {
	t.Parallel()
	server, client := certificates(t)
	strangers, _ := certificates(t)
	page := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "ok") }) // the client may be gone
	plainWeb, tlsWeb := httptest.NewServer(page), httptest.NewTLSServer(page)
	t.Cleanup(plainWeb.Close)
	t.Cleanup(tlsWeb.Close)
	mute, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mute.Close() }) // nobody was accepted
	plain, secure, foreign := nodeAt(t, nil), nodeAt(t, server), nodeAt(t, strangers)
	picky := server.Clone()
	picky.ClientCAs = strangers.ClientCAs
	tests := []struct {
		name string
		addr string
		tls  bool
		code chat.Code
		want string
	}{
		{"the client port", plainWeb.Listener.Addr().String(), false, chat.Invalid, "port for clients"},
		{"the client port, by TLS", plainWeb.Listener.Addr().String(), true, chat.Invalid, "port for clients"},
		{"the client port with TLS", tlsWeb.Listener.Addr().String(), false, chat.Invalid, "port for clients"},
		{"a node with TLS", secure, false, chat.Invalid, "this node does not"},
		{"a node without TLS", plain, true, chat.Invalid, "does not: set --tls-peer-cert"},
		{"another authority", foreign, true, chat.Invalid, "cannot verify the certificate"},
		{"another authority there", nodeAt(t, picky), true, chat.Invalid, "rejected this node's certificate"},
		{"a name that the certificate lacks", strings.Replace(secure, "127.0.0.1", "localhost", 1), true, chat.Invalid, "is not valid for localhost"},
		{"a host alone", "localhost", false, chat.Invalid, "use HOST:PORT"},
		{"a URL", "http://" + plain, false, chat.Invalid, "use HOST:PORT"},
		{"nobody", "127.0.0.1:1", false, chat.Unavailable, "nothing is listening"},
		{"no such host", "none.invalid:1", false, chat.Unavailable, "none.invalid"},
		{"who says nothing", mute.Addr().String(), false, chat.Timeout, "does not respond as a chatnode peer"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			dial := Dialer(func(ctx context.Context, addr string) (net.Conn, error) {
				return (&net.Dialer{}).DialContext(ctx, "tcp", addr)
			})
			if tt.tls {
				dial = TLSDialer(nil, func() *tls.Config { return client }, ALPN)
			}
			var err *chat.Error
			wait.True(t, "a probe that is answered in time", func() bool { // who joins asks again, too
				err = Diagnose(t.Context(), nil, dial, tt.tls, tt.addr)
				return err.Code == tt.code && strings.Contains(err.Msg, tt.want) ||
					err.Code != chat.Timeout && !strings.Contains(err.Msg, "timed out: check that the machine")
			})
			if err.Code != tt.code || !strings.Contains(err.Msg, tt.want) {
				t.Errorf("Diagnose = %v, want %s and %q", err, tt.code, tt.want)
			}
		})
	}
}

package client

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
)

func TestNoSchemeMeansHTTPSExceptOnLoopback(t *testing.T) {
	var vectors []struct{ Address, Base string }
	b, err := os.ReadFile("testdata/addresses.json")
	if err == nil {
		err = json.Unmarshal(b, &vectors)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range vectors {
		if got, err := BaseURL(v.Address); err != nil || !strings.EqualFold(got, v.Base) {
			t.Errorf("BaseURL(%q) = %q, %v, want %q", v.Address, got, err, v.Base)
		}
	}
}

// A server without TLS gets no request, and the error says how to reach it. Dial does not wait for its context to end.
func TestServerWithoutTLSIsExplained(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("%s arrived in plaintext", r.URL) }))
	defer server.Close()
	addresses := []string{"https://" + server.Listener.Addr().String()}
	_, errDial := Dial(t.Context(), addresses, StaticToken("t"), DefaultConfig())
	_, errSignIn := (&Account{Addresses: addresses, User: "ann", Password: "password"}).Token(t.Context())
	for _, err := range []error{errDial, errSignIn} {
		if err == nil || !strings.Contains(err.Error(), "use "+server.URL) {
			t.Errorf("got %v, want advice to write %s", err, server.URL)
		}
	}
}

func TestAddresses(t *testing.T) {
	tests := []struct{ address, base, socket string }{
		{"127.0.0.1:7400", "http://127.0.0.1:7400", "ws://127.0.0.1:7400/v1/ws"},
		{":7400", "http://localhost:7400", "ws://localhost:7400/v1/ws"},
		{"example.org", "https://example.org", "wss://example.org/v1/ws"},
		{"http://example.org/", "http://example.org", "ws://example.org/v1/ws"},
		{" https://Example.org:8443\n", "https://Example.org:8443", "wss://Example.org:8443/v1/ws"},
		{"HTTPS://example.org", "https://example.org", "wss://example.org/v1/ws"},
		{"https://example.org/chat", "https://example.org/chat", "wss://example.org/chat/v1/ws"},
		{"https://example.org/chat/", "https://example.org/chat", "wss://example.org/chat/v1/ws"},
		{"example.org:81/a/b//", "https://example.org:81/a/b", "wss://example.org:81/a/b/v1/ws"},
		{"https://example.org/a%2Fb", "https://example.org/a%2Fb", "wss://example.org/a%2Fb/v1/ws"},
		{"http://[::1]:7400", "http://[::1]:7400", "ws://[::1]:7400/v1/ws"},
		{"[::1]:7400/chat", "http://[::1]:7400/chat", "ws://[::1]:7400/chat/v1/ws"},
		{"https://bücher.example:8443/x", "https://xn--bcher-kva.example:8443/x", "wss://xn--bcher-kva.example:8443/x/v1/ws"},
		{"ws://example.org", "http://example.org", "ws://example.org/v1/ws"},
		{"wss://example.org/", "https://example.org", "wss://example.org/v1/ws"},
		{"https://example.org/#/rooms", "https://example.org", "wss://example.org/v1/ws"},

		// What a node prints when it starts, and what people copy from there.
		{"http://127.0.0.1:7400/v1", "http://127.0.0.1:7400", "ws://127.0.0.1:7400/v1/ws"},
		{"ws://127.0.0.1:7400/v1/ws", "http://127.0.0.1:7400", "ws://127.0.0.1:7400/v1/ws"},
		{"https://example.org/chat/v1/ws/", "https://example.org/chat", "wss://example.org/chat/v1/ws"},

		// A socket may be anywhere.
		{"wss://example.org/socket", "https://example.org/socket", "wss://example.org/socket"},
		{"wss://example.org/socket?key=a%20b", "", "wss://example.org/socket?key=a%20b"},
		{"https://example.org?key=1", "", "wss://example.org/v1/ws?key=1"},
	}
	for _, tt := range tests {
		if got, err := BaseURL(tt.address); got != tt.base || (err == nil) != (tt.base != "") {
			t.Errorf("BaseURL(%q) = %q, %v, want %q", tt.address, got, err, tt.base)
		}
		if got, err := endpoint(tt.address); err != nil || got != tt.socket {
			t.Errorf("endpoint(%q) = %q, %v, want %q", tt.address, got, err, tt.socket)
		}
	}
}

func TestAddressesThatNobodyCanDial(t *testing.T) {
	tests := []struct{ address, says string }{
		{"", "HOST:PORT"},
		{"http://", "HOST:PORT"},
		{"http:/example.org", "HOST:PORT"},
		{"::1", "brackets"},
		{"::1:7400", "brackets"},
		{"http://fe80::1:7400/chat", "brackets"},
		{"https://ann:secret@example.org", "token"},
		{"ann@example.org:7400", "token"},
		{"ftp://example.org", "ftp"},
		{"unix:///run/chatnode.sock", "unix"},
		{"example.org:http", "port"},
		{"example.org:0", "port"},
		{"example.org:74000", "port"},
		{"exa mple.org", "host name"},
	}
	for _, tt := range tests {
		for name, read := range map[string]func(string) (string, error){"BaseURL": BaseURL, "endpoint": endpoint} {
			if got, err := read(tt.address); err == nil || !strings.Contains(err.Error(), tt.says) || strings.Contains(err.Error(), "secret") {
				t.Errorf("%s(%q) = %q, %v, want an error that says %q", name, tt.address, got, err, tt.says)
			}
		}
	}
}

func FuzzAddress(f *testing.F) {
	for _, s := range []string{"127.0.0.1:7400", "https://example.org/chat/v1/ws", "ws://[::1]:1/x?y#z", "bücher.example", "::1"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, address string) {
		base, err := BaseURL(address)
		if err != nil {
			return
		}
		if socket, err := endpoint(base); err != nil || !strings.HasPrefix(socket, "ws") || !strings.HasSuffix(socket, socketPath) {
			t.Errorf("%q has the base %q, whose socket is %q (%v)", address, base, socket, err)
		}
	})
}

package origin

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func rules(t *testing.T, list ...string) Rules {
	t.Helper()
	r, err := ParseRules(list)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func request(host string, origins ...string) *http.Request {
	r := httptest.NewRequest(http.MethodGet, "/", nil)
	r.Host = host
	if len(origins) > 0 {
		r.Header["Origin"] = origins
	}
	return r
}

// What an operator may write, and what a browser or an app shell then sends.
func TestRules(t *testing.T) {
	tests := []struct {
		rule, sent string
		want       bool
	}{
		{"https://example.org", "https://example.org", true},
		{"HTTPS://Example.ORG", "https://example.org", true},
		{"https://example.org/", "https://example.org", true},
		{" https://example.org ", "https://example.org", true},
		{"https://example.org:443", "https://example.org", true},
		{"https://example.org", "https://example.org:443", true},
		{"http://example.org:80", "http://example.org", true},
		{"https://example.org.", "https://example.org", true},
		{"https://example.org", "https://example.org.", true},
		{"https://bücher.example", "https://xn--bcher-kva.example", true},
		{"https://Straße.example", "https://xn--strae-oqa.example", true},
		{"https://例え.テスト:8443", "https://xn--r8jz45g.xn--zckzah:8443", true},
		{"http://[0:0:0:0:0:0:0:1]:3000", "http://[::1]:3000", true},
		{"http://[2001:DB8::0:A]", "http://[2001:db8::a]", true},
		{"http://my_app:3000", "http://my_app:3000", true},
		{"https://r3---sn.example.org", "https://r3---sn.example.org", true},
		{"capacitor://localhost", "capacitor://localhost", true},
		{"capacitor://localhost/", "capacitor://localhost", true},
		{"ionic://localhost", "ionic://localhost", true},
		{"tauri://localhost", "tauri://localhost", true},
		{"http://tauri.localhost", "http://tauri.localhost", true},
		{"app://-", "app://-", true},
		{"app://.", "app://.", true},
		{"file://", "file://", true},
		{"file:///", "file://", true},
		{"null", "null", true},
		{"chrome-extension://aapbdbdomjkkjkaonfhkkikfgjllcleb", "chrome-extension://aapbdbdomjkkjkaonfhkkikfgjllcleb", true},
		{"safari-web-extension://1B9B1DE6-0F59-4E43-B5B6-5C41D6E5A1F0", "safari-web-extension://1b9b1de6-0f59-4e43-b5b6-5c41d6e5a1f0", true},
		{"moz-extension://*", "moz-extension://5f0c9a52-d1e0-4b34-9f4f-8a6d3f2a1b0c", true},
		{"https://*.example.org", "https://a.b.example.org", true},
		{"*", "https://example.org", true},
		{"*", "null", true},
		{"*", "what is this", true},

		{"https://example.org", "http://example.org", false},
		{"https://example.org", "https://example.org:8443", false},
		{"https://example.org", "https://example.org.evil.example", false},
		{"https://example.org", "https://evil-example.org", false},
		{"https://example.org", "https://www.example.org", false},
		{"https://example.org", "https://evil.example@example.org", false},
		{"https://example.org", "https://example.org https://evil.example", false},
		{"https://example.org", "null", false},
		{"https://*.example.org", "https://example.org", false},
		{"https://*.example.org", "https://evil-example.org", false},
		{"https://*.example.org", "https://a.example.org:8443", false},
		{"https://*.example.org", "http://a.example.org", false},
		{"moz-extension://*", "chrome-extension://aapbdbdomjkkjkaonfhkkikfgjllcleb", false},
		{"capacitor://localhost", "http://localhost", false},
		{"file://", "null", false},
		{"http://[::1]:3000", "http://127.0.0.1:3000", false},
		{"http://localhost", "http://localhost:3000", false},
	}
	for _, tt := range tests {
		g := NewGuard(rules(t, "https://other.example", tt.rule), false, slog.New(slog.DiscardHandler))
		if got := g.Allows(request("node.example", tt.sent)); got != tt.want {
			t.Errorf("origins %q: a page of %q is allowed: %v, want %v", tt.rule, tt.sent, got, tt.want)
		}
	}
}

func TestRulesThatNoPageMeets(t *testing.T) {
	tests := []struct{ rule, says string }{
		{"example.org", "did you mean https://example.org"},
		{"localhost:3000", "did you mean http://localhost:3000"},
		{"https://example.org/chat/", "did you mean https://example.org"},
		{"https://ann@example.org", "did you mean https://example.org"},
		{"https://example.org?x=1", "did you mean https://example.org"},
		{"wss://Example.org/", "did you mean https://example.org"},
		{"ws://example.org:80", "did you mean http://example.org"},
		{"", "quotes"},
		{"https://", "the host is missing"},
		{"http://localhost:*", "not a valid host and port"},
		{"https://a.example;https://b.example", "commas"},
		{"https://a.example https://b.example", "commas"},
	}
	for _, tt := range tests {
		_, err := ParseRules([]string{"https://good.example", tt.rule})
		if err == nil || !strings.Contains(err.Error(), tt.says) || strings.Contains(err.Error(), "good") {
			t.Errorf("origins %q: %v, want a refusal that says %q", tt.rule, err, tt.says)
		}
	}
}

// Pages of the host itself need no setting, whatever a proxy did with TLS.
func TestOwnHost(t *testing.T) {
	tests := []struct {
		host, sent string
		want       bool
	}{
		{"chat.example.org", "https://chat.example.org", true},
		{"chat.example.org", "http://chat.example.org", true},
		{"Chat.Example.org:443", "https://chat.example.org", true},
		{"127.0.0.1:7400", "http://127.0.0.1:7400", true},
		{"[::1]:7400", "http://[::1]:7400", true},
		{"[0::1]:7400", "http://[::1]:7400", true},
		{"chat.example.org:7400", "https://chat.example.org", false},
		{"chat.example.org", "https://chat.example.org:8443", false},
		{"localhost", "capacitor://localhost", false},
		{"", "null", false},
		{"", "", false},
	}
	for _, tt := range tests {
		g := NewGuard(Rules{}, false, slog.New(slog.DiscardHandler))
		r := request(tt.host, tt.sent)
		r.Header.Set("X-Forwarded-Host", "chat.example.org:8443") // anybody may say so
		if got := g.Allows(r); got != tt.want {
			t.Errorf("host %q: a page of %q is allowed: %v, want %v", tt.host, tt.sent, got, tt.want)
		}
	}
}

func TestLoopback(t *testing.T) {
	for sent, want := range map[string]bool{
		"http://localhost:5173": true, "https://localhost": true, "http://127.0.0.1:3000": true, "http://127.8.0.1": true,
		"http://[::1]:3000": true, "http://[::ffff:7f00:1]:80": true, "http://app.localhost:8080": true, "tauri://localhost": true,
		"http://192.168.1.2:3000": false, "http://localhost.example.org": false, "http://notlocalhost": false,
		"null": false, "file://": false,
	} {
		for _, loopback := range []bool{true, false} {
			g := NewGuard(Rules{}, loopback, slog.New(slog.DiscardHandler))
			if got := g.Allows(request("127.0.0.1:7400", sent)); got != (want && loopback) {
				t.Errorf("loopback %v: a page of %q is allowed: %v", loopback, sent, got)
			}
		}
	}
}

func TestOddRequests(t *testing.T) {
	g := NewGuard(rules(t, "*"), false, slog.New(slog.DiscardHandler))
	if !g.Allows(request("node.example")) {
		t.Error("what is no browser is refused")
	}
	if g.Allows(request("node.example", "https://a.example", "https://b.example")) {
		t.Error("two origins are allowed")
	}
}

// The log tells why a page was refused, and cannot be filled by pages.
func TestRefusalsAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		g := NewGuard(Rules{}, false, slog.New(slog.NewTextHandler(&log, nil)))
		for range 1000 {
			g.Allows(request("node.example", "https://evil.example/"+strings.Repeat("x", 10_000)))
		}
		if n := strings.Count(log.String(), "\n"); n != 1 || log.Len() > 1000 || !strings.Contains(log.String(), "reason=") {
			t.Errorf("%d lines of %d bytes for a thousand refusals:\n%.2000s", n, log.Len(), &log)
		}
		time.Sleep(refusalsEvery)
		g.Allows(request("node.example", "https://evil.example"))
		if !strings.Contains(log.String(), "origin=https://evil.example host=node.example") || !strings.Contains(log.String(), "refused_before=999") {
			t.Errorf("the log has\n%.2000s", &log)
		}
	})
}

func FuzzParse(f *testing.F) {
	for _, s := range []string{"null", "https://example.org", "http://[::1]:80", "file://", "https://bücher.example.",
		"app://.", "a://b:1/", "://", "http://A%8000"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		o, err := Parse(s)
		if err != nil {
			return
		}
		if again, err := Parse(o.String()); err != nil || again != o {
			t.Errorf("%q is %q, which is %q (%v)", s, o, again, err)
		}
	})
}

// TestIdleRules: what has the form of an origin and meets no page keeps no node from
// starting.
func TestIdleRules(t *testing.T) {
	list := []string{"https://:8443", "https://example.org:99999", "http://127.1", "http://192.168.*", "https://chat.*.org", "https://*.", "https://good.example"}
	r := rules(t, list...)
	if idle := r.Idle(); len(idle) != len(list)-1 {
		t.Errorf("%d idle entries, want all but the last of %q: %v", len(idle), list, idle)
	}
	if !NewGuard(r, false, slog.New(slog.DiscardHandler)).Allows(request("node.example", "https://good.example")) {
		t.Error("the good entry does not count")
	}
}

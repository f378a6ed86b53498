package linkpreview

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/safedial"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// The dialer of these tests allows one address of loopback, and so refuses the other.
const allowed, refused = "127.0.0.1", "127.0.0.2"

// web has one server on loopback behind both addresses. Its names are not looked up anywhere.
type web struct {
	*Service
	refusedDials atomic.Int32
}

func newWeb(t *testing.T, perMinute int, h http.Handler) *web {
	t.Helper()
	server, w := httptest.NewServer(h), new(web)
	t.Cleanup(server.Close)
	var rebound atomic.Bool
	w.Service = New(t.Context(), &safedial.Dialer{
		Allow: []netip.Prefix{netip.MustParsePrefix(allowed + "/32")},
		Resolve: func(_ context.Context, host string) ([]netip.Addr, error) {
			yes, no := netip.MustParseAddr(allowed), netip.MustParseAddr(refused)
			switch {
			case host == "inside.test", host == "rebinding.test" && rebound.Swap(true):
				return []netip.Addr{no}, nil
			case host == "both.test":
				return []netip.Addr{no, yes}, nil
			default:
				return []netip.Addr{yes}, nil
			}
		},
		Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
			if !strings.HasPrefix(address, allowed+":") {
				w.refusedDials.Add(1)
			}
			return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
		},
	}, perMinute)
	w.fetchTime = time.Minute // a busy machine may take seconds to unpack a large page
	t.Cleanup(w.Close)
	return w
}

func (s *Service) get(t *testing.T, user chat.UserID, link string) chat.LinkPreview {
	t.Helper()
	got := make(chan chat.LinkPreview, 1)
	if err := s.Fetch(user, link, func(p chat.LinkPreview) { got <- p }); err != nil {
		t.Fatal(err)
	}
	return <-got
}

func titled(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<title>Tea</title>") }

func sites() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/", titled)
	mux.HandleFunc("/to", func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, r.URL.RawQuery, http.StatusFound) })
	mux.HandleFunc("/loop", func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/loop", http.StatusFound) })
	mux.HandleFunc("/referer", func(w http.ResponseWriter, r *http.Request) { fmt.Fprintf(w, "<title>from %q</title>", r.Referer()) })
	mux.HandleFunc("/missing", func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusNotFound)
		titled(w, r)
	})
	mux.HandleFunc("/cookie", func(w http.ResponseWriter, r *http.Request) {
		if _, err := r.Cookie("seen"); err == nil {
			titled(w, r)
			return
		}
		http.SetCookie(w, &http.Cookie{Name: "seen", Value: "1"})
		http.Redirect(w, r, "/cookie", http.StatusFound)
	})
	mux.HandleFunc("/packed", func(w http.ResponseWriter, r *http.Request) {
		kilobytes, _ := strconv.Atoi(r.URL.RawQuery)
		w.Header().Set("Content-Encoding", "gzip")
		w.Header().Set("Content-Type", plainHTML)
		z := gzip.NewWriter(w)
		defer z.Close()
		fmt.Fprintf(z, "<script>%s</script><title>Tea</title>", strings.Repeat(" ", kilobytes<<10))
	})
	return mux
}

func TestSites(t *testing.T) {
	w := newWeb(t, 1, sites())
	for i, tt := range []struct{ name, link, want string }{
		{"a page", "http://tea.test/grün?a=b#part", "Tea"},
		{"a redirect", "http://tea.test/to?http://other.test/", "Tea"},
		{"the next site does not learn the link", "http://tea.test/to?/referer", `from ""`},
		{"a site that wants its cookie back", "http://tea.test/cookie", "Tea"},
		{"a large head, packed", "http://tea.test/packed?900", "Tea"},
		{"too much once it is unpacked", "http://tea.test/packed?1100", ""},
		{"an error page", "http://tea.test/missing", ""},
		{"redirects without end", "http://tea.test/loop", ""},
		{"a broken escape", "http://tea.test/%zz", ""},
		{"a redirect with a password", "http://tea.test/to?http://a:b@tea.test/", ""},
		{"a redirect to another scheme", "http://tea.test/to?ftp://tea.test/", ""},

		{"a refused address", "http://" + refused + "/", ""},
		{"the same as IPv6", "http://[::ffff:" + refused + "]/", ""},
		{"a name for it", "http://inside.test/", ""},
		{"a redirect to it", "http://tea.test/to?http://" + refused + "/", ""},
		{"a redirect to a name for it", "http://tea.test/to?http://inside.test/", ""},
		{"a name that changes to it", "http://rebinding.test/to?/", ""},
		{"a name for both", "http://both.test/", "Tea"},
	} {
		p := w.get(t, chat.UserID(strconv.Itoa(i)), tt.link)
		if dials := w.refusedDials.Swap(0); p.Title != tt.want || tt.want != "" && p.URL != tt.link || dials > 0 {
			t.Errorf("%s: got %+v after %d connections to the refused address, want the title %q", tt.name, p, dials, tt.want)
		}
	}
}

func TestPorts(t *testing.T) {
	own := []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	for address, want := range map[string]bool{"127.0.0.2:80": true, "127.0.0.2:443": true, "127.0.0.2:7401": false, "127.0.0.1:7401": true} {
		if got := mayDial(own, netip.MustParseAddrPort(address)); got != want {
			t.Errorf("mayDial(%s) = %v, want %v", address, got, want)
		}
	}
}

func TestLimitOfAUser(t *testing.T) {
	w := newWeb(t, 1, sites())
	w.get(t, "ann", "http://tea.test/1")
	w.get(t, "ann", "http://tea.test/1") // which is not fetched again
	if _, known := w.Lookup("bob", "http://tea.test/1"); known {
		t.Error("bob can tell which links ann has asked for")
	}
	var e *chat.Error
	if err := w.Fetch("ann", "http://tea.test/2", func(chat.LinkPreview) {}); !errors.As(err, &e) || e.Code != chat.RateLimited || e.RetryAfter <= 0 {
		t.Errorf("another link gets %v, want rate_limited with a time", err)
	}
	w.get(t, "bob", "http://tea.test/2")
}

// TestSilentSites runs in virtual time, over pipes.
func TestSilentSites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(t.Context(), &safedial.Dialer{
			Allow: []netip.Prefix{netip.MustParsePrefix(allowed + "/32")},
			Dial: func(context.Context, string, string) (net.Conn, error) {
				ours, theirs := net.Pipe()
				go func() { _, _ = io.Copy(io.Discard, theirs) }()
				return ours, nil
			},
		}, 30)
		defer s.Close()
		const link = "http://" + allowed + "/"
		for i := range fetchesMax {
			if err := s.Fetch(chat.UserID(strconv.Itoa(i)), link, func(chat.LinkPreview) {}); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Fetch("ann", link, func(chat.LinkPreview) {}); chat.CodeOf(err) != chat.Busy {
			t.Errorf("one more fetch gets %v, want busy", err)
		}
		begun := time.Now()
		if p := s.get(t, "0", link); p.URL != "" || time.Since(begun) != fetchTime {
			t.Errorf("got %+v after %v, want none after %v", p, time.Since(begun), fetchTime)
		}
		time.Sleep(missTime + time.Second)
		if _, known := s.Lookup("0", link); known {
			t.Error("a site that was down is never asked again")
		}
	})
}

package connlimit

import (
	"bufio"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"runtime"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/internal/testkit/wait"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func listen(t *testing.T, most, silentMost int) *Listener {
	t.Helper()
	raw, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := New(raw, Config{Port: "test", Max: most, SilentMax: silentMost, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(func() { _ = l.Close() }) // a test may have closed it
	return l
}

func dial(t *testing.T, l *Listener) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if err := c.SetDeadline(time.Now().Add(30 * time.Second)); err != nil {
		t.Fatal(err)
	}
	return c
}

func accept(t *testing.T, l *Listener) *Conn {
	t.Helper()
	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return below(c)
}

// ended reports that the other side has closed c.
func ended(c net.Conn) bool {
	_, err := c.Read(make([]byte, 1))
	return errors.Is(err, io.EOF) || err != nil && strings.Contains(err.Error(), "reset")
}

// TestSilentGiveWay: of three seats two are held. Who is silent there leaves for the next one.
func TestSilentGiveWay(t *testing.T) {
	l := listen(t, 3, 3)
	var clients []net.Conn
	for range 5 {
		clients = append(clients, dial(t, l))
	}
	for i := range 5 {
		if c := accept(t, l); i < 2 && !Hold(c) {
			t.Fatal("a new connection has no seat")
		}
	}
	if !ended(clients[2]) || !ended(clients[3]) {
		t.Error("a silent connection did not give way")
	}
	if s := l.Stats(); s.Open != 3 || s.GaveWay != 2 {
		t.Errorf("%+v, want 3 open, and 2 that gave way", s)
	}
}

// TestSilentAreFewer: a port may have more seats than silent connections.
func TestSilentAreFewer(t *testing.T) {
	l := listen(t, 10, 1)
	first := dial(t, l)
	old := accept(t, l)
	dial(t, l)
	accept(t, l)
	if !ended(first) || Hold(old) {
		t.Error("the first one kept its seat")
	}
}

// TestWaitForASeat: when all seats are held, the next one waits until one is free, and no
// longer than the port is open.
func TestWaitForASeat(t *testing.T) {
	l := listen(t, 1, 1)
	dial(t, l)
	held := accept(t, l)
	if !Hold(held) {
		t.Fatal("no seat")
	}
	dial(t, l)
	accepted := make(chan error, 1)
	next := func() {
		c, err := l.Accept()
		if err == nil {
			err = c.Close()
		}
		accepted <- err
	}
	go next()
	if err := held.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-accepted; err != nil {
		t.Fatal(err)
	}
	dial(t, l)
	if !Hold(accept(t, l)) {
		t.Fatal("no seat")
	}
	dial(t, l)
	go next()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if err := <-accepted; !errors.Is(err, net.ErrClosed) {
		t.Errorf("Accept = %v after the end", err)
	}
}

// TestRequests: two requests of three seats count. A third is told so, unless it is always
// served, and a connection between requests gives way.
func TestRequests(t *testing.T) {
	l := listen(t, 3, 3)
	serving, end := make(chan struct{}, 9), make(chan struct{})
	s := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !l.Admit(r, r.URL.Path == "/health") {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		if r.URL.Path == "/wait" {
			serving <- struct{}{}
			<-end
		}
	})}
	l.Bound(s, 2)
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = s.Serve(l) // ends with Close
	}()
	ask := func(c net.Conn, path string) {
		t.Helper()
		if _, err := io.WriteString(c, "GET "+path+" HTTP/1.1\r\nHost: h\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
	}
	answer := func(c net.Conn) *http.Response {
		t.Helper()
		r, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	first, second := dial(t, l), dial(t, l)
	for _, c := range []net.Conn{first, second} {
		ask(c, "/wait")
		<-serving
	}
	for path, want := range map[string]int{"/": 503, "/health": 200} {
		c := dial(t, l)
		ask(c, path)
		if r := answer(c); r.StatusCode != want || !r.Close || !ended(c) {
			t.Errorf("%s: %d, closed %v; want %d, and that it is closed", path, r.StatusCode, r.Close, want)
		}
	}
	close(end)
	if r := answer(first); r.StatusCode != 200 || r.Close {
		t.Errorf("the request that had a seat: %d, closed %v", r.StatusCode, r.Close)
	}
	ask(first, "/")
	if r := answer(first); r.StatusCode != 200 {
		t.Errorf("the next one on the connection: %d", r.StatusCode)
	}
	wait.True(t, "the server notices that the response was sent", func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.busy == 0
	})
	for range 3 {
		dial(t, l)
	}
	if !ended(first) {
		t.Error("a connection without a request kept its seat")
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	<-done
	if s := l.Stats(); s.Open != 0 || s.Refused != 1 {
		t.Errorf("%+v, want none open and 1 refused", s)
	}
}

// TestFewBeginAtOnce: while so many have not brought their first request, the next one waits, but not for
// those who say nothing.
func TestFewBeginAtOnce(t *testing.T) {
	l := listen(t, 10, 10)
	l.cfg.BeginMax, l.cfg.BeginFor = 1, time.Hour
	dial(t, l)
	first := accept(t, l)
	dial(t, l)
	accepted := make(chan time.Time, 1)
	next := func() {
		c, err := l.Accept()
		if err != nil {
			t.Error(err)
		} else if err := c.Close(); err != nil {
			t.Error(err)
		}
		accepted <- time.Now()
	}
	go next()
	Hold(first)
	select {
	case <-accepted:
	case <-time.After(time.Minute):
		t.Error("the next one waits although the first has spoken")
		_ = l.Close() // which ends it
		<-accepted
		return
	}
	const beginFor = 200 * time.Millisecond
	l.cfg.BeginFor = beginFor
	dial(t, l)
	before := time.Now()
	accept(t, l) // says nothing
	dial(t, l)
	go next()
	if at := <-accepted; at.Sub(before) < beginFor {
		t.Errorf("another one began after %v beside one that had not spoken", at.Sub(before))
	}
}

// TestWhoHasGivenUp: a client that has closed while it waited for long is not served.
func TestWhoHasGivenUp(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("SKIPPED: only Linux tells")
	}
	l := listen(t, 10, 10)
	first := dial(t, l)
	served := accept(t, l)
	waits := dial(t, l)
	// The kernel counts from a connection's last data or its beginning: with this byte, waits is the older one.
	spoke := time.Now()
	if _, err := first.Write([]byte{0}); err != nil {
		t.Fatal(err)
	}
	if _, err := served.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []net.Conn{waits, first} {
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if deserted(served.Conn.(*net.TCPConn)) && time.Since(spoke) < time.Second/2 {
		t.Error("who has just closed his side counts as gone: he may want an answer")
	}
	wait.True(t, "the closed connections count as deserted", func() bool { return deserted(served.Conn.(*net.TCPConn)) })
	there := dial(t, l)
	if c := accept(t, l); c.RemoteAddr().String() != there.LocalAddr().String() {
		t.Error("a client that has gone was served")
	}
	if n := l.Stats().Late; n != 1 {
		t.Errorf("%d were late, want 1", n)
	}
}

package api

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/backlog"
)

// slow is a client that takes its answer when it is let go on.
type slow struct {
	*httptest.ResponseRecorder
	writes chan struct{} // closed when the answer comes
	goOn   chan struct{}
	once   sync.Once
}

func (s *slow) Write(b []byte) (int, error) {
	s.once.Do(func() { close(s.writes) })
	<-s.goOn
	return s.ResponseRecorder.Write(b)
}

// request makes one of ann's, whose body may take its time.
func (c *caller) request(method, path string, body io.Reader) *http.Request {
	r := httptest.NewRequestWithContext(c.t.Context(), method, "http://node"+path, body)
	r.Header.Set("Authorization", "Bearer "+c.token)
	r.Header.Set("Idempotency-Key", key())
	return r
}

// sayLarge fills a page of room with a large message.
func (c *caller) sayLarge() {
	c.do("POST", "/v1/conversations/room/messages", `{"text":"`+strings.Repeat("x", chat.TextRunesMax)+`"}`).want(c.t, 201, "")
}

const (
	roomMessages = "/v1/conversations/room/messages"
	roomEntries  = "/v1/conversations/room/entries"
)

// TestSlowBodiesHoldNobodyUp: a body that does not come takes a place from other
// bodies at most.
func TestSlowBodiesHoldNobodyUp(t *testing.T) {
	s, _, token := newServer(t, func(c *Config) { c.RequestsMax, c.TransfersMax = 1, 1 })
	ann := newCaller(t, s, token("ann"))
	ann.do("POST", "/v1/conversations", group).want(t, 201, "")
	body, text := io.Pipe()
	done := make(chan int, 1)
	go func() {
		w := httptest.NewRecorder()
		s.ServeHTTP(w, ann.request("POST", roomMessages, body))
		done <- w.Code
	}()
	if _, err := io.WriteString(text, `{"text":`); err != nil { // it is being read
		t.Fatal(err)
	}
	ann.do("GET", "/v1/conversations/room", "").want(t, 200, "")
	ann.do("POST", roomMessages, `{"text":"x"}`).want(t, 503, chat.Busy)
	if _, err := io.WriteString(text, `"late"}`); err != nil {
		t.Fatal(err)
	}
	if err := text.Close(); err != nil {
		t.Fatal(err)
	}
	if code := <-done; code != 201 {
		t.Errorf("the slow one got %d, want 201", code)
	}
	ann.do("POST", roomMessages, `{"text":"x"}`).want(t, 201, "")
}

// TestSlowReadersHoldNobodyUp: a response that its client does not read delays neither other reads nor sends.
func TestSlowReadersHoldNobodyUp(t *testing.T) {
	s, _, token := newServer(t, func(c *Config) { c.RequestsMax, c.TransfersMax = 1, 1 })
	ann := newCaller(t, s, token("ann"))
	ann.do("POST", "/v1/conversations", group).want(t, 201, "")
	ann.sayLarge()
	w := &slow{ResponseRecorder: httptest.NewRecorder(), writes: make(chan struct{}), goOn: make(chan struct{})}
	done := make(chan struct{})
	go func() {
		defer close(done)
		s.ServeHTTP(w, ann.request("GET", roomEntries, nil))
	}()
	<-w.writes
	ann.do("GET", "/v1/conversations/room", "").want(t, 200, "")
	ann.do("GET", roomEntries, "").want(t, 200, "")
	ann.do("POST", roomMessages, `{"text":"x"}`).want(t, 201, "")
	close(w.goOn)
	<-done
	ann.do("GET", roomEntries, "").want(t, 200, "")
}

// TestPollsEndWhileOthersWork: who has waited needs no slot to be answered.
func TestPollsEndWhileOthersWork(t *testing.T) {
	s, l, token := newServer(t, func(c *Config) { c.RequestsMax = 1 })
	ann := newCaller(t, s, token("ann"))
	ann.do("POST", "/v1/conversations", group).want(t, 201, "")
	polled := make(chan answer, 1)
	go func() { polled <- ann.poll(t.Context(), roomEntries+"?after=1&wait=60s") }()
	l.polled(1)
	w := httptest.NewRecorder()
	worked := make(chan struct{})
	l.mu.Lock()
	l.hold = true
	l.mu.Unlock()
	go func() {
		defer close(worked)
		s.ServeHTTP(w, ann.request("POST", roomMessages, strings.NewReader(`{"text":"x"}`)))
	}()
	for l.proposals() == 0 {
		select {
		case <-worked:
			t.Fatalf("the request was not let in: %d", w.Code)
		default:
			runtime.Gosched()
		}
	}
	s.Drain(time.Second)
	select {
	case a := <-polled:
		a.want(t, 503, chat.ShuttingDn)
	case <-time.After(2 * pollLimit):
		t.Error("the poll waits for a slot to be answered")
	}
	l.release(chat.E("append", chat.Unavailable, "", nil))
	<-worked
}

// pipes is a port within this process.
type pipes struct {
	conns chan net.Conn
	done  chan struct{}
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.done:
		return nil, net.ErrClosed
	}
}

func (p *pipes) Close() error   { close(p.done); return nil }
func (p *pipes) Addr() net.Addr { return &net.UnixAddr{} }

// open serves in a bubble and gives a connection.
func (s *Server) open(readTimeout time.Duration) (client net.Conn, closeAll func()) {
	port := &pipes{conns: make(chan net.Conn), done: make(chan struct{})}
	h := &http.Server{Handler: s, ReadHeaderTimeout: time.Minute, ReadTimeout: readTimeout}
	served := make(chan error)
	go func() { served <- h.Serve(port) }()
	client, there := net.Pipe()
	port.conns <- there
	return client, func() {
		_ = client.Close() // it may be closed already
		_ = h.Close()      // it ends with ErrServerClosed
		<-served
		<-time.After(time.Second) // net/http lingers before it closes a connection with an unread body
	}
}

// TestAnswersThatNobodyTakesEnd: a client that stays and reads nothing keeps its
// connection, and its memory, for a while only.
func TestAnswersThatNobodyTakesEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _, token := newServer(t, nil)
		s.deps.Backlogs = backlog.New(1<<20, s.deps.Logger)
		ann := newCaller(t, s, token("ann"))
		ann.do("POST", "/v1/conversations", group).want(t, 201, "")
		ann.sayLarge()
		client, closeAll := s.open(0)
		defer closeAll()
		fmt.Fprintf(client, "GET %s HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer %s\r\n\r\n", roomEntries, ann.token)
		synctest.Wait()
		held := s.deps.Backlogs.Stats().Bytes
		<-time.After(s.cfg.RequestWait + time.Second)
		if left := s.deps.Backlogs.Stats().Bytes; held < chat.TextRunesMax || left != 0 {
			t.Errorf("the answer held %d bytes, and %d after its time", held, left)
		}
		if b, err := io.ReadAll(client); err != nil || len(b) > chat.TextRunesMax {
			t.Errorf("read %d bytes, %v, want the connection closed before", len(b), err)
		}
	})
}

// Nine clients leave large pages unread, so further large pages wait until those clients count as stalled. Small pages and long polls of
// the conversation list do not wait.
func TestOnlyLargePagesWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _, token := newServer(t, nil)
		s.deps.Backlogs = backlog.New(256<<10, s.deps.Logger)
		ann := newCaller(t, s, token("ann"))
		ann.do("POST", "/v1/conversations", group).want(t, 201, "")
		since, _ := ann.do("GET", "/v1/feed", "").body["token"].(string)
		ann.sayLarge()
		for range 9 {
			client, closeAll := s.open(0)
			defer closeAll()
			fmt.Fprintf(client, "GET %s HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer %s\r\n\r\n", roomEntries, ann.token)
			synctest.Wait()
		}
		began := time.Now()
		ann.do("GET", roomEntries+"?after=0&limit=1", "").want(t, 200, "")
		ann.do("GET", "/v1/feed?wait=60s&token="+since, "").want(t, 200, "")
		if took := time.Since(began); took != 0 {
			t.Errorf("small reads waited for %v", took)
		}
		ann.do("GET", roomEntries, "").want(t, 200, "")
		if took := time.Since(began); took < 900*time.Millisecond {
			t.Errorf("a large page waited for only %v", took)
		}
	})
}

// TestBodiesThatDoNotCome: what was wrong with a body is told as it was.
func TestBodiesThatDoNotCome(t *testing.T) {
	tests := []struct {
		name, header, body string
		cut                bool
		code               chat.Code
	}{
		{"late", "Content-Length: 100", `{"text":`, false, chat.Timeout},
		{"broken off", "Content-Length: 100", `{"text":`, true, chat.Canceled},
		{"no chunks", "Transfer-Encoding: chunked", "zz\r\n", false, chat.Invalid},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, _, token := newServer(t, nil)
				client, closeAll := s.open(90 * time.Second)
				defer closeAll()
				answered := make(chan chat.Code, 1)
				s.echo.Use(func(next echo.HandlerFunc) echo.HandlerFunc {
					return func(c echo.Context) error {
						err := next(c)
						answered <- chat.CodeOf(err)
						return err
					}
				})
				fmt.Fprintf(client, "POST %s HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer %s\r\nIdempotency-Key: %s\r\n%s\r\n\r\n%s",
					roomMessages, token("ann"), key(), tt.header, tt.body)
				if tt.cut {
					_ = client.Close() // nothing is lost
				}
				if code := <-answered; code != tt.code {
					t.Errorf("the request ended with %q, want %q", code, tt.code)
				}
			})
		})
	}
}

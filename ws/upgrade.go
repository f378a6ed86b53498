package ws

import (
	"bufio"
	"encoding/base64"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/wire"
)

// version of the WebSocket protocol.
const version = "13"

// ServeHTTP upgrades a request. It returns as soon as the connection is taken
// from net/http, whose goroutine and buffers end then; the link runs on a small
// goroutine of its own.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	status, err := s.check(r)
	if err != nil {
		if r.Header.Get("Sec-Websocket-Version") != version {
			w.Header().Set("Sec-Websocket-Version", version) // RFC 6455, section 4.4
		}
		refuse(w, status, err)
		return
	}
	if s.deps.SendsAway != nil {
		if err := s.deps.SendsAway(); err != nil {
			refuse(w, http.StatusServiceUnavailable, err)
			return
		}
	}
	if err := s.tooSoon(r); err != nil {
		refuse(w, http.StatusTooManyRequests, err)
		return
	}
	token := auth.Bearer(r.Header.Get("Authorization"))
	if !s.admit() {
		refuse(w, http.StatusServiceUnavailable, s.errRoom())
		return
	}
	raw, brw, err := http.NewResponseController(w).Hijack()
	if err != nil {
		s.release(nil)
		refuse(w, http.StatusInternalServerError, chat.E("connect", chat.Internal, "", err))
		return
	}
	if brw.Reader.Buffered() > 0 || raw.SetDeadline(time.Time{}) != nil {
		s.release(nil)
		_ = raw.Close() // it spoke before it was let in
		return
	}
	connlimit.LimitUnsent(raw)
	c := newConn(raw, &s.cfg, &s.buffers)
	c.backlog.Init(s.deps.Backlogs, raw)
	answer := http.Header{}
	if id := w.Header().Get("X-Request-Id"); id != "" {
		answer.Set("X-Request-Id", id)
	}
	go s.serve(s.newLink(c, token), answer, detached(r))
}

// detached is the request without what keeps net/http's memory alive.
func detached(r *http.Request) *http.Request {
	return &http.Request{
		Method: r.Method, Header: r.Header.Clone(), Host: r.Host, URL: r.URL, RemoteAddr: r.RemoteAddr,
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
	}
}

// check says why a request is not let in.
func (s *Server) check(r *http.Request) (int, error) {
	fail := func(status int, code chat.Code, msg string) (int, error) {
		return status, chat.E("connect", code, msg, nil)
	}
	switch {
	case r.Method != http.MethodGet:
		return fail(http.StatusMethodNotAllowed, chat.Invalid, "a WebSocket handshake must use the GET method")
	case !websocket.IsWebSocketUpgrade(r):
		return fail(http.StatusUpgradeRequired, chat.Invalid, "this path accepts only WebSocket connections")
	case r.Header.Get("Sec-Websocket-Version") != version:
		return fail(http.StatusBadRequest, chat.UnsupportedVer, "unsupported WebSocket version; set Sec-WebSocket-Version to "+version)
	case !goodKey(r.Header.Get("Sec-Websocket-Key")):
		return fail(http.StatusBadRequest, chat.Invalid, "Sec-WebSocket-Key must be 16 bytes in base64")
	case !s.deps.Origins.Allows(r): // a page of another site might use its visitor's token
		return fail(http.StatusForbidden, chat.Forbidden, "this origin is not allowed to connect; an operator can add it to the origins setting")
	}
	offered := websocket.Subprotocols(r)
	if len(offered) > 0 && !slices.Contains(offered, wire.Subprotocol) {
		return fail(http.StatusBadRequest, chat.UnsupportedVer, "unsupported WebSocket subprotocol; use "+wire.Subprotocol)
	}
	return 0, nil
}

func goodKey(key string) bool {
	b, err := base64.StdEncoding.DecodeString(key)
	return err == nil && len(b) == 16
}

// refuse answers in HTTP, with the status that the handshake has for it.
func refuse(w http.ResponseWriter, status int, err error) {
	h, p := w.Header(), wire.ProblemOf(err)
	p.Status, p.RequestID = status, h.Get("X-Request-Id")
	p.SetHeaders(h.Set)
	if status == http.StatusUpgradeRequired {
		h.Set("Upgrade", "websocket")
		h.Set("Connection", "Upgrade")
	}
	w.WriteHeader(status)
	_, _ = w.Write(wire.AppendProblem(nil, &p)) // the client may be gone
}

// hijacked is the ResponseWriter that melody upgrades: a connection that is taken
// already.
type hijacked struct {
	c      *conn
	header http.Header
}

func (t *hijacked) Header() http.Header         { return t.header }
func (t *hijacked) Write(b []byte) (int, error) { return t.c.Write(b) }
func (t *hijacked) WriteHeader(int)             {} // all was checked before; the connection is closed

func (t *hijacked) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return t.c, bufio.NewReadWriter(bufio.NewReaderSize(t.c, 16), bufio.NewWriterSize(t.c, 16)), nil
}

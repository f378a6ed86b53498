package connlimit

import (
	"context"
	"net"
	"net/http"
)

type connKey struct{}

// Bound configures the HTTP server s, which serves the listener l, so that a connection is not evicted while it has an
// active request. At most requestsMax requests are admitted at a time; see [Listener.Admit].
func (l *Listener) Bound(s *http.Server, requestsMax int) {
	s.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, below(c))
	}
	s.ConnState = func(c net.Conn, state http.ConnState) {
		if state == http.StateIdle { // the response has been sent
			below(c).release()
		}
	}
	next := s.Handler
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Context().Value(connKey{}).(*Conn).hold(requestsMax) {
		case gone:
			panic(http.ErrAbortHandler) // the connection was evicted, so no response can be sent
		case extra:
			w.Header().Set("Connection", "close")
		}
		next.ServeHTTP(w, r)
	})
}

// Admit reports whether a request may be served. A request is admitted if it is within the request limit, or if the
// argument `always` is true, as it is for health checks. Otherwise the caller must immediately respond with a busy
// error.
func (l *Listener) Admit(r *http.Request, always bool) bool {
	c := r.Context().Value(connKey{}).(*Conn)
	l.mu.Lock()
	defer l.mu.Unlock()
	if always || c.state == busy {
		return true
	}
	l.stats.Refused++
	l.report()
	return false
}

// ConnOf returns the connection of a request, below TLS. It returns nil unless the server was configured with [Listener.Bound].
func ConnOf(r *http.Request) net.Conn {
	c, _ := r.Context().Value(connKey{}).(*Conn)
	if c == nil {
		return nil
	}
	return c.exposed()
}

package connlimit

import (
	"context"
	"net"
	"net/http"
)

type connKey struct{}

// Bound lets the connections of s, which serves l, keep their seats while they have a
// request. No more than requestsMax have one that counts: see [Listener.Admit].
func (l *Listener) Bound(s *http.Server, requestsMax int) {
	s.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, below(c))
	}
	s.ConnState = func(c net.Conn, state http.ConnState) {
		if state == http.StateIdle { // the answer has gone
			below(c).release()
		}
	}
	next := s.Handler
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Context().Value(connKey{}).(*Conn).hold(requestsMax) {
		case gone:
			panic(http.ErrAbortHandler) // nobody would get the answer
		case extra:
			w.Header().Set("Connection", "close")
		}
		next.ServeHTTP(w, r)
	})
}

// Admit reports whether a request may be served: it counts, or is served always, as those
// that ask how the node is. The caller answers the others at once that it is busy.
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

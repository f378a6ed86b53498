package peer

import "sync/atomic"

// requestKind classifies the requests that a [Server] receives.
type requestKind uint8

const (
	requestPropose requestKind = iota
	requestRead
	requestSubscribe // to the entries of a conversation, or the end of that
	requestFollow    // of a user's conversation list, or the end of that
	requestPresence  // including typing indicators
	requestPing      // including the periodic reports of front-ends
	requestControl
	requestCopy // of slots or of a Raft log
	requestKinds
)

var requestNames = [requestKinds]string{"propose", "read", "subscribe", "follow", "presence", "ping", "control", "copy"}

// requestCounts counts the received requests by kind.
type requestCounts [requestKinds]atomic.Uint64

// countItem counts an item of a stream, unless it is not a request.
func (c *requestCounts) countItem(kind byte) {
	switch {
	case kind == kindPropose:
		c[requestPropose].Add(1)
	case kind == kindRead:
		c[requestRead].Add(1)
	case kind == kindAttach, kind == kindDetach:
		c[requestSubscribe].Add(1)
	case kind == kindFollow:
		c[requestFollow].Add(1)
	case kind == kindTyping, isPresence(kind):
		c[requestPresence].Add(1)
	case kind == kindPing, kind == kindReport:
		c[requestPing].Add(1)
	}
}

// Requests returns a function for each kind of request, which reports how many of them the server has received.
func (s *Server) Requests() map[string]func() uint64 {
	counts := make(map[string]func() uint64, requestKinds)
	for kind, name := range requestNames {
		counts[name] = s.requests[kind].Load
	}
	return counts
}

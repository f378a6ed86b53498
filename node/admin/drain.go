package admin

import (
	"fmt"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// DrainRequest tells a process to redirect its clients to other servers, or to accept clients again.
type DrainRequest struct {
	Node   shard.NodeID `json:"node"`    // the process to drain; "" for the one that receives the request
	OverMS int64        `json:"over_ms"` // duration of the drain; 0 derives it from the settings
	Off    bool         `json:"off"`
}

// drainMax is the maximum duration of a drain.
const drainMax = 24 * time.Hour

func (a *admin) drain(r *http.Request) (any, error) {
	var req DrainRequest
	if err := a.decode(r, &req, bodyShape{example: `{"node": "NODE", "over_ms": NUMBER, "off": false}`}); err != nil {
		return nil, err
	}
	switch {
	case req.OverMS < 0 || req.OverMS > drainMax.Milliseconds():
		return nil, chat.E("drain", chat.Invalid, fmt.Sprintf("over_ms must be between 0 and %d (one day)", drainMax.Milliseconds()), nil)
	case req.Node != "" && req.Node != a.Self:
		return nil, chat.E("drain", chat.Conflict, fmt.Sprintf("this request reached %s: send it directly to %s, the process to drain", a.Self, req.Node), nil)
	case req.Off:
		a.Resume()
	default:
		a.Drain(time.Duration(req.OverMS) * time.Millisecond)
	}
	return req, nil
}

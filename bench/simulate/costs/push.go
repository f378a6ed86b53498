package costs

import (
	"context"
	"net/http"
	"strings"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const (
	pushHost   = sim.OutsideHost
	pushSecret = "a secret for signing notifications"
)

// pushEndpoint is an HTTPS server on the simulated network that receives the notification webhooks of all users.
type pushEndpoint struct {
	close func()

	mu      sync.Mutex // guards notices
	notices map[chat.UserID]chan client.Notice
}

func startPushEndpoint(ctx context.Context, network *simnet.Network) (e *pushEndpoint, err error) {
	e = &pushEndpoint{notices: map[chat.UserID]chan client.Notice{}}
	if e.close, err = sim.ServeHTTPS(ctx, network, e); err != nil {
		return nil, err
	}
	return e, nil
}

func pushURL(user chat.UserID) string { return "https://" + pushHost + "/" + string(user) }

// ServeHTTP implements [http.Handler].
func (e *pushEndpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	notice, err := client.ReadNotice(r, pushSecret)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	select {
	case e.noticesOf(chat.UserID(strings.TrimPrefix(r.URL.Path, "/"))) <- notice:
	case <-r.Context().Done():
	}
}

func (e *pushEndpoint) noticesOf(user chat.UserID) chan client.Notice {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.notices[user] == nil {
		e.notices[user] = make(chan client.Notice, 1)
	}
	return e.notices[user]
}

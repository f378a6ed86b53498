package node

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/net/safedial"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
)

// rates holds the process's rate limiters for users and IP addresses.
type rates struct {
	upgrades, writes, guestWrites, badTokens *ratelimit.Rate
	proxies                                  ratelimit.Proxies

	users    *connlimit.Users
	backlogs *backlog.Budget
}

func (c Config) rates() (r rates, err error) {
	if r.proxies, err = safedial.ParseNetworks(c.Proxies); err != nil {
		return r, fmt.Errorf("proxies: %w", err)
	}
	l := &c.Limits
	r.upgrades = ratelimit.New(l.Upgrades, time.Second, upgradesBurst*l.Upgrades)
	r.writes = ratelimit.New(l.Writes, time.Second, writesBurst*l.Writes)
	r.guestWrites = ratelimit.New(l.GuestWrites, time.Second, writesBurst*l.GuestWrites)
	r.badTokens = ratelimit.New(l.BadTokens, time.Minute, l.BadTokens)
	return r, nil
}

// backlogShare is the part of the memory that stalled readers may hold. All readers may hold three times as much, and their output is
// garbage once they are closed, so the heap needs a multiple of it.
const backlogShare = 16

// clientLimits returns the rate limiters, with the limits that all transports share.
func (n *base) clientLimits() (rates, error) {
	r, err := n.cfg.rates()
	r.users = connlimit.NewUsers(n.cfg.Limits.UserConnections)
	r.backlogs = backlog.New(n.cfg.Memory.usable()/backlogShare, n.log)
	return r, err
}

// usable returns the memory that the process may use: the lower of memory.limit_bytes and what the machine or container has.
func (m Memory) usable() int64 {
	available := memlimit.Bytes()
	if m.LimitBytes > 0 && (available == 0 || m.LimitBytes < available) {
		return m.LimitBytes
	}
	return cmp.Or(available, memlimit.Ample)
}

// behind wraps the handler `next`, so that a request from a trusted proxy carries the client's real IP address.
func (r *rates) behind(next http.Handler) http.Handler {
	if len(r.proxies) == 0 {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		req.RemoteAddr = r.proxies.Address(req)
		next.ServeHTTP(w, req)
	})
}

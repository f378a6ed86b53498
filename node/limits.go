package node

import (
	"fmt"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/internal/ratelimit"
	"github.com/chatnode/chatnode/internal/safedial"
)

// rates holds the process's rate limiters for users and IP addresses.
type rates struct {
	upgrades, writes, guestWrites, badTokens *ratelimit.Rate
	proxies                                  ratelimit.Proxies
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

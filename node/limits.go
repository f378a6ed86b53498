package node

import (
	"fmt"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/internal/ratelimit"
)

// rates are the limits of users and addresses while the process runs.
type rates struct {
	upgrades, writes, badTokens *ratelimit.Rate
	proxies                     ratelimit.Proxies
}

func (c Config) rates() (r rates, err error) {
	if r.proxies, err = ratelimit.ParseProxies(c.Proxies); err != nil {
		return r, fmt.Errorf("proxies: %w", err)
	}
	l := &c.Limits
	r.upgrades = ratelimit.New(l.Upgrades, time.Second, upgradesBurst*l.Upgrades)
	r.writes = ratelimit.New(l.Writes, time.Second, writesBurst*l.Writes)
	r.badTokens = ratelimit.New(l.BadTokens, time.Minute, l.BadTokens)
	return r, nil
}

// behind gives each request the address that it comes from, when it comes through proxies.
func (r *rates) behind(next http.Handler) http.Handler {
	if len(r.proxies) == 0 {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		req.RemoteAddr = r.proxies.Address(req)
		next.ServeHTTP(w, req)
	})
}

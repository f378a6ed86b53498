package frontends

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"
)

// Path is where clients ask whom to connect to.
const Path = "/v1/frontends"

const (
	answersMax = 5
	answerTTL  = 30 * time.Second
)

// Answer is what [Path] gives.
type Answer struct {
	Frontends []Choice `json:"frontends"`
	TTLMS     int64    `json:"ttl_ms"` // how long it may be used
}

// Choice is a front-end that takes clients.
type Choice struct {
	ID   string  `json:"id"`
	URL  string  `json:"url"`
	Zone string  `json:"zone"`
	Load float64 `json:"load"`
}

// Handler answers clients with a few of those that list gives.
func Handler(list func(ctx context.Context) []Frontend) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := Answer{Frontends: []Choice{}, TTLMS: answerTTL.Milliseconds()}
		for _, f := range Choose(list(r.Context()), r.URL.Query().Get("zone")) {
			answer.Frontends = append(answer.Frontends, Choice{string(f.ID), f.URL, f.Zone, f.Load})
		}
		b, _ := json.Marshal(answer) // it has nothing that JSON lacks
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		_, _ = w.Write(append(b, '\n')) // fails only when the client is gone
	})
}

// Choose gives a few that take clients, those of the zone first. Each is the less loaded of two
// drawn at random: if all clients went to the least loaded one, it would not be that for long.
func Choose(all []Frontend, zone string) []Frontend {
	var near, far []Frontend
	for _, f := range all {
		switch {
		case f.Draining:
		case f.Zone == zone:
			near = append(near, f)
		default:
			far = append(far, f)
		}
	}
	var chosen []Frontend
	for _, from := range [][]Frontend{near, far} {
		for len(from) > 0 && len(chosen) < answersMax {
			i, j := rand.IntN(len(from)), rand.IntN(len(from))
			if from[j].Load < from[i].Load {
				i = j
			}
			chosen = append(chosen, from[i])
			from = slices.Delete(from, i, i+1)
		}
	}
	return chosen
}

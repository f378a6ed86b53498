package frontends

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"
)

// Path is the endpoint at which clients discover the servers to connect to.
const Path = "/v1/frontends"

const (
	answersMax = 5
	answerTTL  = 30 * time.Second
)

// Answer is the response of [Path].
type Answer struct {
	Frontends []Choice `json:"frontends"`
	TTLMS     int64    `json:"ttl_ms"` // how long the response may be cached
}

// Choice is a front-end that accepts clients.
type Choice struct {
	ID   string  `json:"id"`
	URL  string  `json:"url"`
	Zone string  `json:"zone"`
	Load float64 `json:"load"`
}

// Handler responds with a few of the front-ends that the function `list` returns. [Choose] selects them.
func Handler(list func(ctx context.Context) []Frontend) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := Answer{Frontends: []Choice{}, TTLMS: answerTTL.Milliseconds()}
		for _, f := range Choose(list(r.Context()), r.URL.Query().Get("zone")) {
			answer.Frontends = append(answer.Frontends, Choice{string(f.ID), f.URL, f.Zone, f.Load})
		}
		b, _ := json.Marshal(answer) // cannot fail for this type
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		_, _ = w.Write(append(b, '\n')) // fails only when the client is gone
	})
}

// Choose returns a few front-ends that accept clients. Front-ends in the given zone come first. For each entry of the
// result, Choose picks the less loaded of two random front-ends, because sending all clients to the least loaded
// front-end would overload that front-end.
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

package api

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// query reads the parameters of a URL and keeps the first fault. A parameter
// that is not understood is a fault, unlike an unknown field of a body: a page
// from the wrong place would look like an answer.
type query struct {
	url.Values
	err error
}

// readQuery parses the parameters, which have to be among those that the route knows.
func readQuery(known []string) handler {
	return func(c *call) (err error) {
		q := &c.query
		if q.Values, err = url.ParseQuery(c.Request().URL.RawQuery); err != nil {
			return chat.E("http", chat.Invalid, "the query string is malformed; separate parameters with & and percent-encode their values", err)
		}
		for _, name := range slices.Sorted(maps.Keys(q.Values)) {
			if !slices.Contains(known, name) {
				return invalid(fmt.Sprintf("unknown query parameter %.64q; this route accepts: %s", name, cmp.Or(strings.Join(known, ", "), "none")))
			}
			if len(q.Values[name]) > 1 {
				q.fault(name, "specified only once")
			}
		}
		return q.err
	}
}

func (q *query) fault(name, want string) {
	if q.err == nil {
		q.err = invalid(fmt.Sprintf("%s must be %s", name, want))
	}
}

// number reads a whole number from least to most, 0 when it is absent.
func (q *query) number(name string, least, most uint64) uint64 {
	if !q.Has(name) {
		return 0
	}
	n, err := strconv.ParseUint(q.Get(name), 10, 64)
	if err != nil || n < least || n > most {
		q.fault(name, fmt.Sprintf("an integer from %d to %d", least, most))
		return 0
	}
	return n
}

func (q *query) seq(name string, least uint64) chat.Seq {
	return chat.Seq(q.number(name, least, wire.RefMax))
}

func (q *query) freshness() (level wire.Level, minSeq chat.Seq) {
	level, ok := wire.ParseLevel(q.Get("consistency"))
	if !ok {
		q.fault("consistency", "linearizable, leader or stale")
	}
	return level, q.seq("min_seq", 0)
}

func (q *query) flag(name string) bool {
	on, err := strconv.ParseBool(q.Get(name))
	if q.Has(name) && err != nil {
		q.fault(name, "true or false")
	}
	return on
}

// wait reads how long a long poll may wait: a duration such as 30s.
func (q *query) wait(most time.Duration, with string) time.Duration {
	if !q.Has("wait") {
		return 0
	}
	d, err := time.ParseDuration(q.Get("wait"))
	if err != nil || d < 0 || d > most {
		q.fault("wait", fmt.Sprintf("a duration such as 30s, at most %v", most))
		return 0
	}
	if !q.Has(with) {
		q.fault("wait", "used together with "+with)
	}
	return d
}

// conv reads the conversation that a request is narrowed to, "" for none.
func (q *query) conv() chat.ConvID {
	if q.Has("conv") && !chat.ValidConvID(q.Get("conv")) {
		q.fault("conv", "a valid conversation ID")
	}
	return chat.ConvID(q.Get("conv"))
}

// page reads which entries of a conversation are wanted.
func (q *query) page(id chat.ConvID) *wire.HistoryRequest {
	given := 0
	place := func(name string) *chat.Seq {
		if !q.Has(name) {
			return nil
		}
		given++
		return new(q.seq(name, 0))
	}
	req := &wire.HistoryRequest{
		Header: wire.Header{Conv: id}, Limit: q.number("limit", 1, chat.PageEntriesMax),
		Before: place("before"), After: place("after"), Around: place("around"),
	}
	if given > 1 {
		q.fault("before, after and around", "used one at a time")
	}
	req.Level, req.MinSeq = q.freshness()
	if q.Has("time") {
		q.err = cmp.Or(q.err, require(given == 0, "the time parameter cannot be combined with before, after or around"))
		req.TimeMS = new(int64(q.number("time", 0, wire.RefMax)))
	}
	return req
}

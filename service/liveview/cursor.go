package liveview

import (
	"hash/fnv"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
)

// copyLife is the time after which a view is reset even if it has missed nothing. The server does not know which older pages a client has
// loaded, so nothing else would remove an erased user's name, or an expired last message, from those.
const copyLife = 24 * time.Hour

// cursors issues and checks the cursors of one view. A cursor has the form SCOPE.RESET.NUMBER.REST, in which the meaning of the last two
// values depends on the view.
type cursors struct {
	clock   *clustertime.Clock
	scope   string // identifies what a cursor is valid for
	resetAt int64  // when the client last discarded its copy, in Unix seconds
}

// cursorsFor returns the cursors for a cluster ID, a user and the parameters of a view.
func cursorsFor(clock *clustertime.Clock, scope ...string) cursors {
	h := fnv.New64a()
	_, _ = h.Write([]byte(strings.Join(scope, " "))) // never fails
	return cursors{clock: clock, scope: strconv.FormatUint(h.Sum64(), 36)}
}

// noteReset records that the next event is a reset.
func (c *cursors) noteReset() { c.resetAt = c.clock.Now().Unix() }

// resetDue reports whether the client's copy has reached [copyLife].
func (c *cursors) resetDue() bool { return c.clock.Now().Sub(time.Unix(c.resetAt, 0)) > copyLife }

func (c *cursors) issue(number uint64, rest string) string {
	b := append(make([]byte, 0, 64), c.scope...)
	b = strconv.AppendInt(append(b, '.'), c.resetAt, 10)
	b = strconv.AppendUint(append(b, '.'), number, 10)
	return string(append(append(b, '.'), rest...))
}

// adopt is the inverse of [cursors.issue]. If it fails, the view needs a reset.
func (c *cursors) adopt(cursor string) (number uint64, rest string, ok bool) {
	parts := strings.SplitN(cursor, ".", 4)
	if len(parts) < 4 || parts[0] != c.scope {
		return 0, "", false
	}
	resetAt, err := strconv.ParseInt(parts[1], 10, 64)
	if err != nil {
		return 0, "", false
	}
	c.resetAt = resetAt
	number, err = strconv.ParseUint(parts[2], 10, 64)
	return number, parts[3], err == nil && !c.resetDue()
}

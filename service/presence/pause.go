package presence

import (
	"encoding/json"
	"path"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
)

// Pause is a user's do-not-disturb settings. They stay with the owner, which tells the trackers only whether they apply now.
type Pause struct {
	chat.DoNotDisturb
	zone *time.Location // of the schedule; nil without a usable one. Loading it reads a file, which must not happen under a lock (P5).
}

// zones shares time zones between users. It is limited by the size of the time zone database.
var zones sync.Map

func readPause(r fsm.Reader, g shard.GroupID, u chat.UserID) (p Pause, err error) {
	row, err := user.ReadDoNotDisturb(r, uint32(g), u)
	if err != nil || len(row) == 0 {
		return p, err
	}
	if err := json.Unmarshal(row, &p.DoNotDisturb); err != nil || p.Schedule == nil {
		return p, err
	}
	name := path.Clean(p.Schedule.Zone)
	if zone, ok := zones.Load(name); ok {
		p.zone = zone.(*time.Location)
	} else if zone, err := time.LoadLocation(name); err == nil { // notifications ignore a schedule with an unknown zone too
		p.zone = zone
		zones.Store(name, zone)
	}
	return p, nil
}

// stepPause is like [person.step] for do not disturb. It schedules nothing for a user whom nobody watches.
func (rec *record) stepPause(now int64, cluster *clustertime.Clock) (changed bool, next int64) {
	if len(rec.watchers) == 0 || !rec.paused && rec.pause == (Pause{}) {
		return false, 0
	}
	clock, was := cluster.Now(), rec.paused
	left, scheduled := time.UnixMilli(rec.pause.UntilMS).Sub(clock), rec.pause.zone != nil
	rec.paused = left > 0 || scheduled && rec.pause.Schedule.IncludesLocal(clock.In(rec.pause.zone))
	wait := time.Minute - clock.Sub(clock.Truncate(time.Minute)) // quiet hours start and end on the minute
	if left > 0 {
		wait = min(wait, left)
	}
	if rec.paused || scheduled {
		next = now + int64(wait)
	}
	return rec.paused != was, next
}

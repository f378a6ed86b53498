package presence

import (
	"encoding/json"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
)

// readPause reads a user's do-not-disturb settings. They stay with the owner, which tells the trackers only whether they apply now.
func readPause(r fsm.Reader, g shard.GroupID, u chat.UserID) (pause chat.DoNotDisturb, err error) {
	row, err := user.ReadDoNotDisturb(r, uint32(g), u)
	if err != nil || len(row) == 0 {
		return pause, err
	}
	err = json.Unmarshal(row, &pause)
	chat.DoNotDisturb{Schedule: pause.Schedule}.Active(clustertime.Now()) // caches the time zone while no lock is held (P5)
	return pause, err
}

// stepPause is like [person.step] for do not disturb. It schedules nothing for a user whom nobody watches.
func (rec *record) stepPause(now int64) (changed bool, next int64) {
	if len(rec.watchers) == 0 || !rec.paused && rec.pause == (chat.DoNotDisturb{}) {
		return false, 0
	}
	clock, was := clustertime.Now(), rec.paused
	rec.paused = rec.pause.Active(clock)
	wait := time.Minute - clock.Sub(clock.Truncate(time.Minute)) // quiet hours start and end on the minute
	if left := time.UnixMilli(rec.pause.UntilMS).Sub(clock); left > 0 {
		wait = min(wait, left)
	}
	if rec.paused || rec.pause.Schedule != nil {
		next = now + int64(wait)
	}
	return rec.paused != was, next
}

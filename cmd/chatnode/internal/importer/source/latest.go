package source

import "time"

// Latest finds [Export.AsOfMS].
type Latest struct {
	MS    int64
	nowMS int64
}

// NewLatest returns a Latest that ignores the times after the present.
func NewLatest() Latest { return Latest{nowMS: time.Now().UnixMilli()} }

// Add records times in Unix milliseconds.
func (l *Latest) Add(times ...int64) {
	for _, ms := range times {
		if ms > l.MS && ms <= l.nowMS {
			l.MS = ms
		}
	}
}

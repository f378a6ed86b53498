package check

// delivered checks rule K8 for subscriptions: each entry that the user may see must be either delivered or reported as
// skipped, once and in order.
func (c *conv) delivered() {
	for _, s := range c.streams {
		r := replay{conv: c, s: s, want: c.access.next(s.User, max(1, s.From), c.head())}
		skips := s.Skips
		for i := 0; i <= len(s.Got); i++ {
			for ; len(skips) > 0 && skips[0].After <= i; skips = skips[1:] {
				r.skip(skips[0])
			}
			if i < len(s.Got) {
				r.entry(s.Got[i])
			}
		}
		if s.Live && r.want != 0 {
			c.bad(Gap, "stream %d of %s ended before seq %d (head %d)", s.ID, s.User, r.want, c.head())
		}
	}
}

// replay holds the state of the check of one subscription stream.
type replay struct {
	*conv
	s       *Stream
	covered uint64 // the newest seq that was delivered or skipped
	want    uint64 // the next seq that the user may see; 0 when there is none
}

func (r *replay) entry(d Delivery) {
	r.shows("stream", r.s.ID, r.s.User, d.Seen, d.At)
	switch {
	case d.Seq <= r.covered || d.Seq < r.want:
		r.bad(Repeat, "stream %d delivered seq %d when %d was due", r.s.ID, d.Seq, r.want)
		return
	case r.access.removes(r.s.User, d.Seq): // the removal hides the entries that the subscriber had not received yet
	case r.want != 0 && d.Seq > r.want && r.access.visible(r.s.User, d.Seq): // else it is reported as a leak
		r.bad(Gap, "stream %d delivered seq %d when %d was due", r.s.ID, d.Seq, r.want)
	}
	r.cover(d.Seq)
}

// skip processes a notice of skipped entries. The range may include entries that the user cannot see.
func (r *replay) skip(k Skip) {
	switch {
	case !r.s.MaySkip:
		r.bad(Gap, "stream %d skipped seq %d to %d although it had requested every entry", r.s.ID, k.From, k.To)
	case k.To > r.head():
		r.bad(Future, "stream %d skipped up to seq %d, and the log ends at %d", r.s.ID, k.To, r.head())
	case k.From <= r.covered:
		r.bad(Repeat, "stream %d skipped from seq %d when it had reached %d", r.s.ID, k.From, r.covered)
	case r.want != 0 && k.From > r.want:
		r.bad(Gap, "stream %d skipped from seq %d when %d was due", r.s.ID, k.From, r.want)
	}
	r.cover(max(r.covered, k.To))
}

func (r *replay) cover(seq uint64) {
	r.covered, r.want = seq, r.access.next(r.s.User, seq+1, r.head())
}

package clustertime

// Uptime is a reading of the machine's monotonic clock, which keeps running between processes and cannot be set. The zero value is unknown.
type Uptime struct {
	Boot string `json:"boot,omitempty"` // identifies one run of the operating system
	MS   int64  `json:"ms,omitempty"`
}

// After adds the time that has passed since s was saved, if the machine has kept running. An outage then does not look like a step.
func (s Saved) After(now Uptime) Saved {
	if now.Boot == "" || now.Boot != s.Uptime.Boot || now.MS < s.Uptime.MS {
		return s
	}
	passed := now.MS - s.Uptime.MS
	s.TrustedMS, s.Uptime = s.TrustedMS+passed, now
	if s.WaitMS > 0 { // the wait itself runs only while a node can compare clocks
		s.StepToMS += passed
	}
	return s
}

package sfu

import (
	"time"

	"github.com/chatnode/chatnode/internal/backoff"
)

// videoLevel is how much video a receiver gets. Each level includes the screen, except videoOff.
type videoLevel int

const (
	videoOff videoLevel = iota
	videoScreen
	videoSmall
	videoLarge
)

var videoNames = [...]string{videoOff: "off", videoScreen: "screen", videoSmall: "small", videoLarge: "large"}

// quality is what a receiver's link allows.
type quality struct {
	video      videoLevel
	redundancy int // how many earlier audio frames each packet repeats
}

var initialQuality = quality{video: videoSmall, redundancy: 1}

const (
	// A link is congested if all packets of an interval waited in queues for delayMax, unless that delay has just shrunk by drainStep.
	delayMax  = 100 * time.Millisecond
	drainStep = 20 * time.Millisecond
	// With fewer packets, it takes two intervals. Firefox counts a brief stall of its own threads as delay.
	delayPacketsMin = 8

	// Loss is judged over this many packets, because a few cannot tell a lossy link from a congested one.
	lossPacketsMin = 150
	// Retransmission and RED repair random loss, so it counts as congestion only from congestedLossPercent.
	lossyPercent         = 3
	congestedLossPercent = 30

	// settleTime is how long a step down takes to show in the feedback.
	settleTime = 750 * time.Millisecond
	// firstWait is how long a link that has never been congested must be clear for a step up.
	firstWait = 2 * time.Second
	// A step up has failed if the link is congested within trialTime.
	trialTime = 8 * time.Second
)

// retryPolicy spaces out the steps up, because each one that fails briefly delays the audio.
var retryPolicy = backoff.Policy{Min: trialTime, Max: time.Minute}

// ladder chooses a receiver's quality. It steps down as soon as the link is congested, and tries the next level after a wait.
type ladder struct {
	level     videoLevel
	changed   time.Time
	onTrial   bool // the last step was up, less than trialTime ago
	failures  int  // the steps down from a trial since the last successful one, plus one if the link has ever been congested
	clearFrom time.Time

	delay          time.Duration // of the previous sample
	received, lost int           // since loss was last judged
	lossPercent    int
	queued         bool // the last congestion showed as delay, so the link is narrow instead of lossy
}

func newLadder(now time.Time) *ladder {
	return &ladder{level: initialQuality.video, changed: now, clearFrom: now}
}

func (l *ladder) update(sample linkSample, now time.Time) quality {
	queueing, losing := l.isQueueing(sample), l.isLosing(sample)
	if l.onTrial && now.Sub(l.changed) >= trialTime {
		l.onTrial = false
		if l.level >= videoSmall { // without a screen, the level below sends no more than videoOff, and so proves nothing
			l.failures = min(l.failures, 1)
		}
	}
	switch {
	case queueing || losing:
		l.queued, l.clearFrom = queueing, now
		l.stepDown(now)
	case l.level < videoLarge && now.Sub(l.clearFrom) >= l.wait():
		l.level++
		l.changed, l.clearFrom, l.onTrial = now, now, true
	}
	return quality{video: l.level, redundancy: l.redundancy()}
}

func (l *ladder) stepDown(now time.Time) {
	settling := !l.onTrial && now.Sub(l.changed) < settleTime
	if l.level == videoOff || settling {
		return
	}
	if l.onTrial || l.failures == 0 {
		l.failures++
	}
	l.level--
	l.changed, l.onTrial = now, false
	l.received, l.lost = 0, 0
}

func (l *ladder) wait() time.Duration {
	switch {
	case l.failures == 0:
		return firstWait
	case l.level == videoOff:
		return trialTime // the failures were usually those of cameras, which should not keep a screen away
	}
	return retryPolicy.Delay(l.failures)
}

func (l *ladder) isQueueing(sample linkSample) bool {
	if sample.received == 0 {
		return sample.overflow
	}
	draining := sample.delay <= l.delay-drainStep
	confirmed := sample.received >= delayPacketsMin || l.delay >= delayMax
	l.delay = sample.delay
	standingQueue := sample.delay >= delayMax && confirmed && !draining
	return sample.overflow || standingQueue
}

func (l *ladder) isLosing(sample linkSample) bool {
	l.received += sample.received
	l.lost += sample.lost
	total := l.received + l.lost
	if total < lossPacketsMin {
		return false
	}
	l.lossPercent = 100 * l.lost / total
	l.received, l.lost = 0, 0
	return l.lossPercent >= congestedLossPercent
}

// redundancy adds to a lossy link, and takes from one that is too narrow even for audio.
func (l *ladder) redundancy() int {
	narrow := l.queued && l.level < videoSmall
	switch {
	case narrow && l.level == videoOff:
		return 0
	case !narrow && l.lossPercent >= lossyPercent:
		return redundancyMax
	}
	return 1
}

package api

import (
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/wire"
)

// Config bounds the HTTP front. Start from [DefaultConfig].
type Config struct {
	BodyBytesMax int64         // of one request
	ProposeWait  time.Duration // for a quorum, leader changes included
	ReadWait     time.Duration // for one read
	WaitMax      time.Duration // of one long poll
	RequestWait  time.Duration // for all of one request, until its answer has gone
	RequestsMax  int           // in work at once
	WaitersMax   int           // long polls that wait at once
	LiveViewsMax int           // open at once
	TransfersMax int           // request bodies that are being received at once
}

// DefaultConfig returns the limits that are documented in docs/reference/limits.md.
func DefaultConfig() Config {
	return Config{
		BodyBytesMax: wire.FrameBytesMax, ProposeWait: 10 * time.Second, ReadWait: 10 * time.Second,
		WaitMax: 60 * time.Second, RequestWait: 150 * time.Second, RequestsMax: 2048, WaitersMax: 10_000, TransfersMax: 2048,
		LiveViewsMax: 10_000,
	}
}

// Validate reports every fault at once, each under its name.
func (c Config) Validate() error {
	var errs []error
	positive := func(name string, ok bool) {
		if !ok {
			errs = append(errs, fmt.Errorf("%s must be greater than 0", name))
		}
	}
	positive("body_bytes_max", c.BodyBytesMax > 0)
	positive("propose_wait", c.ProposeWait > 0)
	positive("read_wait", c.ReadWait > 0)
	positive("wait_max", c.WaitMax > 0)
	if c.RequestWait <= c.WaitMax+c.ReadWait {
		errs = append(errs,
			fmt.Errorf("request_wait (%v) must be longer than the maximum long poll (%v) plus the read timeout (%v)", c.RequestWait, c.WaitMax, c.ReadWait))
	}
	positive("requests_max", c.RequestsMax > 0)
	positive("waiters_max", c.WaitersMax > 0)
	positive("live_views_max", c.LiveViewsMax > 0)
	positive("transfers_max", c.TransfersMax > 0)
	return errors.Join(errs...)
}

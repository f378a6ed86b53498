package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/chatnode/chatnode/service/linkpreview"
	"github.com/chatnode/chatnode/service/push/provider"
	"github.com/chatnode/chatnode/service/session"
)

// Previews configures the fetching of web pages for link previews.
type Previews struct {
	Enabled   bool     `json:"enabled" help:"fetch linked web pages to generate link previews"`
	PerMinute int      `json:"per_minute" help:"rate limit for link previews, per minute for each user on this node"`
	Allow     []string `json:"allow" help:"private networks from which link previews may be fetched, such as 10.0.0.0/8"`
}

func defaultPreviews() Previews { return Previews{Enabled: true, PerMinute: 30} }

func (p Previews) validate() error {
	var errs faults
	errs.within("previews.per_minute", p.PerMinute, 1, 1e6)
	if _, err := provider.ParseAllow(p.Allow); err != nil {
		errs.add("previews.allow: %w", err)
	}
	return errors.Join(errs...)
}

func (n *base) startPreviews(ctx context.Context, sessions *session.Registry) error {
	if !n.cfg.Previews.Enabled {
		return nil
	}
	allow, err := provider.ParseAllow(n.cfg.Previews.Allow)
	if err != nil {
		return fmt.Errorf("previews.allow: %w", err)
	}
	service := linkpreview.New(ctx, provider.NewGuard(allow), n.cfg.Previews.PerMinute)
	n.onStop("previews", service.Close)
	sessions.Previews = service
	return nil
}

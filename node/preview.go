package node

import (
	"context"

	"github.com/chatnode/chatnode/service/linkpreview"
	"github.com/chatnode/chatnode/service/writes"
)

// Previews configures the fetching of web pages for link previews.
type Previews = linkpreview.Config

// startPreviews starts the link preview service. It returns nil if link previews are disabled.
func (n *base) startPreviews(ctx context.Context) (writes.Previews, error) {
	if !n.cfg.Previews.Enabled {
		return nil, nil
	}
	dialer, err := n.cfg.Previews.Dialer()
	if err != nil {
		return nil, err
	}
	service := linkpreview.New(ctx, dialer.Via(n.how.Machine.Network), n.cfg.Previews.PerMinute)
	n.onStop("previews", service.Close)
	return service, nil
}

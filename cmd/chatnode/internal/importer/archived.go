package importer

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

var archivingNeedsUpgrade = source.Omitted("archive flags", "below feature level 5, an archived channel only becomes one in which admins alone can post; "+
	"run chatnode upgrade --finalize before the import, or finalize later and run chatnode channel archive CHANNEL")

// planArchiving finds out whether the server can archive the channel. Either way, the history has the same digest and number of entries, so
// an import can be finished after an upgrade.
func (s *sender) planArchiving(ctx context.Context, state imports.State) error {
	if !s.Archived || s.kind != chat.Channel || state.Done || s.Client == nil {
		return nil
	}
	err := s.probe(ctx, imports.Entry{Type: imports.Settings, Archived: true})
	if chat.CodeOf(err) == chat.Invalid {
		s.count(archivingNeedsUpgrade, 1)
		return nil
	}
	s.archives = true
	return err
}

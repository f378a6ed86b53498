package meta

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// PreferZone sets [shard.Map.PreferredZone], or removes it if Zone is empty. It is rejected if no node is in that zone.
type PreferZone struct{ Zone string }

// Tag implements [fsm.Command].
func (PreferZone) Tag() fsm.Tag { return fsm.TagPreferZone }

// AppendBody implements [fsm.Command].
func (c PreferZone) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *PreferZone) Walk(f *fsm.Codec) { fsm.Text(f, 1, &c.Zone) }

func applyPreferZone(s *step, d PreferZone) (res fsm.Result, changed bool, err error) {
	m, _, err := Read(s.W)
	if err != nil || d.Zone == s.cluster.preferredZone {
		return res, false, err
	}
	if d.Zone != "" && !slices.Contains(m.Zones(), d.Zone) {
		return fsm.Result{Code: chat.NotFound}, false, nil
	}
	s.cluster.preferredZone = d.Zone
	return res, true, nil
}

package launch

import (
	"context"
	"fmt"
	"net/http"
	"time"
)

// The simulator and the bench harness use the same three regions: two on one continent, and one across an ocean.

// Regions returns the names of the regions.
func Regions() []string { return []string{"frankfurt", "london", "virginia"} }

// Region returns the region of the machine with an index. The regions take turns.
func Region(index int) string { return Regions()[index%len(Regions())] }

// RegionLink is the distance between two regions.
type RegionLink struct {
	A, B      string
	RoundTrip time.Duration
}

// RegionLinks returns the links between all regions.
func RegionLinks() []RegionLink {
	return []RegionLink{
		{"frankfurt", "london", 15 * time.Millisecond},
		{"london", "virginia", 70 * time.Millisecond},
		{"frankfurt", "virginia", 80 * time.Millisecond},
	}
}

// Joins reports whether the link is the one between two regions, in either direction.
func (l RegionLink) Joins(a, b string) bool {
	return min(a, b) == min(l.A, l.B) && max(a, b) == max(l.A, l.B)
}

// PreferZone sets the preferred zone for leaders, or removes it if zone is empty.
func (o *Operator) PreferZone(ctx context.Context, zone string) error {
	return o.ask(ctx, callMax, http.MethodPost, "/v1/admin/groups/prefer-zone", map[string]any{"zone": zone, "off": zone == ""}, nil, "")
}

// AwaitLeadersIn waits until a zone leads every Raft group apart from the meta group.
func (o *Operator) AwaitLeadersIn(ctx context.Context, zone string) error {
	return Until(ctx, "all leaders in "+zone, func() error {
		s, err := o.Status(ctx)
		for _, z := range s.Zones {
			if z.Zone == zone && z.Leads == len(s.Groups)-1 {
				return nil
			}
		}
		if err == nil {
			err = fmt.Errorf("the zones are %+v", s.Zones)
		}
		return err
	})
}

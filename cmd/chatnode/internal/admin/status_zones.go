package admin

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// distantMS is the round-trip time from which it matters in which zone a leader is. The zones of one cloud region are closer.
const distantMS = 5

// writeZones prints where the leaders are, if one zone is preferred or the zones are far apart.
func (r view) writeZones(w io.Writer) {
	var lines []string
	matters := r.PreferredZone != ""
	for _, z := range r.Zones {
		line := "zone " + z.Zone
		if z.Zone == r.PreferredZone {
			line += " (preferred)"
		}
		line += fmt.Sprintf(" leads %d of %d Raft groups", z.Leads, len(r.Groups)-1)
		var trips []string
		for _, other := range slices.Sorted(maps.Keys(z.RoundTripsMS)) {
			trips = append(trips, fmt.Sprintf("%s %.0f ms", other, z.RoundTripsMS[other]))
			matters = matters || z.RoundTripsMS[other] >= distantMS
		}
		if len(trips) > 0 {
			line += "; round trips: " + strings.Join(trips, ", ")
		}
		lines = append(lines, line)
	}
	if matters {
		r.writeLines(w, "  ", lines)
	}
}

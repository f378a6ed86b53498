package search

import (
	"cmp"
	"regexp"
	"time"
	_ "time/tzdata" // for systems without zone files, such as Windows and small containers
)

// zoneName matches the names in the IANA time zone database, but not the other files in its directory.
var zoneName = regexp.MustCompile(`^[A-Z][\w+/-]{1,63}$`)

// ParseZone parses a time zone: a name such as Europe/Berlin, a fixed offset such as +02:00, or "" for UTC.
func ParseZone(text string) (*time.Location, error) {
	if at, err := time.ParseInLocation("Z07:00", cmp.Or(text, "Z"), time.UTC); err == nil {
		return at.Location(), nil
	}
	if zoneName.MatchString(text) && text != "Local" { // the local zone could differ between nodes
		if zone, err := time.LoadLocation(text); err == nil {
			return zone, nil
		}
	}
	return nil, refuse("the zone parameter must be a time zone name such as Europe/Berlin, or an offset such as +02:00")
}

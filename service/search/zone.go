package search

import (
	"cmp"
	"regexp"
	"time"
	_ "time/tzdata" // for systems without zone files, such as Windows and small containers
)

// zoneName admits the names of the IANA database, and none of the other files that lie beside them.
var zoneName = regexp.MustCompile(`^[A-Z][\w+/-]{1,63}$`)

// ParseZone reads a time zone: a name such as Europe/Berlin, a fixed offset such as +02:00, or "" for UTC.
func ParseZone(text string) (*time.Location, error) {
	if at, err := time.ParseInLocation("Z07:00", cmp.Or(text, "Z"), time.UTC); err == nil {
		return at.Location(), nil
	}
	if zoneName.MatchString(text) && text != "Local" { // which would differ from node to node
		if zone, err := time.LoadLocation(text); err == nil {
			return zone, nil
		}
	}
	return nil, refuse("zone must be a time zone name such as Europe/Berlin, or an offset such as +02:00")
}

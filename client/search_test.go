package client

import (
	"encoding/json"
	"errors"
	"os"
	"testing"
	"time"
	_ "time/tzdata"
)

// The TypeScript SDK is tested with the same cases.
func TestResolveDates(t *testing.T) {
	var cases []struct{ Zone, Query, Want string }
	b, err := os.ReadFile("ts/test/dates.json")
	if err := errors.Join(err, json.Unmarshal(b, &cases)); err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		zone, err := time.LoadLocation(c.Zone)
		if err != nil {
			t.Fatal(err)
		}
		if got := resolveDates(c.Query, zone); got != c.Want {
			t.Errorf("%q in %s = %q, want %q", c.Query, c.Zone, got, c.Want)
		}
	}
}

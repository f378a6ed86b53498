package admin_test

import (
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/net/jsonapi"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/admin/admintest"
)

// The console gives up after 10 seconds, and the nodes of a lost zone do not even refuse a connection.
func TestStatusOfTheLargestCluster(t *testing.T) {
	for _, tt := range []struct {
		lost   []string
		want   admin.Health
		within time.Duration
	}{
		{nil, admin.Healthy, 0},
		{[]string{"c"}, admin.Degraded, 4 * time.Second},
		{[]string{"a", "b", "c"}, admin.Down, 8 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			r := admintest.Largest(t, tt.lost...).Report(t.Context())
			if took := time.Since(began); r.Health != tt.want || took > tt.within {
				t.Errorf("without the zones %q: %s after %v, want %s within %v", tt.lost, r.Health, took, tt.want, tt.within)
			}
			b, err := json.Marshal(r)
			if err != nil || len(b) > jsonapi.ResponseBytesMax/8 {
				t.Errorf("without the zones %q: the response has %d bytes: %v", tt.lost, len(b), err)
			}
			t.Logf("without the zones %q: %d bytes, %d reasons, %d hints", tt.lost, len(b), len(r.Reasons), len(r.Hints))
		})
	}
}

func BenchmarkStatusOfTheLargestCluster(b *testing.B) {
	for name, lost := range map[string][]string{"healthy": nil, "zone lost": {"c"}, "two zones lost": {"b", "c"}} {
		b.Run(name, func(b *testing.B) {
			for c := admintest.Largest(b, lost...); b.Loop(); {
				c.ReportNow()
			}
		})
	}
}

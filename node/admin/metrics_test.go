package admin

import (
	"net/http/httptest"
	"testing"
)

func TestOnlyDirectLoopbackRequestsAreLocal(t *testing.T) {
	for _, tt := range []struct {
		from, host string
		minor      int
		want       bool
	}{
		{"127.0.0.1:5000", "localhost:7400", 1, true},
		{"[::1]:5000", "[::1]:7400", 1, true},
		{"192.0.2.1:5000", "127.0.0.1:7400", 1, false},
		{"127.0.0.1:5000", "127.0.0.1:7400", 0, false},
	} {
		r := httptest.NewRequestWithContext(t.Context(), "GET", "http://"+tt.host+MetricsPath, nil)
		r.RemoteAddr, r.ProtoMinor = tt.from, tt.minor
		if isLocal(r) != tt.want {
			t.Errorf("%+v: got %t", tt, !tt.want)
		}
	}
}

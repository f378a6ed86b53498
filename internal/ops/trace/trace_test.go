package trace

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	sdk "go.opentelemetry.io/otel/sdk/trace"
)

const sampled = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"

func unexported(oneIn int) *Tracer {
	provider := sdk.NewTracerProvider()
	return &Tracer{oneIn: oneIn, provider: provider, spans: provider.Tracer("")}
}

// What a request calls that is not traced: with traces off, and while another request is traced.
func TestUntracedRequestsAllocateNothing(t *testing.T) {
	on := unexported(1 << 30)
	defer on.Serve("other", nil).Tie(make([]byte, 8))()
	cmd, ctx := make([]byte, 8), context.Background()
	for _, tracer := range []*Tracer{nil, on} {
		allocs := testing.AllocsPerRun(100, func() {
			tracer.Sampled(ParseParent(""))
			span := tracer.Of(cmd).Call("forward", "n1").Child("propose").Count("n", 1)
			From(span.In(ctx)).End(nil)
		})
		if allocs != 0 {
			t.Errorf("%v allocations with the tracer %p", allocs, tracer)
		}
	}
}

func TestClientsGetABoundedNumberOfTraces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracer, parent := unexported(1000), ParseParent(sampled)
		for range 2 {
			n := 0
			for range 10 * perSecondMax {
				if tracer.Sampled(parent) {
					n++
				}
			}
			if n != perSecondMax {
				t.Errorf("%d traces in a second, want %d", n, perSecondMax)
			}
			time.Sleep(time.Second)
		}
	})
}

func TestValidate(t *testing.T) {
	for endpoint, ok := range map[string]bool{
		"": true, "http://127.0.0.1:4317": true, "https://otel.example.org:443/": true, "http://[::1]:4317": true,
		"127.0.0.1:4317": false, "localhost:4317": false, "http://otel": false, "http://otel:4318/v1/traces": false, "http://a:b@otel:4317": false,
	} {
		if err := (Config{Endpoint: endpoint, OneIn: 1}).Validate(); (err == nil) != ok {
			t.Errorf("%q: %v", endpoint, err)
		}
	}
}

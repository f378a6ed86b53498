package trace

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
)

// Config configures the export of traces.
type Config struct {
	Endpoint string `json:"endpoint" help:"OpenTelemetry collector (OTLP over gRPC), such as http://127.0.0.1:4317 (default: no tracing)"`
	OneIn    int    `json:"one_in" help:"trace one in this many requests"`
}

// DefaultConfig returns the default configuration, in which tracing is disabled.
func DefaultConfig() Config { return Config{OneIn: 1000} }

// Validate returns an error for each invalid setting, prefixed with the setting's name.
func (c Config) Validate() error {
	var errs []error
	if c.OneIn < 1 {
		errs = append(errs, fmt.Errorf("trace.one_in: must be at least 1, got %d", c.OneIn))
	}
	u, err := url.Parse(c.Endpoint)
	if c.Endpoint != "" && (err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Port() == "" || u.User != nil || len(u.Path) > 1) {
		// Do not quote the value, which may contain a password.
		errs = append(errs, errors.New("trace.endpoint: must be http://HOST:PORT or https://HOST:PORT, with the collector's gRPC port (usually 4317)"))
	}
	return errors.Join(errs...)
}

// Timing of the export.
const (
	exportEvery   = time.Second
	exportTimeout = 5 * time.Second
	closeTimeout  = 2 * time.Second
)

// New returns the tracer for a process, or nil if no endpoint is configured. It does not wait for a connection to the collector.
func New(ctx context.Context, c Config, node, version string, log *slog.Logger) (*Tracer, error) {
	if c.Endpoint == "" {
		return nil, nil
	}
	exporter, err := otlptracegrpc.New(ctx, otlptracegrpc.WithEndpointURL(c.Endpoint), otlptracegrpc.WithTimeout(exportTimeout),
		otlptracegrpc.WithRetry(otlptracegrpc.RetryConfig{Enabled: false}))
	if err != nil {
		return nil, fmt.Errorf("trace.endpoint: %w", err)
	}
	// OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES take precedence. Merging schemaless resources cannot fail.
	own, _ := resource.Merge(resource.NewSchemaless(
		attribute.String("service.name", "chatnode"), attribute.String("service.instance.id", node), attribute.String("service.version", version),
	), resource.Environment())
	provider := sdk.NewTracerProvider(
		sdk.WithResource(own), sdk.WithSampler(sdk.AlwaysSample()), // [Tracer.Sampled] has already made the sampling decision
		sdk.WithBatcher(&quiet{SpanExporter: exporter, log: log}, sdk.WithBatchTimeout(exportEvery)),
	)
	return &Tracer{oneIn: c.OneIn, provider: provider, spans: provider.Tracer("chatnode")}, nil
}

// Close exports the remaining spans, waiting at most closeTimeout.
func (t *Tracer) Close(ctx context.Context) {
	if t == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout) // the SDK would not shut down with a canceled context
	defer cancel()
	_ = t.provider.Shutdown(ctx) // lost spans should not fail the shutdown
}

// quiet wraps an exporter and logs only when exports start failing and when they recover. The SDK would print every failure.
type quiet struct {
	sdk.SpanExporter
	log     *slog.Logger
	failing bool // needs no lock, because the SDK exports one batch at a time
}

// ExportSpans implements [sdk.SpanExporter].
func (q *quiet) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	err := q.SpanExporter.ExportSpans(ctx, spans)
	switch {
	case err != nil && !q.failing:
		q.log.WarnContext(ctx, "cannot export traces to the collector; dropping them until it accepts them again (check trace.endpoint)", "err", err)
	case err == nil && q.failing:
		q.log.InfoContext(ctx, "trace export to the collector has resumed")
	}
	q.failing = err != nil
	return nil
}

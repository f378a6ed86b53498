// Package trace implements distributed tracing with OpenTelemetry. It samples requests, follows them through the cluster and
// exports their spans over OTLP.
//
// The write path has no context.Context: a write is a byte slice and a callback. A traced command is therefore associated with
// its span by the address of its bytes, and each stage looks the span up with [Tracer.Of].
//
// Invariants:
//
//	T1  A nil [Tracer] and a nil [Span] do nothing and allocate nothing. A request that is not sampled has no span.
//	T2  No trace data is written to a Raft log.
//	T3  No span contains a user ID, a conversation ID or message text.
//	T4  Neither clients nor the collector can slow the process down. The number of traces per second is limited, and
//	    spans that cannot be exported are dropped.
//
// If a stage of the write path copies the command, the address changes and the trace ends there. TestTraces detects a copy that breaks a
// trace. Traces have no spans for the work of followers or for the delivery to individual subscribers.
package trace

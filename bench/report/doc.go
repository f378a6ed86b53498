// Package report plots benchmark results. It writes one self-contained HTML page with inline SVG, and can write each
// plot as a PNG and an SVG file.
//
// It assigns results to these plots:
//
//	throughput   rate by number of requests in flight, with one line per system and load
//	tradeoff     latency by rate, for the same measurements
//	percentiles  latency by the fraction of responses that took longer
//	timeline     acknowledged appends over time, with the faults marked
//	bars         rates of several systems side by side
//
// The output is deterministic, and the page loads no external resources.
package report

// Package report turns benchmark results into one self-contained HTML page, and can also write each plot as a PNG and an SVG file.
//
// The page goes from conclusions to details: the results in sentences, the comparison with a baseline, the hardware and commands, the
// tables, the plots, and the terms. It also contains the results themselves, so [Read] accepts a page in place of a result file.
//
// Invariants:
//
//	R1  The output is deterministic, and the page has no scripts and loads nothing.
//	R2  What was not measured is never shown as 0.
//	R3  Every numeric axis has at least two numbers, and no legend covers the data.
//	R4  Results are merged only if they are repetitions: the same workload, label, system, version and settings.
package report

package report

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/bench"
)

const notMeasured = "not measured"

// fault has the words for a fault of the failover workload.
type fault struct {
	name   string
	clause string // completes "When …, writes paused"
}

var faults = map[string]fault{
	"kill":      {"crash", "a leading node was killed"},
	"pause":     {"hang", "a leading node was frozen"},
	"stop":      {"graceful stop", "a leading node was shut down"},
	"partition": {"network partition", "a leading node was cut off from the others"},
	"one-way":   {"one-way partition", "a leading node could send but not receive"},
	"replace":   {"node replacement", "a leading node was replaced by a new one"},
	"transfer":  {"leadership transfers", "leadership was handed over repeatedly"},
	"rolling":   {"rolling restart", "all nodes were restarted in turn"},
	"manual":    {"manual fault", "the operator took a node down"},
}

// faultOf returns the words for the fault of a failover result.
func faultOf(r *bench.Result) fault {
	name, ok := r.Config["fault"].(string)
	if !ok {
		name = "kill" // the only fault that the drivers of other systems have
	}
	if f, ok := faults[name]; ok {
		return f
	}
	return fault{name, "chatbench began to " + bench.PermanentFaults[name].Help}
}

// describe says in plain words what a result's label says in the terms of the flags.
func describe(r *bench.Result) string {
	_, hasFault := r.Config["fault"]
	rate, _ := number(r, "rate")
	share, _ := number(r, "share")
	outstanding, _ := number(r, "outstanding")
	switch {
	case hasFault && r.Config["permanent"] == true:
		return "permanent " + faultOf(r).name
	case hasFault && !strings.HasPrefix(r.Label, r.Workload): // chatbench compare has labels of its own, shared with other systems
		return faultOf(r).name
	case r.Workload == "latency" && share == 0 && r.Label == fmt.Sprintf("%.0f/s", rate):
		return count(rate, "message") + " per second"
	case r.Workload == "throughput" && outstanding > 0:
		return count(outstanding, "request") + " in flight"
	}
	return r.Label
}

// short writes a number with three significant digits, or all digits of a large one.
func short(v float64) string {
	if math.Abs(v) < 100 {
		rounded, _ := strconv.ParseFloat(strconv.FormatFloat(v, 'g', 3, 64), 64) // parses what was just formatted
		return strconv.FormatFloat(rounded, 'f', -1, 64)
	}
	digits := strconv.FormatFloat(math.Abs(v), 'f', 0, 64)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	if v < 0 {
		return "-" + digits
	}
	return digits
}

// duration writes a time that is given in milliseconds.
func duration(ms float64) string {
	if ms >= 999.5 {
		return short(ms/1000) + " s"
	}
	return short(ms) + " ms"
}

// count writes a number with a noun whose plural ends in s.
func count(n float64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return short(n) + " " + noun + "s"
}

func capitalize(s string) string {
	first, size := utf8.DecodeRuneInString(s)
	if size == 0 {
		return s
	}
	return string(unicode.ToUpper(first)) + s[size:]
}

package main

import (
	"strings"
	"testing"
)

func TestReportHidesOnlyPassedTests(t *testing.T) {
	const input = `not JSON
{"Action":"build-output","Output":"a.go:1: syntax error\n"}
{"Action":"output","Package":"bad","Test":"TestFails","Output":"=== RUN   TestFails\n"}
{"Action":"output","Package":"bad","Test":"TestFails","Output":"    reason\n"}
{"Action":"output","Package":"good","Output":"PASS\n"}
{"Action":"output","Package":"good","Output":"ok  \tgood\t1s\n"}
{"Action":"pass","Package":"good"}
{"Action":"output","Package":"bad","Test":"TestPasses","Output":"    noise\n"}
{"Action":"pass","Package":"bad","Test":"TestPasses","Elapsed":1.5}
{"Action":"output","Package":"bad","Test":"TestBystander","Output":"WARNING: DATA RACE\n"}
{"Action":"skip","Package":"bad","Test":"TestBystander"}
{"Action":"output","Package":"bad","Test":"TestFails","Output":"--- FAIL: TestFails (2s)\n"}
{"Action":"fail","Package":"bad","Test":"TestFails","Elapsed":2}
{"Action":"output","Package":"bad","Output":"FAIL\tbad\t3s\n"}
{"Action":"fail","Package":"bad"}
{"Action":"output","Package":"interrupted","Test":"TestHangs","Output":"    waiting\n"}
`
	var out, durations strings.Builder
	if err := report(strings.NewReader(input), &out, &durations); err != nil {
		t.Fatal(err)
	}
	want := "not JSON\na.go:1: syntax error\nok  \tgood\t1s\n" +
		"--- FAIL: TestFails (2s)\n    reason\nWARNING: DATA RACE\nFAIL\tbad\t3s\n    waiting\n"
	if out.String() != want {
		t.Errorf("the output is\n%s\nwant\n%s", &out, want)
	}
	if want := "    1.5 s  bad TestPasses\n    2.0 s  bad TestFails\n"; durations.String() != want {
		t.Errorf("the durations are\n%s\nwant\n%s", &durations, want)
	}
}

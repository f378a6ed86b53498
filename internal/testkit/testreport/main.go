// Command testreport turns the output of `go test -json` back into that of a plain `go test`, and writes the duration of each
// test to the file that its argument names. Its exit status does not depend on the results of the tests.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: go test -json PACKAGES | testreport FILE")
		os.Exit(2)
	}
	var durations bytes.Buffer
	err := report(os.Stdin, os.Stdout, &durations)
	if err = errors.Join(err, os.WriteFile(os.Args[1], durations.Bytes(), 0o644)); err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
		os.Exit(1)
	}
}

// event is described by `go doc cmd/test2json`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

func report(in io.Reader, out, durations io.Writer) error {
	running := make(map[string][]event)
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			e.Output = lines.Text() + "\n"
		}
		switch {
		case e.Package == "": // from the compiler or the go command
			fmt.Fprint(out, e.Output)
		case e.Test == "" && e.Action == "fail":
			printFailures(out, running[e.Package])
			delete(running, e.Package)
		case e.Test == "" && (e.Action == "pass" || e.Action == "skip"):
			if events := running[e.Package]; len(events) > 0 {
				fmt.Fprint(out, events[len(events)-1].Output) // the line that begins with "ok"
			}
			delete(running, e.Package)
		default:
			running[e.Package] = append(running[e.Package], e)
			if e.Action == "pass" || e.Action == "fail" {
				fmt.Fprintf(durations, "%7.1f s  %s %s\n", e.Elapsed, strings.TrimPrefix(e.Package, "github.com/chatnode/chatnode/"), e.Test)
			}
		}
	}
	for _, events := range running { // the go command was interrupted
		printFailures(out, events)
	}
	return lines.Err()
}

var (
	progress = regexp.MustCompile(`^\s*(=== (RUN|PAUSE|CONT|NAME)|--- (PASS|SKIP):) `)
	crash    = regexp.MustCompile(`^(panic: |fatal error: |SIG[A-Z]+: |WARNING: DATA RACE)`)
)

// printFailures prints the output of a package test by test, without the tests that passed or were skipped. A crash or a data race
// is attributed to whichever test wrote last, so that test is printed even if it passed.
func printFailures(out io.Writer, events []event) {
	var tests []string
	output := make(map[string][]string)
	passed := make(map[string]bool)
	crashed := make(map[string]bool)
	for _, e := range events {
		switch {
		case e.Action == "pass" || e.Action == "skip":
			passed[e.Test] = true
		case e.Output != "" && !progress.MatchString(e.Output):
			if output[e.Test] == nil && e.Test != "" {
				tests = append(tests, e.Test)
			}
			if strings.HasPrefix(e.Output, "--- FAIL: "+e.Test+" ") { // a plain run prints the name above the log
				output[e.Test] = append([]string{e.Output}, output[e.Test]...)
			} else {
				output[e.Test] = append(output[e.Test], e.Output)
			}
			crashed[e.Test] = crashed[e.Test] || crash.MatchString(e.Output)
		}
	}
	for _, test := range append(tests, "") {
		if !passed[test] || crashed[test] {
			fmt.Fprint(out, strings.Join(output[test], ""))
		}
	}
}

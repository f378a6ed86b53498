package main

import (
	"regexp"
	"strings"

	"github.com/chatnode/chatnode/bench"
)

var (
	urlCredentials = regexp.MustCompile(`://[^/]*@`)
	plainArgument  = regexp.MustCompile(`^[\pL\pN_@%+=:,./-]+$`)
)

// commandLine returns the arguments as a shell command for a report. Reports are passed around, so it leaves out credentials. The nodes
// take their secrets only from files and the environment, so --node-arg can have one only in a URL.
func commandLine(args []string) string {
	words := []string{"chatbench"}
	for i, arg := range args {
		switch {
		case i > 0 && args[i-1] == "--token":
			arg = "TOKEN"
		case strings.HasPrefix(arg, "--token="):
			arg = "--token=TOKEN"
		}
		arg = urlCredentials.ReplaceAllString(arg, "://CREDENTIALS@")
		if !plainArgument.MatchString(arg) {
			arg = "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
		}
		words = append(words, arg)
	}
	return strings.Join(words, " ")
}

// withCommand returns a sink that records the command line in each result.
func (a *app) withCommand(sink bench.Sink) bench.Sink {
	return bench.SinkFunc(func(r bench.Result) error {
		r.Command = a.command
		return sink.Add(r)
	})
}

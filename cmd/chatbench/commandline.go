package main

import (
	"regexp"
	"strings"

	"github.com/chatnode/chatnode/bench"
)

var (
	nextURL       = regexp.MustCompile(`,[A-Za-z][A-Za-z0-9+.-]*://`)
	plainArgument = regexp.MustCompile(`^[\pL\pN_@%+=:,./-]+$`)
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
		arg = cutURLs(arg)
		if !plainArgument.MatchString(arg) {
			arg = "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
		}
		words = append(words, arg)
	}
	return strings.Join(words, " ")
}

// cutURLs reduces each URL in a comma-separated list to its scheme and host. Placeholders stand for the other parts.
func cutURLs(arg string) string {
	if at := nextURL.FindStringIndex(arg); at != nil {
		return cutURLs(arg[:at[0]]) + "," + cutURLs(arg[at[0]+1:])
	}
	scheme, rest, ok := strings.Cut(arg, "://")
	if !ok {
		return arg
	}
	host, path := rest, ""
	if i := strings.IndexAny(rest, "/?#"); i >= 0 {
		host, path = rest[:i], rest[i:]
	}
	if strings.Contains(path, "@") { // either a password has a slash or the path has an @, so any part may be secret
		return scheme + "://ADDRESS"
	}
	if i := strings.LastIndex(host, "@"); i >= 0 {
		host = "CREDENTIALS" + host[i:]
	}
	if len(path) > 1 {
		path = "/PATH"
	}
	return scheme + "://" + host + path
}

// withCommand returns a sink that records the command line in each result.
func (a *app) withCommand(sink bench.Sink) bench.Sink {
	return bench.SinkFunc(func(r bench.Result) error {
		r.Command = a.command
		return sink.Add(r)
	})
}

package main

import "testing"

// A report shows a command that can be pasted into a shell, and no credentials.
func TestCommandLine(t *testing.T) {
	for want, args := range map[string][]string{
		"chatbench measure --token TOKEN --rate 1,2":              {"measure", "--token", "secret", "--rate", "1,2"},
		"chatbench measure --token=TOKEN":                         {"measure", "--token=secret"},
		"chatbench --target https://CREDENTIALS@a:1,https://b:1":  {"--target", "https://ann:se@c,ret@a:1,https://b:1"},
		"chatbench --node-arg=--before-send-url=https://a/PATH":   {"--node-arg=--before-send-url=https://a/hook/secret"},
		"chatbench https://a/PATH,http://b:1/PATH":                {"https://a?key=se,cret,http://b:1#secret"},
		"chatbench smtp://ADDRESS https://ADDRESS":                {"smtp://ann:se/cret@a:25", "https://a/hook@secret"},
		`chatbench measure --title 'Ann'\''s $run' --baseline ''`: {"measure", "--title", "Ann's $run", "--baseline", ""},
	} {
		if got := commandLine(args); got != want {
			t.Errorf("%q becomes %s, want %s", args, got, want)
		}
	}
}

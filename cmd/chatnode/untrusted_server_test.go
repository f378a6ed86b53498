package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// TestAnswersOfStrangers: what answers at the address may be no chatnode. Nobody
// is told that the cluster is well or that anything was done, and nothing that a
// stranger says steers the terminal.
func TestAnswersOfStrangers(t *testing.T) {
	const escape = "\x1b]0;owned\a"
	commands := [][]string{
		{"status"}, {"status", "--json"}, {"nodes"}, {"nodes", "--json"}, {"groups"}, {"groups", "--json"},
		{"groups", "transfer-leadership", "1", "n2"}, {"nodes", "remove", "n2"}, {"groups", "prefer-zone", "a"},
	}
	answers := []struct {
		name   string
		status int
		body   string
	}{
		{"an empty object", 200, "{}"},
		{"nothing", 200, ""},
		{"a page", 200, "<html>" + escape + "</html>"},
		{"null", 200, "null"},
		{"a number", 200, "7"},
		{"a health that nobody knows", 200, `{"health":"splendid"}`},
		{"another node and group", 202, `{"node":"n9","group":7,"to":"n9"}`},
		{"an error page", 502, escape},
		{"a problem", 403, `{"code":"forbidden\u001b[31m","detail":"\u001b]0;owned\u0007"}`},
	}
	for _, tt := range answers {
		t.Run(tt.name, func(t *testing.T) {
			s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(tt.status)
				_, _ = io.WriteString(w, tt.body)
			}))
			defer s.Close()
			for _, args := range commands {
				out, errs, code := runApp(t, nil, append(args, "--addr", s.URL, "--token", "x")...)
				want := cli.ExitFailure
				if args[0] == "status" {
					want = 2
				}
				if code != want || errs == "" {
					t.Errorf("chatnode %s: code %d, want %d; %q %q", strings.Join(args, " "), code, want, out, errs)
				}
				if strings.ContainsAny(out+errs, "\x1b\a") {
					t.Errorf("chatnode %s lets escapes through: %q %q", strings.Join(args, " "), out, errs)
				}
			}
		})
	}
}

// TestReportsDoNotSteerTheTerminal: cells of a table are of others, too.
func TestReportsDoNotSteerTheTerminal(t *testing.T) {
	const report = `{"health":"degraded","reasons":["\u001b[31mred"],"nodes":[{"node":"n1\u001b[2J","version":"v\tw\nx"}],"groups":[]}`
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, report) }))
	defer s.Close()
	for _, command := range []string{"status", "nodes"} {
		out, _, _ := runApp(t, nil, command, "--addr", s.URL, "--token", "x")
		if strings.Contains(out, "\x1b") || strings.Contains(out, "\nx") {
			t.Errorf("%s printed %q", command, out)
		}
	}
}

// TestHTTPSWhereThereIsNone: the scheme was typed, so it is not changed behind the
// person's back; but the answer says what to type.
func TestHTTPSWhereThereIsNone(t *testing.T) {
	plain := httptest.NewServer(http.NotFoundHandler())
	defer plain.Close()
	addr := strings.Replace(plain.URL, "http://", "https://", 1)
	for _, args := range [][]string{{"status"}, {"send", "tea", "hello"}} {
		_, errs, code := runApp(t, nil, append(args, "--addr", addr, "--token", "x")...)
		if code == cli.ExitOK || !strings.Contains(errs, "use "+plain.URL) {
			t.Errorf("%s: code %d, %q", args[0], code, errs)
		}
	}
}

// TestOutputHasNoControlCharacters checks text and JSON output against a server that puts control characters in every string.
func TestOutputHasNoControlCharacters(t *testing.T) {
	const controls = "\x1b\a\r\x7f\u009b\u0085\u202e\u2067"
	text, _ := json.Marshal("a" + controls + "z")
	body := strings.ReplaceAll(`{"health":"healthy","cluster":$,"user":$,"endpoint":$,"addresses":[$],"key":$,"invitation":$,"hints":[$],
		"nodes":[{"node":$,"files_missing":1}],"users":[{"user":$}],"sessions":[{"device":$}],"records":[{"actor":$}],"tokens":[{"id":$}]}`, "$", string(text))
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }))
	defer s.Close()
	for _, line := range []string{
		"init", "status", "status --json", "nodes --json", "cluster audit", "cluster audit --json", "cluster join-token list --json",
		"user list", "user list --json",
		"user add b --bot", "user invite", "user sessions ann", "account whoami", "account email", "account webhook", "account sessions",
	} {
		out, errs, code := runApp(t, nil, append(strings.Fields(line), "--addr", s.URL, "--token", "x")...)
		if code != cli.ExitOK || !strings.Contains(out, "z") || strings.ContainsAny(out+errs, controls) {
			t.Errorf("chatnode %s exited with %d and printed %+q", line, code, out+errs)
		}
		if strings.HasSuffix(line, "--json") && (!json.Valid([]byte(out)) || !strings.Contains(out, `a\u001b\u0007\r\u007f\u009b\u0085\u202e\u2067z`)) {
			t.Errorf("chatnode %s changed the value: %s", line, out)
		}
	}
}

func TestCredentialsGoOnlyToTheChosenServer(t *testing.T) {
	var mu sync.Mutex
	var got []string // the requests other than probes
	serve := func(name string, respond http.HandlerFunc) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			if r.URL.Path != "/healthz" {
				got = append(got, name+r.URL.Path)
			}
			respond(w, r)
		}))
		t.Cleanup(s.Close)
		return s.URL
	}
	refuse := func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"code":"forbidden"}`, http.StatusForbidden)
	}
	a, b := serve("a", refuse), serve("b", refuse)
	moved := serve("moved", func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, b+r.URL.Path, http.StatusTemporaryRedirect)
	})
	for _, test := range []struct{ line, addr, want string }{
		{"login " + a + "/#reset=x", "", "a/v1/ticket"},
		{"login " + a + "/#reset=x --addr " + b, a, "b/v1/ticket"},
		{"login " + a + "/#ticket=x", b, "b/v1/ticket"},
		{"login " + a + "/chat/#reset=x", "", "a/chat/v1/ticket"},
		{"login " + a + "/c/tea#ticket=x", "", "a/v1/ticket"},
		{"account register ann --invitation " + a + "/chat/#invite=x", "", "a/chat/v1/register"},
		{"account email " + a + "/#verify=x", "", "a/v1/email/confirm"},
		{"account email " + a + "/#verify=x --addr " + b, "", "b/v1/email/confirm"},
		{"login ann", moved, "moved/v1/login"},
		{"account whoami --token x", moved, "moved/v1/me"},
		{"account whoami", moved, "moved/v1/refresh"},
	} {
		var out strings.Builder
		app := &cli.App{Stdin: strings.NewReader("password\n"), Stdout: &out, Stderr: &out, Environ: []string{"HOME=" + t.TempDir()}}
		if test.addr != "" {
			app.Environ = append(app.Environ, "CHATNODE_ADDR="+test.addr)
		}
		valid, expired := client.Grant{User: "ann", Token: "x", EndsMS: 1 << 42}, client.Grant{User: "ann", Refresh: "x"}
		if err := errors.Join(app.SaveSession(a, valid), app.SaveSession(b, valid), app.SaveSession(moved, expired), app.SaveAddress(b)); err != nil {
			t.Fatal(err)
		}
		code := run(t.Context(), app, strings.Fields(test.line))
		mu.Lock()
		if requests := strings.Join(slices.Compact(got), " "); code != cli.ExitFailure || requests != test.want {
			t.Errorf("chatnode %s exited with %d and requested %q, want %q: %s", test.line, code, requests, test.want, &out)
		}
		got = nil
		mu.Unlock()
	}
}

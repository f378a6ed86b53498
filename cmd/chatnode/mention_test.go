//go:build e2e

package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// mentioning: every way to write a message mentions by the same rule.
func mentioning(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	bob := &adminclient.Client{Base: c.Nodes[0].URL(), Token: client.StaticToken(c.Token(t, "bob"))}
	if err := bob.Do(t.Context(), http.MethodPut, "/v1/profile", map[string]string{"name": "Боря Иванов"}, new(any)); err != nil {
		t.Fatal(err)
	}
	createCrowd(t, c)
	for _, tt := range []struct {
		args        []string
		stdin, want string
	}{
		{[]string{"send", "room", "@staff:bob: `@cas`", "--member", "staff:bob"}, "", "staff:bob"},
		{[]string{"send", "room"}, "ask @cas.\n", "cas"},
		{[]string{"send", "capitals", "@Dora2X", "--create", "--member", "Dora2X"}, "", "Dora2X"},
		{[]string{"send", "capitals", "@dora2x"}, "", "Dora2X"},
		{[]string{"chat", "room"}, "@Боря, привет\n", "bob"},
		{[]string{"send", "crowd", "@Боря, привет", "--member", "bob"}, "", "bob"},
		{[]string{"chat", "room"}, "/reply #3 @CAS\n", "cas"},
	} {
		if _, stderr, code := talk(t, c, "ann", tt.stdin, tt.args...); code != cli.ExitOK {
			t.Fatal(stderr)
		}
		got, _, _ := talk(t, c, "ann", "", "tail", tt.args[1], "-n", "1", "--json")
		if !strings.Contains(got, `\"mentions\":[\"`+tt.want+`\"]`) {
			t.Errorf("%q with input %q wrote %s, want a mention of %s alone", tt.args, tt.stdin, got, tt.want)
		}
	}
	for _, tt := range []struct{ user, stdin, want, not string }{
		{"ann", "@all tea\n", `\"everyone\":\"all\"`, `"only"`},
		{"ann", "_＠channel_ tea\n", `\"everyone\":\"all\"`, `"only"`},
		{"ann", "> @all tea\n", `"text":"> @all tea"`, "everyone"},
		{"bob", "/thread-reply #3 @here green\n", `"only":"thread"`, "everyone"},
	} {
		if _, stderr, code := talk(t, c, tt.user, tt.stdin, "chat", "room"); code != cli.ExitOK {
			t.Fatal(stderr)
		}
		if got, _, _ := talk(t, c, "ann", "", "tail", "room", "-n", "1", "--json"); !strings.Contains(got, tt.want) || strings.Contains(got, tt.not) {
			t.Errorf("%q wrote %s, want %s and no %s", tt.stdin, got, tt.want, tt.not)
		}
	}
	mentionWarnings(t, c)
	got, stderr, _ := talk(t, c, "ann", "/replies\n/thread #3\n/replies\n/unfollow #3\n/notify mentions\n", "chat", "room")
	for _, want := range []string{"bob (in the thread of #3): @here green", "no messages found", "notifications for this conversation: mentions"} {
		if !strings.Contains(got+stderr, want) {
			t.Errorf("the commands about threads say %s%s, want %q in it", got, stderr, want)
		}
	}
}

func mentionWarnings(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	for _, tt := range []struct{ user, conv, stdin, want string }{
		{"ann", "room", "_@bob_ @zed @Зоя\n", "not notified: @zed, @Зоя ("},
		{"ann", "crowd", "@bob @a99 @zed\n", "not notified: @zed ("},
		{"a1", "crowd", "@everyone\n", "@all notifies nobody"},
		{"ann", "room", "/edit @cas\n", "mentions that an edit adds may not notify"},
	} {
		if _, stderr, _ := talk(t, c, tt.user, tt.stdin, "chat", tt.conv); !strings.Contains(stderr, tt.want) {
			t.Errorf("%q prints %q, want %q", tt.stdin, stderr, tt.want)
		}
	}
}

// createCrowd creates a large channel whose info does not list the last members.
func createCrowd(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	run := func(want string, args ...string) {
		t.Helper()
		if _, stderr, code := talk(t, c, "ann", "", args...); !strings.Contains(stderr, want) || want == "" && code != cli.ExitOK {
			t.Fatalf("%.80q exits with %d and prints %q, want %q", args, code, stderr, want)
		}
	}
	run("", "conversation", "create", "crowd", "--channel", "--members-max", "1")
	run("can raise its setting members_max up to 100000", "send", "crowd", "hello", "--member", "bob")
	run("--members-max must be", "conversation", "update", "crowd", "--members-max", "0")
	run("", "conversation", "update", "crowd", "--members-max", "100000")
	ann := &adminclient.Client{Base: c.Nodes[0].URL(), Token: client.StaticToken(c.Token(t, "ann"))}
	for batch := range 6 {
		changes := make([]map[string]string, 100)
		for i := range changes {
			changes[i] = map[string]string{"user": fmt.Sprint("a", batch*100+i), "role": "writer"}
		}
		if err := ann.Do(t.Context(), http.MethodPost, "/v1/conversations/crowd/members", map[string]any{"changes": changes}, new(any)); err != nil {
			t.Fatal(err)
		}
	}
}

//go:build e2e

package nodetest

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// people continues TestLinksOfOperators, whose ann has the conversation tea: two more come by one link, in a terminal and by
// the SDK, over other nodes, and are found by their names.
func people(t *testing.T, c *clustertest.Cluster, ann terminal) {
	t.Helper()
	link := ann.run("", "conversation", "invite", "tea", "--uses", "2")
	_, join, _ := strings.Cut(link, "#join=")
	cas := terminal{t, t.TempDir(), c.Nodes[2]}
	if got := cas.run(password, "account", "register", "cas", "--name", "Cas Öberg", "--invitation", link); !strings.HasSuffix(got, "and joined tea") {
		t.Errorf("register by a link says %q", got)
	}

	dan := &client.Account{Addresses: []string{c.Nodes[0].URL()}, User: "dan", Password: password}
	offer := func(want string) {
		t.Helper()
		if o, err := dan.Offer(t.Context(), "tea", strings.TrimPrefix(join, "tea/")); err != nil || o.State != want || o.By.User != "ann" {
			t.Errorf("Offer = %+v, %v, want one of ann that is %s", o, err, want)
		}
	}
	offer("open")
	if joined, err := dan.Register(t.Context(), client.Registration{Join: join}); err != nil || joined != "tea" {
		t.Fatalf("Register = %q, %v", joined, err)
	}
	offer("ended")
	eve := &client.Account{Addresses: dan.Addresses, User: "eve", Password: password}
	if _, err := eve.Register(t.Context(), client.Registration{Join: join}); chat.CodeOf(err) != chat.NotFound {
		t.Errorf("a third use of a link for two: %v, want not_found", err)
	}

	said := ann.run("/members oberg\n/whois cas\n", "chat", "tea")
	for _, want := range []string{"1 of 4 members\nCas Öberg (cas), writer", "Cas Öberg (cas)\ngroups in common: tea"} {
		if !strings.Contains(said, want) {
			t.Errorf("the terminal says\n%s\nwant %q", said, want)
		}
	}
}

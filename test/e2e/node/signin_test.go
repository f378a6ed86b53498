//go:build e2e

package nodetest

import (
	"context"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestClientStaysSignedIn: by name and password, and by what it has kept, over any node.
func TestClientStaysSignedIn(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 4})
	operator := terminal{t, t.TempDir(), c.Nodes[0]}
	word := operator.run("", "user", "add", "ann", "--auth-secret-file", c.SecretFile())
	ctx, cancel := context.WithTimeout(t.Context(), clustertest.Patience)
	defer cancel()

	var kept client.Grant
	keep := func(g client.Grant) error { kept = g; return nil }
	dead := "127.0.0.1:1" // passed over
	me := &client.Account{Addresses: append([]string{dead}, c.Addrs()...), User: "ann", Password: word, Name: "a program", Keep: keep}
	send := func(me *client.Account) {
		t.Helper()
		one, err := client.Dial(ctx, c.Addrs(), me.Token, client.DefaultConfig())
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = one.Close() }()
		if _, err := one.Send(ctx, client.Message{To: "bob", Text: "hello"}); err != nil {
			t.Error(err)
		}
	}
	send(me)
	first := kept

	later := &client.Account{Addresses: []string{c.Nodes[1].URL()}, Grant: client.Grant{Refresh: kept.Refresh}, Keep: keep}
	send(later)
	if kept.Refresh == first.Refresh || kept.Device != first.Device {
		t.Errorf("it kept %+v, want the next of %+v", kept, first)
	}
	if token, err := later.Token(ctx); err != nil || token != kept.Token {
		t.Errorf("Token = %v, want the one that still holds", err)
	}

	person := &person{t, kept.Token}
	person.do("POST", c.Nodes[2], "/v1/logout", "", 200)
	ended := &client.Account{Addresses: c.Addrs(), Grant: client.Grant{Refresh: kept.Refresh, Token: kept.Token, EndsMS: time.Now().UnixMilli()}}
	if _, err := ended.Token(ctx); chat.CodeOf(err) != chat.Unauthenticated {
		t.Errorf("after signing out: %v, want unauthenticated", err)
	}
	ended.User, ended.Password = "ann", word
	send(ended)
	ended.Grant, ended.Password = client.Grant{}, "wrong password"
	if _, err := client.Dial(ctx, c.Addrs(), ended.Token, client.DefaultConfig()); chat.CodeOf(err) != chat.Unauthenticated {
		t.Errorf("with a wrong password: %v, want unauthenticated", err)
	}
}

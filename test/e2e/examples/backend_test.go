//go:build e2e

package examples

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestGuides does what the guides to the server-side client, custom data and streamed messages describe.
func TestGuides(t *testing.T) {
	c, ctx := clustertest.Start(t, clustertest.Config{Groups: 2}), t.Context()
	app, err := backend.New(backend.Config{Addresses: []string{clustertest.Addr(t), c.Nodes[0].Client}, Secret: []byte(clustertest.Secret)})
	check(t, err)
	cli := func(stdin string, args ...string) (string, error) {
		cmd := exec.CommandContext(ctx, clustertest.Binary(t), append(args, "--addr", c.Nodes[0].Client)...)
		cmd.Env, cmd.Stdin = append(os.Environ(), "CHATNODE_TOKEN="+c.Token(t, "ann")), strings.NewReader(stdin)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	prints := func(t *testing.T, want, stdin string, args ...string) {
		t.Helper()
		if out, err := cli(stdin, args...); !strings.Contains(out, want) {
			t.Errorf("chatnode %.80q printed %q (%v), want %q", args, out, err, want)
		}
	}

	t.Run("profile data outlives the profile, and the client fails over", func(t *testing.T) {
		check(t, app.SetProfileData(ctx, "ann", `{"team":"<support>"}`))
		check(t, app.SetProfile(ctx, client.Profile{User: "ann", Name: "Ann"}))
		check(t, app.SetProfile(ctx, client.Profile{User: "ann", About: "Likes tea"}))
		if p, err := app.Profile(ctx, "ann"); err != nil || p.About != "Likes tea" {
			t.Errorf("the profile is %+v, %v", p, err)
		}
		check(t, app.UpdateProfile(ctx, "ann", backend.ProfileUpdate{About: new("")}))
		p, err := app.Profile(ctx, "ann")
		var data struct{ Team string }
		if err != nil || p.Data.Decode(&data) != nil || p.Name != "Ann" || data.Team != "<support>" {
			t.Errorf("the profile is %+v, %v", p, err)
		}
		oversized := chat.Data(`{"a":"` + strings.Repeat("x", chat.DataBytesMax) + `"}`)
		if err := app.SetProfile(ctx, client.Profile{User: "ann", Data: oversized}); chat.CodeOf(err) != chat.TooLarge || !strings.Contains(err.Error(), "4096") {
			t.Errorf("oversized data: %v", err)
		}
		prints(t, `"name":"Ann","data":{"team":"sales"}`, "", "account", "profile", "--data", `{"team": "sales"}`)
	})
	t.Run("a restricted token", func(t *testing.T) {
		token, err := app.Token("bob", backend.TokenOptions{Can: []auth.Scopes{auth.Read}})
		check(t, err)
		bob, err := client.Dial(ctx, c.Addrs(), client.StaticToken(token), client.DefaultConfig())
		check(t, err)
		defer func() { _ = bob.Close() }()
		if all, err := bob.Profiles(ctx, "ann", "bob"); err != nil || all[0].Data != `{"team":"sales"}` || all[1].Data != "" {
			t.Errorf("the profiles are %+v, %v", all, err)
		}
		if err := bob.SetProfileData(ctx, `{"verified":true}`); chat.CodeOf(err) != chat.Forbidden {
			t.Errorf("setting profile data without the permission: %v", err)
		}
	})
	t.Run("users", func(t *testing.T) {
		_, err := app.CreateUser(ctx, "cas", "correct horse battery")
		check(t, err)
		check(t, app.DisableUser(ctx, "cas"))
		if u, err := app.User(ctx, "cas"); err != nil || !u.Disabled || u.Admin {
			t.Errorf("the disabled user is %+v, %v", u, err)
		}
		check(t, app.EraseUser(ctx, "cas"))
		if u, err := app.User(ctx, "cas"); err != nil || !u.Deleted || u.Erasure == "" {
			t.Errorf("the erased user is %+v, %v", u, err)
		}
	})
	t.Run("the CLI", func(t *testing.T) {
		prints(t, "2\n", "", "send", "orders", "Shipped", "--create", "--data", `{"order": 17}`)
		prints(t, "3\n", "one\ntwo\n", "send", "orders", "--stream")
		prints(t, "must be a JSON object", "", "send", "orders", "Shipped", "--data", "17")
		prints(t, `"title":"{\"data\":{\"order\":17}}"`, "", "tail", "orders", "--json")
		prints(t, `"text":"one\ntwo\n"`, "", "tail", "orders", "--json")
	})
}

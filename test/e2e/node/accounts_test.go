//go:build e2e

package nodetest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const password = "correct horse"

// terminal is where somebody types commands: it keeps what these keep.
type terminal struct {
	t    *testing.T
	home string
	node *clustertest.Node
}

// run runs a command that has to succeed, and gives what it prints.
func (w terminal) run(stdin string, args ...string) string {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), clustertest.Patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, clustertest.Binary(w.t), args...)
	var out, errs bytes.Buffer
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(stdin), &out, &errs
	cmd.Dir = w.home
	cmd.Env = []string{"HOME=" + w.home, "PATH=" + os.Getenv("PATH"), "CHATNODE_ADDR=" + w.node.URL()}
	if err := cmd.Run(); err != nil {
		w.t.Fatalf("chatnode %s: %v\n%s", strings.Join(args, " "), err, errs.String())
	}
	return strings.TrimSpace(out.String())
}

// TestPeopleByCommands: two people on two devices each, from an empty cluster to a
// conversation, with nothing but commands.
func TestPeopleByCommands(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 4})
	at := func(n int) terminal { return terminal{t, t.TempDir(), c.Nodes[n]} }
	operator, annPhone, annLaptop, bobPhone, bobLaptop := at(0), at(0), at(1), at(2), at(1)

	first := operator.run("", "user", "add", "ann", "--auth-secret-file", c.SecretFile())
	annPhone.run(first+"\n", "login", "ann")
	annLaptop.run(first+"\n", "login", "ANN")
	invitation := annLaptop.run("", "user", "invite") // the first whom the operator added is an administrator
	bobPhone.run(password, "account", "register", "bob", "--invitation", invitation)
	bobLaptop.run(password, "login", "bob")
	if got := bobLaptop.run("", "account", "whoami"); got != "bob" {
		t.Errorf("whoami = %q, want bob", got)
	}

	annPhone.run("", "send", "tea", "Is there tea?", "--create", "--member", "bob")
	bobLaptop.run("", "send", "tea", "There must be some.")
	for _, one := range []terminal{annPhone, annLaptop, bobPhone, bobLaptop} {
		if got := one.run("", "tail", "tea"); !strings.Contains(got, "Is there tea?") || !strings.Contains(got, "There must be some.") {
			t.Errorf("the conversation is\n%s", got)
		}
	}
	annLaptop.run(first+"\n"+password+"\n", "account", "password")
	annLaptop.run(password, "login", "ann")
	if got := annLaptop.run("", "account", "sessions"); strings.Count(got, "\n") != 1 {
		t.Errorf("after a new password ann is signed in here:\n%s", got)
	}
	bobPhone.run("", "account", "logout")
	if got := bobLaptop.run("", "account", "whoami"); got != "bob" {
		t.Errorf("after the other device has signed out: whoami = %q", got)
	}
	annLaptop.run("", "user", "disable", "bob")
	if got := annLaptop.run("", "user", "list"); !strings.Contains(got, "disabled") || !strings.Contains(got, "admin") {
		t.Errorf("users:\n%s", got)
	}
}

// person speaks plain HTTP, with the tokens of an account.
type person struct {
	t     *testing.T
	token string
}

func (p *person) do(method string, n *clustertest.Node, path, body string, want int) map[string]any {
	p.t.Helper()
	r, err := http.NewRequestWithContext(p.t.Context(), method, n.URL()+path, strings.NewReader(body))
	if err != nil {
		p.t.Fatal(err)
	}
	r.Header.Set("Idempotency-Key", uuid.NewV4().String())
	if p.token != "" {
		r.Header.Set("Authorization", "Bearer "+p.token)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		p.t.Fatal(err)
	}
	defer resp.Body.Close()
	answer := make(map[string]any)
	err = json.NewDecoder(resp.Body).Decode(&answer)
	if want == http.StatusCreated && answer["dup"] == true { // the node has repeated it after a change of leaders
		want = http.StatusOK
	}
	if err != nil || resp.StatusCode != want {
		p.t.Fatalf("%s %s: %d, %v, want %d: %v", method, path, resp.StatusCode, err, want, answer)
	}
	return answer
}

// signIn gives a device of an account.
func (p *person) signIn(n *clustertest.Node, path, user string, want int) *person {
	p.t.Helper()
	token, _ := p.do("POST", n, path, `{"user":"`+user+`","password":"`+password+`"}`, want)["token"].(string)
	return &person{p.t, token}
}

// TestPeopleByHTTP: the same with nothing but HTTP; and a session that ends on one node takes
// the connections on others with it.
func TestPeopleByHTTP(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 4, Args: []string{"--auth-registration", "open"}})
	n1, n2, n3 := c.Nodes[0], c.Nodes[1], c.Nodes[2]
	nobody := &person{t: t}
	annPhone, bobPhone := nobody.signIn(n1, "/v1/register", "ann", 201), nobody.signIn(n2, "/v1/register", "bob", 201)
	annLaptop, bobLaptop := nobody.signIn(n3, "/v1/login", "ann", 200), nobody.signIn(n1, "/v1/login", "bob", 200)
	nobody.do("POST", n3, "/v1/register", `{"user":"ann","password":"another horse"}`, 409)
	if me := annPhone.do("GET", n2, "/v1/me", "", 200); me["admin"] != false {
		t.Errorf("who came first on the net is %v, want no administrator", me)
	}

	annPhone.do("POST", n1, "/v1/conversations/d~ann~bob/messages", `{"to":"bob","text":"Is there tea?"}`, 201)
	bobLaptop.do("POST", n2, "/v1/conversations/d~ann~bob/messages", `{"text":"There must be some."}`, 201)
	for _, one := range []*person{annPhone, annLaptop, bobPhone, bobLaptop} {
		page := one.do("GET", n3, "/v1/conversations/d~ann~bob/entries", "", 200)
		if list, _ := page["entries"].([]any); len(list) != 3 {
			t.Errorf("the conversation is %v, want the creation and two messages", page)
		}
	}

	ended, err := client.Dial(t.Context(), []string{n1.URL()}, client.StaticToken(bobPhone.token), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer ended.Close()
	other, err := client.Dial(t.Context(), []string{n1.URL()}, client.StaticToken(bobLaptop.token), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	device, _ := bobPhone.do("GET", n3, "/v1/me", "", 200)["device"].(string)
	bobLaptop.do("DELETE", n3, "/v1/sessions/"+device, "", 200)
	clustertest.Until(t, "the end of its connection", func() error {
		if _, err := ended.Info(t.Context(), "d~ann~bob"); chat.CodeOf(err) != chat.Unauthenticated {
			return fmt.Errorf("a request on it: %w", errors.Join(errors.New("want unauthenticated"), err))
		}
		return nil
	})
	if _, err := other.Info(t.Context(), "d~ann~bob"); err != nil {
		t.Errorf("the other session: %v", err)
	}
	bobPhone.do("GET", n1, "/v1/me", "", 401)
}

//go:build e2e

package vm

import (
	"fmt"
	"strings"
)

// user is ann, whom every page creates. She uses the HTTP API with curl, as the web client would from that machine.
type user struct {
	on       *machine
	base     string
	password string
}

// newUser takes the password from an output that ends with that of `chatnode user add ann`, and creates a conversation.
func newUser(on *machine, base, output string) *user {
	on.t.Helper()
	output = strings.TrimSpace(output)
	ann := &user{on: on, base: base, password: output[strings.LastIndex(output, "\n")+1:]}
	ann.post("/v1/conversations", `{"conv":"tea","kind":"group"}`)
	return ann
}

// request signs in first, because a test outlasts an access token. It retries while the server is starting or has no leader.
func (u *user) request(path string, flags ...string) string {
	u.on.t.Helper()
	const curl = "curl --silent --show-error --fail-with-body --write-out '\\n' --retry 30 --retry-delay 2 --retry-all-errors "
	credentials := fmt.Sprintf(`{"user":"ann","password":%q}`, u.password)
	return u.on.run(fmt.Sprintf(`token=$(%s --json %s %s/v1/login | sed -n 's/.*"token": *"\([^"]*\)".*/\1/p')`, curl, quote(credentials), u.base) +
		fmt.Sprintf("\n%s --oauth2-bearer \"$token\" %s %s%s", curl, strings.Join(flags, " "), u.base, path))
}

func (u *user) post(path, body string) {
	u.on.t.Helper()
	u.request(path, "--json", quote(body), `--header "Idempotency-Key: $(</proc/sys/kernel/random/uuid)"`)
}

func (u *user) send(text string) {
	u.on.t.Helper()
	u.post("/v1/conversations/tea/messages", fmt.Sprintf(`{"text":%q}`, text))
}

// reads checks that the conversation has each message exactly once.
func (u *user) reads(texts ...string) {
	u.on.t.Helper()
	entries := u.request("/v1/conversations/tea/entries")
	for _, text := range texts {
		if n := strings.Count(entries, `"`+text+`"`); n != 1 {
			u.on.t.Fatalf("the conversation has the message %q %d times, want once", text, n)
		}
	}
}

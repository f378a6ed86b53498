package access

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/node"
)

func allowing(allow, member string) func(*node.Config) {
	return func(cfg *node.Config) { cfg.Private = node.Private{Allow: allow, Member: member} }
}

// statement has the fields of a key with a box for each reader. The service checks no signature.
func statement(readers string) string {
	boxes := `{"box":"Ym94","for":"` + strings.ReplaceAll(readers, " ", `"},{"box":"Ym94","for":"`) + `"}`
	return `"text":"AQ","boxes":[` + boxes + `]`
}

func keying(seen int, fields string) *verb {
	return &verb{"POST", "/v1/conversations/{conv}/keys", "key", fmt.Sprintf(`{"seen":%d,%s}`, seen, fields), ""}
}

func sealedUnder(key int) string { return fmt.Sprintf(`"text":"%d.%s"`, key, strings.Repeat("A", 200)) }

func privateDirect(from, to string) *verb {
	return &verb{"POST", "/v1/conversations", "", `{"conv":"CONV","kind":"direct","to":"` + to + `",` + statement(from+" "+to) + "}", ""}
}

func (c *cluster) has(t *testing.T, user, conv string, v *verb, words string, want bool) {
	t.Helper()
	if a := c.request(t, user, conv, newID(), v); strings.Contains(a.raw, words) != want {
		t.Errorf("%s %s by %s has %q: %v, want %v: %s", v.path, v.fields, user, words, !want, want, a.raw)
	}
}

const groupWithBob = `"kind":"group","members":[{"user":"bob","role":"writer"}],`

func TestPrivateConversations(t *testing.T) {
	t.Parallel()
	c := start(t, allowing("yes", ""))
	const conv, unsealed = "d~~plans", "is end-to-end encrypted"
	c.asOperator(t, "POST", "/v1/admin/users", `{"user":"ann","password":"a long password","admin":false}`, "")
	c.must(t, "ann", conv, creating(groupWithBob+statement("ann bob")))
	c.must(t, "ann", conv, sending(sealedUnder(2)+`,"mentions":["bob"]`))

	c.refused(t, "eve", conv, keying(2, statement("ann bob")), "not_found")
	c.refused(t, "bob", conv, keying(1, statement("ann bob")), "stale_key")
	c.refused(t, "bob", conv, sending(sealedUnder(1)), "stale_key")
	c.refused(t, "bob", conv, sending(`"text":"hello"`), unsealed)
	c.refused(t, "bob", conv, sending(sealedUnder(2)+`,"preview":"https://example.org/plan"`), unsealed)
	c.refused(t, "ann", conv, changing(`{"user":"cas","role":"writer"}`), unsealed)
	c.refused(t, "bob", conv, &verb{"PUT", "/v1/drafts/{conv}", "draft", `{"text":"hello"}`, ""}, "cannot be stored on the server")
	c.refused(t, "bob", "d~bob~bob", sending(`"to":"bob","forward":{"conv":"d~~plans","seq":3}`), "cannot forward")

	keys := &verb{"POST", "/v1/keys", "", `{"of":[{"conv":"d~~plans"},{"conv":"d~nobody"}]}`, ""}
	c.has(t, "bob", "", keys, `"boxes":[{"seq":2,"for":"bob","box":"Ym94"}]},{"conv":"d~nobody","code":"not_found"`, true)
	c.has(t, "eve", "", keys, `{"conv":"d~~plans","code":"not_found"`, true)

	get := func(path, fields string) *verb { return &verb{"GET", path, "", "{" + fields + "}", ""} }
	c.has(t, "bob", "", get("/v1/feed", `"sealed":1`), `"total_unread":1,"rows":[{"conv":"d~~plans"`, true)
	c.has(t, "bob", "", get("/v1/feed", `"sealed":1,"last":1`), `"last":{"seq":3,`, true)
	c.has(t, "bob", "", get("/v1/feed", `"sealed":1,"last":1`), `"text"`, false)
	c.has(t, "bob", "", get("/v1/feed", ""), `"total_unread":0,"rows":[]`, true)
	c.has(t, "bob", "", get("/v1/mentions", ""), `"hits":[]`, true)
	c.has(t, "bob", "", get("/v1/mentions", `"conv":"d~~plans"`), `"sender":"ann","text":""`, true)
	c.has(t, "bob", "", get("/v1/search", `"q":"from:ann"`), `"hits":[]`, true)
	c.has(t, "bob", "", get("/v1/search", `"q":"tea","conv":"d~~plans"`), "forbidden", true)

	c.must(t, "ann", conv, keying(2, statement("ann bob cas")+`,"changes":[{"user":"cas","role":"writer"}]`))
	c.asOperator(t, "POST", "/v1/admin/users/delete", `{"user":"ann"}`, "")
	c.has(t, "bob", conv, new(verbs["info"]), `"role":"owner","members_max":500,"member_count":2`, true)
	c.refused(t, "bob", conv, sending(sealedUnder(5)), "stale_key")
	c.refused(t, "bob", conv, keying(7, statement("ann bob cas")+`,"changes":[{"user":"ann","role":"writer"}]`), "has been deleted")
}

func TestBlockHoldsInBothDirectConversations(t *testing.T) {
	t.Parallel()
	c := start(t, allowing("yes", ""))
	const open, private = "d~ann~bob", "d~~ann~bob"
	c.must(t, "bob", open, new(verbs["block"]))
	c.has(t, "ann", private, privateDirect("ann", "bob"), "forbidden", true)
	c.must(t, "bob", open, new(verbs["unblock"]))
	c.must(t, "ann", private, privateDirect("ann", "bob"))
	for _, in := range []string{open, private} {
		c.must(t, "bob", in, new(verbs["block"]))
		c.refused(t, "ann", private, sending(sealedUnder(2)), "does not accept messages")
		c.refused(t, "ann", open, sending(`"text":"hello"`), "does not accept messages")
		c.must(t, "bob", in, new(verbs["unblock"]))
		c.must(t, "ann", private, sending(sealedUnder(2)))
	}
}

func TestOperatorDecidesAboutPrivacy(t *testing.T) {
	t.Parallel()
	c := start(t)
	c.refused(t, "ann", "d~~plans", creating(groupWithBob+statement("ann bob")), "private.allow")
	c.refused(t, "ann", "d~ann", keying(0, statement("phone")), "private.allow")

	c = start(t, allowing("always", "bob"))
	const only, member = "allows only private", "must be a group that includes the user bob"
	c.refused(t, "ann", "room", creating(`"kind":"group"`), only)
	c.refused(t, "ann", "d~ann~cas", sending(`"to":"cas","text":"hello"`), only)
	c.must(t, "ann", "d~ann~ann", sending(`"to":"ann","text":"milk"`))
	c.must(t, "ann", "news", creating(`"kind":"channel"`))
	c.refused(t, "ann", "d~~plans", creating(`"kind":"group",`+statement("ann")), member)
	c.has(t, "ann", "d~~ann~cas", privateDirect("ann", "cas"), member, true)
	c.must(t, "ann", "d~~plans", creating(groupWithBob+statement("ann bob")))
	c.refused(t, "ann", "d~~plans", changing(`{"user":"bob","role":"none"}`), member)
	c.refused(t, "ann", "d~~plans", keying(2, statement("ann")+`,"changes":[{"user":"bob","role":"none"}]`), member)
}

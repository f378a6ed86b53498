//go:build e2e

package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
	"github.com/chatnode/chatnode/service/email/emailtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// recorder uses the features of a release with its node and its commands.
type recorder struct {
	t   *testing.T
	c   *clustertest.Cluster
	n   *clustertest.Node
	dir string // becomes features.tgz
}

// writeFeatures writes features.tgz and features.json for a release.
//
// The commands name each device after the host. To keep a real host name out of the test data, record in a
// container, or with: unshare --uts sh -c 'hostname example && go test …'.
func writeFeatures(t *testing.T, old release) {
	t.Helper()
	if host, _ := os.Hostname(); host != "example" {
		t.Fatalf("the host name %q would be stored in the test data; record on a host named \"example\"", host)
	}
	provider, smtp := ssotest.Start(t), emailtest.Start(t, emailtest.Options{})
	r := recorder{t: t, dir: t.TempDir()}
	r.c, r.n = featureProcess(t, old.binary, provider)
	flags := []string{"--push-allow", "127.0.0.1"}
	if old.level >= fsm.Level5 {
		flags = append(flags, emailFlags(smtp)...)
	}
	if old.level >= fsm.Level6 {
		flags = append(flags, level6Flags...)
	}
	if old.level >= fsm.Level9 {
		flags = append(flags, level9Flags...)
	}
	r.n.Start(t, flags...)
	r.c.WaitHealthy(t)

	var recorded features
	r.run("ann", "send", string(movedConv), "before the move", "--create")
	r.run("ann", "send", conversation, "Which tea?", "--create", "--member", "bob")
	r.run("ann", "send", conversation, "The menu", "--file", r.file("menu.txt", menuText))
	r.writeUsers()
	recorded.Session = r.signIn(provider)
	r.run(operator, "groups", "isolate", string(movedConv), "--wait")
	r.run(operator, "groups", "add", "1", "--wait")
	backUpRows := []string{"backup", filepath.Join(r.dir, "backup"), "--incremental"}
	if old.level >= fsm.Level8 {
		backUpRows = append(backUpRows, "--layout", "rows")
		r.backUpTables()
	}
	r.run(operator, backUpRows...)

	r.run("ann", "send", string(movedConv), "after the move")
	if old.level >= fsm.Level8 {
		r.backUpTables() // while only one Raft group has changed, so that the two backups share the tables of the others
	}
	r.writeThreadAndDrafts()
	recorded.Recovery = r.writeEncrypted()
	if old.level >= fsm.Level5 {
		r.writeLevel5(smtp, old.level >= fsm.Level8)
	}
	if old.level >= fsm.Level9 {
		r.writeLevel9(smtp)
		r.backUpEncrypted()
	}
	if old.level >= fsm.Level8 { // before level 6, during whose waits the new accounts are onboarded without a default channel
		recorded.StoppedWebhook = r.writeLevel8()
	}
	if old.level >= fsm.Level9 { // lin's link is complete only once her identity has signed in
		r.signInAs(provider, "7a1", ssotest.Claims{})
	}
	if old.level >= fsm.Level6 {
		r.writeLevel6(smtp)
	}
	if old.level >= fsm.Level7 {
		recorded.Level7 = writeLevel7(t, r.c, r.n)
	}
	if old.level >= fsm.Level4 {
		recorded.IncomingWebhook = r.writeLevel4()
	}
	r.run(operator, backUpRows...)
	if old.level >= fsm.Level8 {
		r.backUpTables("--incremental")
	}
	if old.level >= fsm.Level9 {
		r.backUpEncrypted("--incremental")
	}
	recorded.Exports = r.writeExports(old.level)
	recorded.Responses = readFeatures(t, r.c, r.n, old.level)
	if old.level >= fsm.Level9 {
		r.joinCall("ora", ringingPath, `{"to":"ren"}`)
	}
	if old.level >= fsm.Level6 {
		r.leaveWorkPending(old.level)
	}
	r.n.Stop(t)

	if old.level == fsm.Level5 { // the check of 0.5.0 takes the key log of any user for damage, and then omits the hash
		recorded.Directory = contentOf((&localNode{Node: r.n}).check(t))
	} else {
		recorded.Directory = contentOf(check(t, r.n))
	}
	noError(t, os.Rename(r.n.Dir, filepath.Join(r.dir, "data")))
	if t.Failed() {
		return
	}
	pack(t, r.dir, stored(old, "features.tgz"))
	text, err := json.MarshalIndent(recorded, "", " ")
	noError(t, err)
	noError(t, os.WriteFile(stored(old, "features.json"), append(text, '\n'), 0o644))
}

// featureProcess returns a node, not yet started, with the settings that the features need. provider may be nil.
func featureProcess(t *testing.T, binary string, provider *ssotest.Provider) (*clustertest.Cluster, *clustertest.Node) {
	t.Helper()
	dir, scim := t.TempDir(), scimIssuer(t)
	config := fmt.Sprintf("auth:\n  findable: everyone\n  issuers:\n"+
		"    - {issuer: %q, audience: [chat], prefix: %q, scim_token_file: %q, keys: [{file: %q, algorithm: ES256}]}\n",
		scim.Issuer, scim.Prefix, scim.SCIMTokenFile, scim.Keys[0].File)
	if provider != nil {
		secretFile := filepath.Join(dir, "client.secret")
		noError(t, os.WriteFile(secretFile, []byte(ssotest.ClientSecret), 0o600))
		// The long interval keeps the node from replacing the refresh token during the recording.
		config += fmt.Sprintf("    - {issuer: %q, prefix: \"staff:\", name: Staff, client_id: %q, client_secret_file: %q, check_every: 30m}\n",
			provider.URL, ssotest.ClientID, secretFile)
	}
	configFile := filepath.Join(dir, "chatnode.yaml")
	noError(t, os.WriteFile(configFile, []byte(config), 0o600))
	c := clustertest.New(t, clustertest.Config{Groups: 2, Replicas: 1, Args: []string{"--config", configFile, "--private-allow", "yes"}})
	n := c.Add(t)
	n.Binary = binary
	n.Setenv("CHATNODE_AUTH_SIGN_IN_RETENTION", signInRetention.String()) // earlier releases would reject the flag
	return c, n
}

// run runs a command of the release as user, on that user's device, and returns its standard output.
func (r recorder) run(user chat.UserID, args ...string) string {
	r.t.Helper()
	token := r.c.Token(r.t, string(user))
	if user == operator {
		token = r.c.AdminToken(r.t)
	}
	cmd := exec.CommandContext(r.t.Context(), r.n.Binary, append(args, "--addr", r.n.URL(), "--token", token)...)
	cmd.Env = []string{"HOME=" + r.t.TempDir(), "CHATNODE_DEVICE_DIR=" + filepath.Join(r.dir, "devices", string(user))}
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		r.t.Fatalf("chatnode %v: %v\n%s%s", args, err, out, &stderr)
	}
	return string(out)
}

func (r recorder) file(name, content string) string {
	path := filepath.Join(r.t.TempDir(), name)
	noError(r.t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func (r recorder) writeUsers() {
	for _, person := range []string{
		`{"userName":"kim@example.org","externalId":"1001","displayName":"Kim Berg","emails":[{"value":"kim@example.org","primary":true}]}`,
		`{"userName":"lee@example.org","externalId":"1002","displayName":"Lee Park","active":false}`,
	} {
		request{scimClient, "POST", "/scim/v2/Users", person}.must(r.t, r.c, r.n)
	}
}

// signIn signs ssoUser in through the provider, as a browser would.
func (r recorder) signIn(provider *ssotest.Provider) ssoSession {
	issued := make(chan string, 1)
	endpoints, _ := provider.Mux.Handler(httptest.NewRequest(http.MethodPost, "/oauth/token", nil))
	provider.Mux.HandleFunc("POST /oauth/token", func(w http.ResponseWriter, req *http.Request) {
		response := httptest.NewRecorder()
		endpoints.ServeHTTP(response, req)
		var tokens struct {
			Refresh string `json:"refresh_token"`
		}
		if json.Unmarshal(response.Body.Bytes(), &tokens) == nil && tokens.Refresh != "" && len(issued) == 0 {
			issued <- tokens.Refresh
		}
		maps.Copy(w.Header(), response.Header())
		w.WriteHeader(response.Code)
		_, _ = response.Body.WriteTo(w)
	})
	grant := r.signInAs(provider, "sam", ssotest.Claims{"name": "Sam Stone", "email": "sam@example.org", "email_verified": true})
	if len(issued) == 0 {
		r.t.Fatal("the provider issued no refresh token")
	}
	return ssoSession{SignedIn: time.Now().UTC(), Refresh: grant.Refresh, ProviderToken: <-issued}
}

func (r recorder) signInAs(provider *ssotest.Provider, subject string, claims ssotest.Claims) (grant client.Grant) {
	provider.Set(subject, claims)
	provider.Allow(r.n.URL() + "/v1/sign-in/staff/callback")
	browser := ssotest.NewBrowser(r.t, nil)
	end := browser.Follow(browser.LogIn(browser.Follow(r.n.URL()+"/v1/sign-in/staff"), subject).String())
	ticket, ok := strings.CutPrefix(end.Fragment, "ticket=")
	if !ok {
		r.t.Fatalf("the sign-in ended at %s", end)
	}
	noError(r.t, json.Unmarshal([]byte(request{"", "POST", "/v1/ticket", fmt.Sprintf(`{"ticket":%q}`, ticket)}.must(r.t, r.c, r.n)), &grant))
	return grant
}

func (r recorder) writeThreadAndDrafts() {
	const root = 2 // "Which tea?"
	ctx, ann, bob := r.t.Context(), dial(r.t, r.c, "ann", r.n.URL()), dial(r.t, r.c, "bob", r.n.URL())
	_, err := bob.Send(ctx, client.Message{Conv: conversation, Text: "Oolong", Target: root, ThreadOnly: true})
	noError(r.t, err)
	_, err = ann.SaveDraft(ctx, client.Draft{Conv: conversation, Text: "Shall we order", Reply: root})
	noError(r.t, err)
	_, err = bob.SaveDraft(ctx, client.Draft{Conv: conversation, Text: "Or maybe sencha", Thread: root})
	noError(r.t, err)
	noError(r.t, errors.Join(ann.Close(), bob.Close()))
}

// writeEncrypted writes an end-to-end encrypted conversation and returns a recovery code of ann.
func (r recorder) writeEncrypted() string {
	r.run("bob", "send", "--encrypted", "--to", "bob", "A note to myself") // creates bob's device
	r.run("ann", "conversation", "create", "plans", "--encrypted", "--member", "bob", "--title", "Our plans")
	r.run("ann", "send", "--encrypted", "plans", "Meet at noon")
	r.run("bob", "send", "--encrypted", "plans", "Where is the money?")
	r.run("ann", "send", "--encrypted", "plans", "See the note", "--file", r.file("note.txt", secretText))
	return strings.TrimSpace(r.run("ann", "account", "device", "recovery"))
}

// writeExports writes one export of each kind and returns the summaries that the release prints for them.
func (r recorder) writeExports(level fsm.Level) map[string]any {
	noError(r.t, os.Mkdir(filepath.Join(r.dir, "exports"), 0o700))
	type source struct {
		user       chat.UserID
		kind, what string
	}
	sources := map[string]source{
		"conversation": {operator, "conversation", conversation}, "user": {operator, "user", "ann"}, "private": {"ann", "encrypted", "plans"},
	}
	if level >= fsm.Level4 {
		sources["channel"], sources["imported"] = source{operator, "conversation", "news"}, source{operator, "conversation", "lobby"}
		sources["moderator"] = source{operator, "user", "ida"}
	}
	if level >= fsm.Level5 {
		sources["large"], sources["extended"] = source{operator, "conversation", "town"}, source{operator, "conversation", "forum"}
		sources["author"] = source{operator, "user", "yan"}
	}
	if level >= fsm.Level6 {
		sources["permissions"], sources["guest"] = source{operator, "conversation", "studio"}, source{operator, "user", "gil"}
	}
	if level >= fsm.Level7 {
		sources["mentions"] = source{operator, "conversation", "desk"}
		sources["mentioned"] = source{operator, "user", "zoe"}
	}
	if level >= fsm.Level8 {
		sources["polls"] = source{operator, "conversation", "cafe"}
		sources["linked"] = source{operator, "user", "lin"}
	}
	if level >= fsm.Level9 {
		sources["calls"], sources["visitor"] = source{operator, "conversation", "d~ora~quin"}, source{operator, "user", string(visitor)}
	}
	summaries := map[string]any{}
	for name, e := range sources {
		file := filepath.Join(r.dir, "exports", name+".jsonl")
		r.run(e.user, "export", e.kind, e.what, file)
		var summary any
		noError(r.t, json.Unmarshal([]byte(command(r.t, r.n, "export", "verify", file, "--json")), &summary))
		summaries[name] = summary
	}
	return summaries
}

// TestReleasedFeatures checks that a node which uses the features of its release can be upgraded and
// downgraded, and keeps its data when the upgrade is finalized.
func TestReleasedFeatures(t *testing.T) {
	t.Parallel()
	old := previousRelease(t)
	dir, want := unpackFeatures(t, old)
	c, n := featureProcess(t, now, nil)
	noError(t, os.Rename(filepath.Join(dir, "data"), n.Dir))
	for _, binary := range []string{now, old.binary} {
		n.Binary = binary
		n.Start(t)
		checkFeatures(t, c, n, dir, want)
		n.Stop(t)
	}
	n.Binary = now
	n.Start(t)
	raise(t, c)
	checkFeatures(t, c, n, dir, want)
	continueFeatures(t, c, n, dir, want)
	n.Stop(t)
	check(t, n)
	staysOut(t, n, old)
}

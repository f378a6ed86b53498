package described

import (
	"cmp"
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/conform"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
)

// statusesEnv names the file to which hooks.py appends the operation and status of each response. Only the isolated processes have it.
const statusesEnv = "CHATNODE_SCHEMATHESIS_STATUSES"

// lastStages lists the operations that would keep later requests from reaching data, as regular expressions for their IDs.
// The stages run in this order, after all other operations. The admin operations run as the administrator, and the others as both other callers.
var lastStages = []string{
	// These remove seeded data, archive its conversation, or change the rules for signing in.
	`alter|(delete|erase|remove|revoke|cancel|discard).*|admin(Delete|Remove|Disable|Reset|End|SetTwoFactor).*`,
	// These reshape the cluster.
	`admin(AddGroups|BalanceGroups|IsolateSlot|MoveSlots|EnableTLS|RotateCA)`,
	// These can end or replace the caller's session, and a draining node rejects requests.
	`endSession|login|refresh|useTicket|adminDrain`,
}

// leftovers stores what the scripts create only later, or remove again.
const leftovers = `
	op POST admin/join-tokens/create {"hash":"$hash","ttl_seconds":3600}
	op POST admin/workspace {"name":"Acme","logo":"$logo"}
	op POST admin/emoji {"name":"shipit","image":"$logo"}
	op POST admin/user-groups {"handle":"staff","add":["ann"]}
	spam = bob POST $room/messages {"text":"spam"}
	sue POST $room/messages/${spam.seq}/report {"reason":"Scam"}
	cases = op GET admin/reports until Scam
	poll = ann POST $room/messages {"text":"Where?","poll":{"options":["Here","There"]}}`

// moreExamples has requests about the leftovers, and those that only a browser makes in the scripts.
const moreExamples = `
	ann POST $room/messages/${spam.seq}/report {"reason":"Scam"}
	op POST admin/reports/resolve {"id":${cases.reports.0.id},"actions":["delete_message"]}
	ann POST $room/messages/${poll.seq}/close
	ann DELETE files/room/${upload.file}
	ann POST conversations {"conv":"new","kind":"group","members":[{"user":"bob","role":"writer"}]}
	- GET sign-in/staff
	- GET sign-in/staff/callback?state=a&code=b
	- POST sign-in/staff/callback
	- POST sign-in/staff/logout`

// TestSchemathesis sends generated requests for every operation, and fails on a server error or a response that contradicts the document.
// Each caller gets a node of its own, which the scripts have seeded. Set SCHEMATHESIS_SEED to generate other requests.
func TestSchemathesis(t *testing.T) {
	require.Extended(t)
	program := require.Program(t, filepath.Join(must(os.UserCacheDir()), "chatnode/schemathesis/bin/schemathesis"))
	isolated := os.Getenv(statusesEnv) != ""
	statuses := filepath.Join(t.TempDir(), "statuses")
	callers := []struct{ name, variable string }{{"user", "ann"}, {"application", "app"}, {"administrator", "op"}}
	ran := 0
	for _, caller := range callers {
		t.Run(caller.name, func(t *testing.T) {
			if isolated {
				fuzz(t, program, caller.variable)
				return
			}
			isolate(t, statusesEnv+"="+statuses)
			ran++
		})
	}
	if ran == len(callers) && !t.Failed() {
		reportSuccesses(t, string(must(os.ReadFile(statuses))))
	}
}

// isolate runs the current test again in a network namespace that has only loopback, because generated requests contain URLs and host names.
// The process inherits no proxy settings, and uses Go's own resolver, which does not ask a daemon outside the namespace.
func isolate(t *testing.T, env string) {
	t.Helper()
	unshare := func(command ...string) *exec.Cmd {
		namespaces := []string{"--map-root-user", "--net", "--pid", "--kill-child", "--mount-proc"} // no process outlives the PID namespace
		return exec.CommandContext(t.Context(), require.Program(t, "unshare"), append(namespaces, command...)...)
	}
	if out, err := unshare("true").CombinedOutput(); err != nil {
		require.Missing(t, "permission to create namespaces ("+strings.TrimSpace(string(out))+")")
	}
	cmd := unshare("sh", "-c", `"$0" link set lo up && exec "$@"`, require.Program(t, "ip"), must(os.Executable()), "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = []string{env, "GODEBUG=netdns=go", require.ExtendedEnv + "=1"}
	for _, name := range []string{"PATH", "HOME", "XDG_CACHE_HOME", "TMPDIR", "SCHEMATHESIS_SEED"} {
		cmd.Env = append(cmd.Env, name+"="+os.Getenv(name))
	}
	cmd.Stdout = t.Output()
	cmd.Stderr = cmd.Stdout
	if err := cmd.Run(); err != nil {
		t.Error(err)
	}
}

// fuzz seeds a node, and runs Schemathesis with the token in the variable `caller`.
func fuzz(t *testing.T, program, caller string) {
	t.Helper()
	for _, link := range must(net.Interfaces()) {
		if link.Flags&net.FlagUp != 0 && link.Flags&net.FlagLoopback == 0 {
			t.Fatalf("the test is not isolated from the network %s: do not set %s", link.Name, statusesEnv)
		}
	}
	w := newWorld(t)
	w.previews = false
	provider := ssotest.Start(t)
	defer w.stop(w.initialize(provider))
	w.seed(provider)
	w.completeExamples()

	seed, dir := cmp.Or(os.Getenv("SCHEMATHESIS_SEED"), "1"), must(filepath.Abs("testdata/schemathesis"))
	env := append(os.Environ(), "SEED="+seed, "TOKEN="+w.get(caller+".token"), "STATUSES="+os.Getenv(statusesEnv),
		"EXAMPLES="+w.file(string(must(json.Marshal(w.examples)))), "SCHEMATHESIS_HOOKS="+filepath.Join(dir, "hooks.py"), "PYTHONDONTWRITEBYTECODE=1")
	for _, name := range []string{"spare1", "spare2", "spare3", "spare4"} { // see schemathesis.toml
		w.vars["name"] = name
		w.run(`
			op POST admin/users {"user":"$name","password":"$password","admin":false}
			spare = - POST login {"user":"$name","password":"$password"}`)
		env = append(env, strings.ToUpper(name)+"="+w.get("spare.token"))
	}
	for _, ids := range stages(caller == "op") {
		w.run(caller + " GET me") // the earlier stages must not have revoked the token
		cmd := exec.CommandContext(t.Context(), program, "--config-file", filepath.Join(dir, "schemathesis.toml"),
			"run", w.url+"/v1/openapi.json", "--url", w.url, "--seed", seed, "--include-operation-id-regex", "^("+strings.Join(ids, "|")+")$")
		cmd.Dir, cmd.Env = t.TempDir(), env
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("Schemathesis with the seed %s: %v\n%s", seed, err, out)
		}
	}
}

// completeExamples adds examples for the operations that seeding does not call, or whose data it uses up.
func (w *world) completeExamples() {
	w.run(leftovers)
	w.run(`upload = ann POST files/room`, "Tus-Resumable", "1.0.0", "Upload-Length", "600")
	w.rehearse(`ann PATCH files/room/${upload.file} tea`, "Upload-Offset", "0", "Content-Type", "application/offset+octet-stream")
	for _, script := range []string{preview, removals, groups, cluster, moreExamples} {
		w.rehearse(script)
	}
}

// operations returns the sorted IDs of the document's operations.
func operations() (ids []string) {
	conform.Walk("", conform.Document("api/openapi.json")["paths"], func(_ string, object map[string]any) {
		if id, ok := object["operationId"].(string); ok {
			ids = append(ids, id)
		}
	})
	slices.Sort(ids)
	return ids
}

// stages divides either the admin operations or the others according to lastStages.
func stages(admin bool) [][]string {
	all := make([][]string, 1+len(lastStages))
	for _, id := range operations() {
		if strings.HasPrefix(id, "admin") == admin {
			stage := 1 + slices.IndexFunc(lastStages, func(pattern string) bool { return regexp.MustCompile("^(" + pattern + ")$").MatchString(id) })
			all[stage] = append(all[stage], id)
		}
	}
	return slices.DeleteFunc(all, func(ids []string) bool { return len(ids) == 0 })
}

// reportSuccesses fails if Schemathesis has skipped an operation, or has reached too little data to be a meaningful test.
func reportSuccesses(t *testing.T, statuses string) {
	t.Helper()
	all := operations()
	var rejected []string
	for _, id := range all {
		switch {
		case !strings.Contains("\n"+statuses, "\n"+id+" "):
			t.Errorf("%s was not called", id)
		case !strings.Contains("\n"+statuses, "\n"+id+" 2"):
			rejected = append(rejected, id)
		}
	}
	t.Logf("%d requests; %d of %d operations returned 2xx, but not %v", strings.Count(statuses, "\n"), len(all)-len(rejected), len(all), rejected)
	if len(rejected) > len(all)/5 {
		t.Error("more than a fifth of the operations never succeeded: check hooks.py and lastStages")
	}
}

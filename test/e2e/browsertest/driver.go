//go:build e2e

package browsertest

import (
	_ "embed"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
)

//go:embed driver.js
var driverJS string

// settledJS is part of [Driver]. [NewTab] also runs it at the start of every document, so that it sees the first requests of a page.
//
//go:embed settled.js
var settledJS string

// Input is one event that driver.js requests from the browser.
type Input struct {
	Type       string // "key", "text", or the DevTools protocol's name of a mouse or touch event
	X, Y       float64
	Button     string
	ClickCount int64
	Text       string

	Key                       string // these four are as in a KeyboardEvent
	AltKey, CtrlKey, ShiftKey bool
}

// root is the repository's root, seen from a package in test/e2e.
const root = "../../.."

var installPackages = sync.OnceValue(func() error {
	if out, err := exec.Command("make", "-C", root, "web/node_modules").CombinedOutput(); err != nil {
		return fmt.Errorf("cannot install the packages of web/package.json: %w\n%s", err, out)
	}
	return nil
})

// NPMFile returns the path of a file in one of the packages of web/package.json, which it installs if necessary.
func NPMFile(t *testing.T, name string) string {
	t.Helper()
	if Installed("npm") == "" || Installed("make") == "" {
		require.Missing(t, "npm or make")
	}
	if err := installPackages(); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(root, "web/node_modules", name)
}

// printChecks prints the script that Playwright injects into pages. Playwright itself controls only its own builds of Firefox and
// WebKit, but this script runs in any browser. It is not exported, so the version is pinned, and TestDriver covers what driver.js uses.
const printChecks = `
	const bundle = require("node:fs").readFileSync(process.argv[1], "utf8");
	const [, literal] = bundle.match(/injectedScriptSource\.ts"\(\) \{[^=]+= ('.*');\n/);
	process.stdout.write(eval(literal));`

var driver struct {
	sync.Mutex
	script string
}

// Driver returns a script that defines the global object of driver.js. A tab from [NewTab] serves its requests for input. In another
// browser, the caller defines requestInput, which receives a JSON array of [Input], and answers with driver.inputSent.
func Driver(t *testing.T) string {
	t.Helper()
	driver.Lock()
	defer driver.Unlock()
	if driver.script != "" {
		return driver.script
	}
	var stderr strings.Builder
	cmd := exec.Command("node", "-e", printChecks, NPMFile(t, "playwright-core/lib/coreBundle.js"))
	cmd.Stderr = &stderr
	checks, err := cmd.Output()
	if err != nil {
		t.Fatalf("cannot read Playwright's checks; adapt printChecks to its version: %v\n%s", err, &stderr)
	}
	driver.script = fmt.Sprintf(`if (!globalThis.driver) {
		const playwright = ((module) => {%s
			return new (module.exports.InjectedScript())(window, { stableRafCount: 1, customEngines: [] });
		})({});
		%s
		%s}`, checks, settledJS, driverJS)
	return driver.script
}

package private_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// controls each take one safeguard out of the source, and name the test that has to notice. In gets, OFF is true while the control
// runs, and HAS is what stood there. The product has no switch for any of them.
var controls = []struct{ name, test, file, has, gets string }{
	{"a name of a file leaves in clear", "TestUse/the_service_gets", "client/privatesend.go",
		"a.Sealed.File.ID.String(), Name: storedName", "a.File, Name: map[bool]string{true: a.Name, false: storedName}[OFF]"},
	{"drafts leave in clear", "TestUse/the_service_gets", "client/draft.go", "if chat.IsPrivate(d.Conv)", "HAS && !OFF"},
	{"no key after a member has left", "TestModel", "sealed/convkeys.go", "c.leftBetween(k.seq, c.seen+1)", "HAS && !OFF"},
	{"no key after a device has gone", "TestModel", "sealed/convkeys.go", "newest.removal > number", "HAS && !OFF"},
	{"nobody mends", "TestModel", "sealed/convkeys.go", "case len(unreached(c.linkable(), []*convKey{k})) > 0", "HAS && !OFF"},
	{"any secret is taken", "TestModel", "sealed/convkeys.go", `k.derive(s, "check") != k.check`, "HAS && !OFF"},
	{"a newcomer cuts off what is spoilt", "TestModel", "sealed/convkeys.go", "return brings &&", "HAS !OFF &&"},
	{"a newcomer gets the history", "TestModel", "sealed/convkeys.go", "if !brings ||", "HAS OFF ||"},
	{"a removed device counts", "TestRules", "sealed/userlog.go", "h.went != 0 && h.went <= number", "HAS && !OFF"},
	{"a useless public key counts", "TestRules", "sealed/userlog.go", "!usableBoxKey(*u.public)", "HAS && !OFF"},
	{"a card counts in any log", "TestRules", "sealed/userlog.go", "if !placed", "HAS && !OFF"},
	{"the new device's number is not binding", "TestPairing", "sealed/pair.go", "commitment(card, revealed) != h.commit", "HAS && !OFF"},
	{"a removed member writes", "TestLiars/a_removed_member", "sealed/text.go", "c.leftBetween(k.seq, e.Seq)", "HAS && !OFF"},
	{"a removed device's key stays", "TestLiars/a_removed_device", "sealed/convkeys.go", "newest.removal > number", "HAS && !OFF"},
	{"the type is not signed", "TestLiars/the_service_changes", "sealed/text.go", "byte(t.Type)", "map[bool]byte{false: HAS}[OFF]"},
	{"repeats count", "TestLiars/the_service_calls", "sealed/text.go", "ok && at < seq", "HAS && !OFF"},
	{"roots are not compared", "TestLiars/the_service_leaves", "client/privateroots.go", "same := hash == t.Root", "HAS || OFF"},
	{"history may be rewritten", "TestLiars/the_service_shows", "client/privateroots.go", "same := was.Size == 0", "HAS || OFF"},
	{"who starts anew gets the next key", "TestLiars/the_service_starts", "sealed/convkeys.go", "logs(user).at(number).key",
		"logs(user).at(map[bool]uint32{true: logs(user).Number(), false: number}[OFF]).key"},
	{"a writer lets a ghost in", "TestLiars/the_service_adds", "sealed/convrules.go", "!mayMove(by, it.role)", "HAS && !OFF"},
	{"a device forgets what it has seen", "TestLiars/the_service_forgets", "client/privatelogs.go", "was != state(was.Number)", "HAS && !OFF"},
	{"acknowledgements are believed", "TestLiars/the_service_acknowledges", "client/privateown.go", "if !done()", "HAS && !OFF"},
	{"a short log is a wrong one", "TestLiars/the_service_holds", "sealed/convrules.go", "it.Number > logs(it.User).Number()", "HAS && !OFF"},
	{"anybody edits", "TestLiars/a_member_edits", "client/privateread.go", "writer != e.Sender", "HAS && !OFF"},
	{"any gap has expired", "TestLiars/the_service_says", "client/privategaps.go", "case !expired", "HAS && !OFF"},
	{"the node takes any state", "TestLiars/a_member_names", "service/writes/pins.go", "if !l.has(pin)", "HAS && !OFF"},
}

// TestControls always checks that each control still fits the source. With CHATNODE_SLOW=1 it builds and runs them.
func TestControls(t *testing.T) {
	root, sources := must(filepath.Abs("../..")), make(map[string]string)
	for i, c := range controls {
		file := filepath.Join(root, c.file)
		if sources[file] == "" {
			sources[file] = string(must(os.ReadFile(file)))
			sources[filepath.Join(filepath.Dir(file), "control.go")] = fmt.Sprintf(
				"package %s\nimport \"os\"\nvar control = os.Getenv(\"CONTROL\")\n", filepath.Base(filepath.Dir(c.file)))
		}
		if n := strings.Count(sources[file], c.has); n != 1 {
			t.Fatalf("%s has %q %d times", c.file, c.has, n)
		}
		gets := strings.NewReplacer("HAS", c.has, "OFF", fmt.Sprintf(`(control == "%d")`, i)).Replace(c.gets)
		sources[file] = strings.Replace(sources[file], c.has, gets, 1)
	}
	if os.Getenv("CHATNODE_SLOW") == "" {
		return
	}
	dir := buildWith(t, root, sources)
	for i, c := range controls {
		t.Run(c.name, func(t *testing.T) {
			top, _, here := strings.Cut(c.test, "/")
			cmd := exec.CommandContext(t.Context(), filepath.Join(dir, "private.test"), "-test.run", c.test, "-test.timeout", "1m")
			if !here {
				cmd = exec.CommandContext(t.Context(), filepath.Join(dir, "sealed.test"), "-test.run", c.test, "-test.failfast", "-seeds", "60")
			}
			cmd.Env = append(os.Environ(), fmt.Sprint("CONTROL=", i))
			out, _ := cmd.CombinedOutput()
			if _, failure, failed := strings.Cut(string(out), "--- FAIL: "+top); failed {
				t.Logf("%.300s", failure)
			} else {
				t.Errorf("%s did not notice:\n%s", c.test, out)
			}
		})
	}
}

// buildWith builds the tests with other sources for some files, and gives their directory.
func buildWith(t *testing.T, root string, sources map[string]string) string {
	t.Helper()
	dir, replace := t.TempDir(), make(map[string]string)
	for file, source := range sources {
		replace[file] = filepath.Join(dir, fmt.Sprint(len(replace), ".go"))
		os.WriteFile(replace[file], []byte(source), 0o600)
	}
	overlay := filepath.Join(dir, "overlay.json")
	os.WriteFile(overlay, must(json.Marshal(map[string]any{"Replace": replace})), 0o600)
	cmd := exec.CommandContext(t.Context(), "go", "test", "-c", "-o", dir+"/", "-overlay", overlay, "-vet=off", "./sealed", "./test/private")
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return dir
}

//go:build e2e

package vm

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/chatnode/chatnode/internal/testkit/manual"
)

// stepLimit is how long one script may take. It is generous, because emulation on a busy host is about a hundred times slower than the host.
const stepLimit = 30 * time.Minute

// workDir is where scripts run. It has the files that the reader of a page would have copied to the machine.
const workDir = "/mnt"

// machine is a Linux system on which the test is root.
type machine struct {
	t      *testing.T
	name   string
	client *ssh.Client
}

// steps returns the code blocks under a heading of a page in docs/operations.
func steps(t *testing.T, page, heading string, want int) []string {
	t.Helper()
	return manual.Blocks(t, root+"/docs/operations/"+page, heading, want)
}

// repeatedCommand matches a command that a page tells its reader to repeat.
var repeatedCommand = regexp.MustCompile(`(?m)^(.*\S) +# repeat until .*$`)

// try runs a shell script until its first failing command, and returns its standard output. With -v, the test shows all output as it arrives.
func (m *machine) try(script string) (string, error) {
	m.t.Helper()
	script = repeatedCommand.ReplaceAllString(script, until("$1"))
	m.t.Logf("%s %s# %s", time.Now().Format(time.TimeOnly), m.name, strings.TrimSpace(script))
	session, err := m.client.NewSession()
	if err != nil {
		return "", err
	}
	defer session.Close()
	var output strings.Builder
	session.Stdout, session.Stderr = io.MultiWriter(&output, m.t.Output()), m.t.Output()

	limit := time.AfterFunc(stepLimit, func() { m.client.Close() })
	err = session.Run("cd " + workDir + " && DEBIAN_FRONTEND=noninteractive exec bash -euo pipefail -c " + quote(script))
	if !limit.Stop() {
		err = fmt.Errorf("it did not finish within %v", stepLimit)
	}
	return output.String(), err
}

// run is like try, but ends the test if the script fails.
func (m *machine) run(script string) string {
	m.t.Helper()
	output, err := m.try(script)
	if err != nil {
		m.t.Fatalf("the last script on %s failed: %v", m.name, err)
	}
	return output
}

// runFile runs a script from testdata.
func (m *machine) runFile(name string, args ...string) {
	m.t.Helper()
	m.run(fmt.Sprintf("bash testdata/%s %s", name, strings.Join(args, " ")))
}

// expect runs a script, which must print the given text.
func (m *machine) expect(script, want string) {
	m.t.Helper()
	if !strings.Contains(m.run(script), want) {
		m.t.Fatalf("the last script on %s did not print %q", m.name, want)
	}
}

// refuses runs a script, which must fail with an error that has the given text.
func (m *machine) refuses(script, want string) {
	m.t.Helper()
	if output, err := m.try("exec 2>&1\n" + script); err == nil || !strings.Contains(output, want) {
		m.t.Fatalf("the last script on %s ended with the error %v, want a failure that prints %q", m.name, err, want)
	}
}

func (m *machine) write(path, content string) {
	m.t.Helper()
	m.run(fmt.Sprintf("printf %%s %s >%s", quote(content), path))
}

// onFailure runs a script that prints logs, if the test has failed.
func (m *machine) onFailure(script string) {
	m.t.Cleanup(func() {
		if m.t.Failed() {
			_, _ = m.try("set +e\n" + script)
		}
	})
}

func (m *machine) disconnect() { m.client.Close() }

// until returns a script that repeats a command until it succeeds. It prints the first lines of each attempt.
func until(command string) string {
	return "until " + command + " | sed -n 1,3p; do sleep 2; done"
}

func quote(text string) string {
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

//go:build e2e

package main

import (
	"bufio"
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/oathtool"
)

const factorPassword = "correct horse\n"

// workstation runs commands with one home directory.
type workstation struct {
	t       *testing.T
	environ []string
}

func newWorkstation(t *testing.T, c *clustertest.Cluster, environ ...string) workstation {
	t.Helper()
	return workstation{t, append(environ, "HOME="+t.TempDir(), "CHATNODE_ADDR="+c.Nodes[0].URL())}
}

// expect runs a command line without a terminal, checks its exit status and that it prints a pattern, and returns its standard output.
func (w workstation) expect(status int, pattern, stdin, line string) string {
	w.t.Helper()
	var out, errs bytes.Buffer
	got := run(w.t.Context(), &cli.App{Stdin: strings.NewReader(stdin), Stdout: &out, Stderr: &errs, Environ: w.environ}, strings.Fields(line))
	if got != status || !regexp.MustCompile(pattern).MatchString(out.String()+errs.String()) {
		w.t.Fatalf("chatnode %s exited with %d, want %d and %q:\n%s%s", line, got, status, pattern, &out, &errs)
	}
	return out.String()
}

// enroll runs a command line on a terminal, types the password, and sets up an authenticator app at the second attempt.
func (w workstation) enroll(clockOffset time.Duration, line string) (secret string, recoveryCodes []string) {
	w.t.Helper()
	person, process := terminal(w.t)
	var out bytes.Buffer
	status := make(chan int, 1)
	go func() {
		defer process.Close()
		status <- run(w.t.Context(), &cli.App{Stdin: process, Stdout: &out, Stderr: process, Environ: w.environ}, strings.Fields(line))
	}()
	fmt.Fprint(person, factorPassword)
	var screen strings.Builder
	for lines := bufio.NewScanner(person); lines.Scan(); {
		fmt.Fprintln(&screen, lines.Text())
		if key, ok := strings.CutPrefix(lines.Text(), "setup key: "); ok {
			secret = key
			code := oathtool.At(w.t, secret, clockOffset)
			fmt.Fprintf(person, "12345\n %s %s\n", code[:3], code[3:]) // apps show two groups of digits
		}
	}
	got := <-status
	recoveryCodes = regexp.MustCompile(`(?m)^\S+$`).FindAllString(out.String(), -1)
	if got != cli.ExitOK || len(recoveryCodes) != 10 || !strings.Contains(screen.String(), "    █▀▀▀▀▀█ ") {
		w.t.Fatalf("chatnode %s exited with %d, and must show a QR code and ten recovery codes:\n%s%s", line, got, &screen, &out)
	}
	return secret, recoveryCodes
}

// The node's clock starts in the past, and advances to make the sign-in too old for each change.
func TestTwoFactorCommands(t *testing.T) {
	t.Parallel()
	const tooOld = 11 * time.Minute
	c := clustertest.New(t, clustertest.Config{Replicas: 1, Groups: 1, Args: []string{"--auth-registration", "open"}})
	n := c.Add(t)
	n.SetClock(t, -2*tooOld)
	n.Start(t)
	ann := newWorkstation(t, c)
	ann.expect(cli.ExitOK, "signed in as ann", factorPassword, "account register ann")
	ann.expect(cli.ExitOK, "is off", "", "account two-factor")

	n.SetClock(t, -tooOld)
	awaitOldSignIn(ann)
	secret, replaced := ann.enroll(-tooOld, "account two-factor enable")
	operator, lin := newWorkstation(t, c, "CHATNODE_AUTH_SECRET_FILE="+c.SecretFile()), newWorkstation(t, c) // lin has no password
	lin.expect(cli.ExitOK, "signed in", "", "login "+strings.Replace(operator.expect(cli.ExitOK, "", "", "user add lin --link"), "#reset", "#ticket", 1))
	_, linCodes := lin.enroll(-tooOld, "account two-factor enable")

	n.SetClock(t, 0)
	awaitOldSignIn(ann)
	lin.expect(cli.ExitFailure, "--code", "none\n"+factorPassword, "account password")
	lin.expect(cli.ExitOK, "", "none\n"+factorPassword+linCodes[0], "account password")
	ann.expect(cli.ExitFailure, "--code", factorPassword, "account two-factor new-recovery-codes")
	codes := strings.Fields(ann.expect(cli.ExitOK, "only once", factorPassword+oathtool.Code(t, secret), "account two-factor new-recovery-codes"))

	laptop := newWorkstation(t, c)
	laptop.expect(cli.ExitFailure, "--code", factorPassword, "login ann")
	laptop.expect(cli.ExitFailure, "code", factorPassword, "login ann --code "+replaced[0])
	laptop.expect(cli.ExitFailure, "no credentials", "", "account whoami")
	laptop.expect(cli.ExitOK, "signed in", factorPassword, "login ann --code "+oathtool.Next(t, secret))
	laptop.expect(cli.ExitOK, "signed in", factorPassword+strings.ToUpper(codes[0])+"\r\n", "login ann")

	_, row, _ := strings.Cut(laptop.expect(cli.ExitOK, "(?s)totp.*codes left: 9", "", "account two-factor"), "\n")
	laptop.expect(cli.ExitFailure, "no factor with the ID", "", "account two-factor remove typo")
	laptop.expect(cli.ExitOK, "is off", "", "account two-factor remove "+strings.Fields(row)[0])
	laptop.expect(cli.ExitOK, "signed in", factorPassword, "login ann")
}

func awaitOldSignIn(w workstation) {
	w.t.Helper()
	clustertest.Until(w.t, "the node to follow its clock", func() error {
		var out bytes.Buffer
		run(w.t.Context(), &cli.App{Stdout: &out, Stderr: &out, Environ: w.environ}, []string{"account", "two-factor", "--json"})
		if !strings.Contains(out.String(), `"confirmed": false`) {
			return fmt.Errorf("the status is %s", &out)
		}
		return nil
	})
}

func TestRequiredTwoFactorAndLockout(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Replicas: 1, Groups: 1})
	operator, ann, bob := newWorkstation(t, c, "CHATNODE_AUTH_SECRET_FILE="+c.SecretFile()), newWorkstation(t, c), newWorkstation(t, c)
	operator.expect(cli.ExitUsage, "off, admins or everyone", "", "workspace two-factor --require all")
	operator.expect(cli.ExitOK, "would be signed out: 0", "", "workspace two-factor --require everyone --dry-run")
	operator.expect(cli.ExitOK, "require: off", "", "workspace two-factor")
	operator.expect(cli.ExitOK, "require: everyone", "", "workspace two-factor --require everyone")
	operator.expect(cli.ExitFailure, "chatnode login", "", "account two-factor enable")

	link := operator.expect(cli.ExitOK, "is an administrator", "", "user add ann --link")
	ann.expect(cli.ExitFailure, "requires two-factor", factorPassword, "login "+link)
	_, codes := ann.enroll(0, "login "+link)
	bob.enroll(0, "account register bob --invitation "+ann.expect(cli.ExitOK, "", "", "user invite"))
	bob.expect(cli.ExitFailure, "admin", "", "user reset-two-factor ann")
	ann.expect(cli.ExitOK, "", "", "user reset-two-factor bob")
	ann.expect(cli.ExitOK, `ann .* on\nbob .* off\n`, "", "user list --two-factor")
	bob.enroll(0, "login bob")
	bob.expect(cli.ExitFailure, "requires two-factor", "", "account two-factor disable")

	// A password link does not replace the second factor.
	link = operator.expect(cli.ExitOK, "", "", "user reset ann --link")
	ann.expect(cli.ExitFailure, "--code", "soon forgotten\n", "login "+link)
	ann.expect(cli.ExitOK, "signed in", "soon forgotten\n"+codes[0], "login "+link)

	// The only administrator loses her password, her sessions, her app and her recovery codes.
	ann = newWorkstation(t, c)
	operator.expect(cli.ExitOK, "", "", "user reset-two-factor ann")
	ann.enroll(0, "login "+operator.expect(cli.ExitOK, "", "", "user reset ann --link"))
	ann.expect(cli.ExitOK, "require: everyone", "", "workspace two-factor")
	ann.expect(cli.ExitOK, `signed_in +link\+totp +127\.`, "", "user sign-ins ann")
	ann.expect(cli.ExitOK, `this device +127\.`, "", "account sessions")
	ann.expect(cli.ExitOK, `operator.*two-factor/reset.*ann`, "", "cluster audit")

	ann.expect(cli.ExitOK, "require: admins", "", "workspace two-factor --require admins")
	bob.expect(cli.ExitOK, "is off", "", "account two-factor disable")
	bob.expect(cli.ExitOK, "signed in", factorPassword, "login bob")
}

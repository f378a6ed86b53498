//go:build e2e

package web

import (
	"bufio"
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/browsertest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// webDriver sends a W3C WebDriver command to one session, and returns the answer: {"value": …}.
type webDriver func(c driverCommand, params object) ([]byte, error)

// driverCommand has a command's name in Marionette, Firefox's own transport, and its path over HTTP.
type driverCommand struct{ name, path string }

type object = map[string]any

var (
	navigate       = driverCommand{"Navigate", "/url"}
	executeScript  = driverCommand{"ExecuteScript", "/execute/sync"}
	performActions = driverCommand{"PerformActions", "/actions"}
	takeScreenshot = driverCommand{"TakeScreenshot", "/screenshot"}
	setWindowRect  = driverCommand{"SetWindowRect", "/window/rect"}

	driverTimeouts = object{"script": clustertest.Patience.Milliseconds()}
)

// spawn runs a program in a home of its own, and ends it with its children when the test ends. Its error output goes to the console.
func spawn(t *testing.T, console *browsertest.Console, stdout io.Writer, env []string, program string, args ...string) {
	t.Helper()
	if browsertest.Installed(program) == "" {
		require.Missing(t, program)
	}
	home := t.TempDir()
	cmd := exec.Command(program, args...)
	cmd.Env = append(env, "HOME="+home, "XDG_RUNTIME_DIR="+home, "PATH="+os.Getenv("PATH"), "LANG=C.UTF-8", "NO_AT_BRIDGE=1",
		"DBUS_SESSION_BUS_ADDRESS=disabled:", "DBUS_SYSTEM_BUS_ADDRESS=disabled:")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = stdout, console, time.Second // by pipes, so that Wait also waits for the children
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		cmd.Wait()
	})
}

// call sends a command, and decodes the value of its answer.
func (send webDriver) call(c driverCommand, params object, value any) error {
	text, err := send(c, params)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, &struct{ Value any }{value})
}

// script runs the body of a function in the page.
func (send webDriver) script(body string, value any) error {
	return send.call(executeScript, object{"script": body, "args": []any{}, "sandbox": nil, "newSandbox": false}, value)
}

// screenshot returns the visible part of the page as a PNG image.
func (send webDriver) screenshot() ([]byte, error) {
	var image []byte
	err := send.call(takeScreenshot, object{"full": false}, &image)
	return image, err
}

// firefoxProfile turns background services off. What is left of them goes to a proxy that forwards nothing.
func firefoxProfile(t *testing.T) string {
	t.Helper()
	proxy := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(proxy.Close)
	port := proxy.Listener.Addr().(*net.TCPAddr).Port
	prefs := object{
		"marionette.port": 0, "network.trr.mode": 5, "network.dns.disabled": true, "network.proxy.type": 1,
		"network.proxy.http": "127.0.0.1", "network.proxy.http_port": port, "network.proxy.ssl": "127.0.0.1", "network.proxy.ssl_port": port,
		"devtools.console.stdout.content": true, "browser.dom.window.dump.enabled": true, // print the console and uncaught errors
	}
	for off := range strings.FieldsSeq(`network.proxy.failover_direct network.proxy.allow_bypass network.captive-portal-service.enabled
		network.connectivity-service.enabled dom.push.connection.enabled app.normandy.enabled datareporting.healthreport.uploadEnabled
		browser.newtabpage.enabled dom.ipc.processPrelaunch.enabled fission.autostart`) {
		prefs[off] = false
	}
	var text []byte
	for name, value := range prefs {
		text = fmt.Appendf(text, "user_pref(%q, %#v);\n", name, value)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "user.js"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// firefox speaks Marionette, since Debian has no geckodriver. A packet is its length, a colon and JSON.
func firefox(t *testing.T) webDriver {
	t.Helper()
	program, profile := "firefox", firefoxProfile(t)
	if browsertest.Installed(program) == "" {
		program = "firefox-esr"
	}
	console := browsertest.NewConsole(t, "firefox")
	spawn(t, console, console, nil, program, "--headless", "--marionette", "--no-remote", "--profile", profile)
	var conn net.Conn
	clustertest.Until(t, "Firefox listens", func() error {
		port, err := os.ReadFile(filepath.Join(profile, "MarionetteActivePort"))
		if err == nil {
			conn, err = net.Dial("tcp", "127.0.0.1:"+strings.TrimSpace(string(port)))
		}
		return err
	})
	t.Cleanup(func() { conn.Close() })
	in := bufio.NewReader(conn)
	receive := func(into any) error {
		conn.SetDeadline(time.Now().Add(2 * clustertest.Patience))
		var length int64
		if _, err := fmt.Fscanf(in, "%d:", &length); err != nil {
			return err
		}
		return json.NewDecoder(io.LimitReader(in, length)).Decode(into)
	}
	send := func(c driverCommand, params object) ([]byte, error) {
		packet, _ := json.Marshal([]any{0, 1, "WebDriver:" + c.name, params})
		fmt.Fprintf(conn, "%d:%s", len(packet), packet)
		var answer [4]json.RawMessage // type, id, error, result
		err := receive(&answer)
		if err == nil && string(answer[2]) != "null" {
			err = fmt.Errorf("%s", answer[2])
		}
		return answer[3], err
	}
	err := receive(new(any)) // its greeting
	if err == nil {
		_, err = send(driverCommand{name: "NewSession"}, object{"timeouts": driverTimeouts})
	}
	if err != nil {
		t.Fatal(err)
	}
	browsertest.ScreenshotOnFailure(t, "firefox", webDriver(send).screenshot)
	return send
}

// virtualDisplay starts an X server, and returns the number of its display once it accepts connections.
func virtualDisplay(t *testing.T, console *browsertest.Console) string {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	// Without -noreset, the server restarts and drops new connections whenever its last client disconnects.
	spawn(t, console, w, nil, "Xvfb", "-displayfd", "1", "-noreset", "-nolisten", "tcp", "-screen", "0", "1280x900x24")
	w.Close()
	var display string
	if _, err := fmt.Fscan(r, &display); err != nil {
		t.Fatalf("Xvfb names no display: %v", err)
	}
	return display
}

// webKit starts the MiniBrowser of WebKitGTK, which has Safari's engine, no background services, and needs a display.
func webKit(t *testing.T) webDriver {
	t.Helper()
	console := browsertest.NewConsole(t, "webkit")
	display := virtualDisplay(t, console)
	addr := clustertest.Addr(t)
	host, port, _ := net.SplitHostPort(addr)
	spawn(t, console, console, []string{"DISPLAY=:" + display}, "WebKitWebDriver", "--host="+host, "--port="+port)
	url := "http://" + addr + "/session"
	client := http.Client{Timeout: 2 * clustertest.Patience, Transport: &http.Transport{DisableKeepAlives: true}}
	send := func(c driverCommand, params object) ([]byte, error) {
		method := http.MethodPost
		body, _ := json.Marshal(params)
		if c == takeScreenshot {
			method, body = http.MethodGet, nil
		}
		request, _ := http.NewRequest(method, url+c.path, bytes.NewReader(body))
		response, err := client.Do(request)
		if err != nil {
			return nil, err
		}
		defer response.Body.Close()
		answer, err := io.ReadAll(response.Body)
		if response.StatusCode != http.StatusOK {
			err = fmt.Errorf("%s", answer)
		}
		return answer, err
	}
	var session struct{ Value struct{ SessionID string } }
	clustertest.Until(t, "WebKit starts", func() error {
		answer, err := send(driverCommand{}, object{"capabilities": object{"alwaysMatch": object{"timeouts": driverTimeouts}}})
		if err != nil {
			return err
		}
		return json.Unmarshal(answer, &session)
	})
	url += "/" + session.Value.SessionID
	browsertest.ScreenshotOnFailure(t, "webkit", webDriver(send).screenshot)
	return withConsole(t, send, console)
}

//go:embed testdata/console.js
var consoleJS string

// withConsole records the console of each page from the moment it has loaded, because WebKit prints none under automation.
func withConsole(t *testing.T, send webDriver, console io.Writer) webDriver {
	t.Helper()
	collect := func() {
		var lines string
		if err := send.script(consoleJS+"return window.takeConsole();", &lines); err != nil {
			lines = fmt.Sprintf("cannot read the page's console: %v\n", err)
		}
		fmt.Fprint(console, lines)
	}
	t.Cleanup(func() {
		if t.Failed() {
			collect()
		}
	})
	return func(c driverCommand, params object) ([]byte, error) {
		if c == navigate {
			collect()
			defer collect()
		}
		return send(c, params)
	}
}

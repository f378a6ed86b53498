//go:build e2e

package calls

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/internal/testkit/fault/netlab"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/browsertest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// page evaluates a JavaScript expression, waits for it if it is a promise, and returns the result as JSON.
type page func(expression string) (string, error)

func asJSON(expression string) string {
	return fmt.Sprintf("Promise.resolve(%s).then((value) => JSON.stringify(value ?? null))", expression)
}

// chromium opens a URL in a browser of its own. The origin counts as secure, which the microphone requires.
func chromium(t *testing.T, host *netlab.Host, url string) page {
	t.Helper()
	program, ip := require.Program(t, "chromium"), require.Program(t, "ip")
	options := []chromedp.ExecAllocatorOption{
		chromedp.ExecPath(program),
		chromedp.ModifyCmdFunc(func(cmd *exec.Cmd) {
			cmd.Path, cmd.Args = ip, append([]string{ip, "netns", "exec", host.Name}, cmd.Args...)
			cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		}),
		chromedp.Flag("unsafely-treat-insecure-origin-as-secure", url),
		chromedp.Flag("use-fake-device-for-media-stream", true),
		chromedp.Flag("use-file-for-fake-audio-capture", writeVoice(t)),
		chromedp.Flag("use-file-for-fake-video-capture", writeScene(t)),
		chromedp.Flag("autoplay-policy", "no-user-gesture-required"),
		chromedp.Flag("window-size", "800,500"),
		// The first two use mDNS, and the others start further processes.
		chromedp.Flag("disable-features", "WebRtcHideLocalIpsWithMdns,MediaRouter,"+
			"SpareRendererForSitePerProcess,PreloadTopChromeWebUI,InitialWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup"),
	}
	for flag := range strings.FieldsSeq(`headless no-sandbox disable-gpu no-first-run disable-dev-shm-usage disable-extensions no-proxy-server
		disable-background-networking disable-component-update use-fake-ui-for-media-stream force-prefers-reduced-motion`) {
		options = append(options, chromedp.Flag(flag, true))
	}
	allocator, stop := chromedp.NewExecAllocator(context.Background(), options...)
	t.Cleanup(stop)
	tab, _ := browsertest.NewTab(allocator, t)
	must(t, chromedp.Do(tab, chromedp.Navigate(url)))
	return func(expression string) (string, error) {
		ctx, cancel := context.WithTimeout(tab, clustertest.Patience)
		defer cancel()
		return chromedp.Run(ctx, chromedp.Evaluate[string](asJSON(expression), chromedp.EvalAwaitPromise))
	}
}

// writeVoice returns a WAV file of a continuous sound like speech. Chromium's own signal is mostly silence, which needs too little bandwidth.
func writeVoice(t *testing.T) string {
	t.Helper()
	const rate, seconds = 48000, 4
	samples := make([]int16, rate*seconds)
	phase := 0.0
	for i := range samples {
		cycle := 2 * math.Pi * float64(i) / rate
		phase += 2 * math.Pi * (160 + 50*math.Sin(1.5*cycle)) / rate
		var sum float64
		for harmonic := 1.0; harmonic <= 12; harmonic++ {
			sum += math.Sin(harmonic*phase) / harmonic
		}
		samples[i] = int16(6000 * sum * (0.6 + 0.4*math.Sin(4*cycle)))
	}
	const pcm, channels, sampleBytes = 1, 1, 2
	size := uint32(sampleBytes * len(samples))
	var file []byte
	for _, field := range []any{
		[]byte("RIFF"), 36 + size, []byte("WAVEfmt "), uint32(16), []uint16{pcm, channels}, []uint32{rate, rate * sampleBytes},
		[]uint16{sampleBytes, 8 * sampleBytes}, []byte("data"), size, samples,
	} {
		var err error
		file, err = binary.Append(file, binary.LittleEndian, field)
		must(t, err)
	}
	path := filepath.Join(t.TempDir(), "voice.wav")
	must(t, os.WriteFile(path, file, 0o600))
	return path
}

// writeScene returns a Y4M file of a gradient with noise, as a real sensor has. Chromium's own picture compresses so well that it would fit
// in the narrowest link.
func writeScene(t *testing.T) string {
	t.Helper()
	const width, height, frames, noise = 480, 270, 20, 24
	random := rand.New(rand.NewPCG(1, 1))
	file := fmt.Appendf(nil, "YUV4MPEG2 W%d H%d F10:1 Ip A1:1 C420jpeg\n", width, height)
	for frame := range frames {
		file = append(file, "FRAME\n"...)
		for pixel := range width * height {
			file = append(file, byte(40+(pixel%width+8*frame)%160+random.IntN(noise)))
		}
		file = append(file, bytes.Repeat([]byte{128}, width*height/2)...) // no color
	}
	path := filepath.Join(t.TempDir(), "scene.y4m")
	must(t, os.WriteFile(path, file, 0o600))
	return path
}

const firefoxPreferences = `
user_pref("marionette.port", 2828);
user_pref("dom.securecontext.allowlist", %q);
user_pref("media.navigator.streams.fake", true);
user_pref("media.navigator.permission.disabled", true);
user_pref("media.autoplay.default", 0);
user_pref("media.peerconnection.ice.obfuscate_host_addresses", false);
user_pref("media.peerconnection.ice.force_interface", "e0");
user_pref("network.dns.disabled", true);
user_pref("dom.ipc.processPrelaunch.enabled", false);
`

// firefox is like chromium. It speaks Marionette, in which a packet is its length, a colon and JSON.
func firefox(t *testing.T, host, server *netlab.Host, url string) page {
	t.Helper()
	program := browsertest.Installed("firefox", "firefox-esr")
	if program == "" {
		require.Missing(t, "Firefox")
	}
	home := t.TempDir()
	must(t, os.WriteFile(filepath.Join(home, "user.js"), fmt.Appendf(nil, firefoxPreferences, server.Addr), 0o600))
	process := &launch.Process{
		Name: "firefox", Path: program, Args: []string{"--headless", "--marionette", "--no-remote", "--profile", home},
		Env: []string{"HOME=" + home, "PATH=" + os.Getenv("PATH")}, Log: filepath.Join(home, "log"), In: host.Do,
	}
	must(t, process.Start())
	t.Cleanup(process.Kill)
	var conn net.Conn
	wait.Until(t, "Firefox listens", func() (err error) {
		conn, err = host.Dial(t.Context(), "tcp", "127.0.0.1:2828")
		return err
	})
	t.Cleanup(func() { conn.Close() })
	in := bufio.NewReader(conn)
	receive := func(into any) error {
		conn.SetDeadline(time.Now().Add(clustertest.Patience))
		var length int64
		if _, err := fmt.Fscanf(in, "%d:", &length); err != nil {
			return err
		}
		return json.NewDecoder(io.LimitReader(in, length)).Decode(into)
	}
	send := func(command string, params map[string]any) (string, error) {
		packet, _ := json.Marshal([]any{0, 1, "WebDriver:" + command, params})
		fmt.Fprintf(conn, "%d:%s", len(packet), packet)
		var failure any
		var result struct{ Value string }
		if err := receive(&[]any{new(int), new(int), &failure, &result}); err != nil || failure == nil {
			return result.Value, err
		}
		return "", fmt.Errorf("%s: %v", command, failure)
	}
	must(t, receive(new(any))) // its greeting
	_, err := send("NewSession", map[string]any{})
	must(t, err)
	_, err = send("Navigate", map[string]any{"url": url})
	must(t, err)
	return func(expression string) (string, error) {
		return send("ExecuteScript", map[string]any{"script": "return " + asJSON(expression), "args": []any{}, "sandbox": nil, "newSandbox": false})
	}
}

package user

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/internal/fs/atomicfile"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/web"
)

func (a *app) webClientCommand() *cobra.Command {
	var port uint16
	cmd := &cobra.Command{
		Use:   "web-client [ADDRESS]",
		Short: "Serve the web client locally for a remote server",
		Long: `Serve the web client from this binary on 127.0.0.1, and forward only its API
requests to the server at ADDRESS. Use this command if you do not trust the
server's administrators, who could modify the hosted web client to eavesdrop on
your encrypted conversations.

Sign in with your username and password. Press Ctrl-C to stop.

The browser stores sessions and encryption keys per port. Each server therefore
gets its own local port, which stays the same between runs.`,
		Example: "  chatnode workspace web-client https://chat.example.org",
		Args:    cobra.MaximumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		base, err := a.BaseURL(cmp.Or(strings.Join(args, ""), a.SavedAddress(cmd)), "")
		if err != nil {
			return err
		}
		const firstPort, ports = 17400, 10000 // stay below the ephemeral port range
		return a.serveWebClient(cmd.Context(), base, cmp.Or(int(port), firstPort+int(crc32.ChecksumIEEE([]byte(base))%ports)))
	}
	cmd.Flags().Uint16Var(&port, "port", 0, "port on 127.0.0.1 on which to serve the web client (default: derived from the server's address)")
	return cmd
}

func (a *app) serveWebClient(ctx context.Context, base string, port int) error {
	service, err := url.Parse(base)
	if err != nil {
		return err
	}
	registration, err := registrationAt(ctx, base)
	if err != nil {
		return err
	}
	pages, err := web.New(web.Site{Cluster: base, Registration: registration})
	if err != nil {
		return err
	}
	host := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", host)
	if err != nil {
		return fmt.Errorf("%w; unless chatnode workspace web-client is already running, choose another --port", err)
	}
	defer l.Close()
	if err := a.claimPort(port, base); err != nil {
		return err
	}
	server := &http.Server{Handler: web.Relay(pages, host, service), ReadHeaderTimeout: time.Minute}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := a.Printf("open http://%s to use %s; press Ctrl-C to stop\n", host, base); err != nil {
		return err
	}
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// claimPort permanently assigns a local port to one server. Browsers store data per origin, so reusing the port would
// expose one server's session to another server.
func (a *app) claimPort(port int, base string) error {
	if a.ConfigDir() == "" {
		return errors.New("cannot save which local port belongs to this server, because there is no configuration directory: set HOME or XDG_CONFIG_HOME")
	}
	file := filepath.Join(a.ConfigDir(), "pages", strconv.Itoa(port))
	b, err := textfile.ReadFile(file)
	switch assigned := strings.TrimSpace(string(textfile.Decode(b))); {
	case errors.Is(err, fs.ErrNotExist):
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			return err
		}
		return atomicfile.WriteFile(disk.Personal, file, []byte(base+"\n"), 0o600)
	case err == nil && assigned != base:
		return fmt.Errorf("port %d is already assigned to the server %s: choose another --port", port, assigned)
	default:
		return err
	}
}

// registrationAt reads the registration policy from the HTML page of the web client that the remote server serves.
// Nothing else from that page is used.
func registrationAt(ctx context.Context, base string) (string, error) {
	if _, err := adminclient.Probe(ctx, base); err != nil {
		return "", err
	}
	page, _ := (&adminclient.Client{Base: base}).Fetch(ctx, http.MethodGet, "/", nil) // on failure, registration appears closed but sign-in still works
	for _, r := range account.Registrations() {
		if strings.Contains(string(page), `name="registration" content="`+r+`"`) {
			return r, nil
		}
	}
	return account.Closed, nil
}

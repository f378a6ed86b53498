package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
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

	"github.com/chatnode/chatnode/internal/textfile"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/web"
)

func (a *app) pageCommand() *cobra.Command {
	var port uint16
	cmd := &cobra.Command{
		Use:   "page [ADDRESS]",
		Short: "Serve the web page from this program, for a service that you do not run",
		Long: `A service could hand out a page that reads your private conversations along. page serves the one in this program on this
machine, and passes only its requests on to the service, until Ctrl-C. Sign in there by name and password.

The browser keeps its device by the port, so each service has a port of its own, the same every time.`,
		Example: "  chatnode page https://chat.example.org",
		Args:    cobra.MaximumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		base, err := a.baseURL(cmp.Or(strings.Join(args, ""), a.rememberedAddress(cmd)), "")
		if err != nil {
			return err
		}
		const firstPort, ports = 17400, 10000 // below those that systems hand out
		return a.servePage(cmd.Context(), base, cmp.Or(int(port), firstPort+int(crc32.ChecksumIEEE([]byte(base))%ports)))
	}
	cmd.Flags().Uint16Var(&port, "port", 0, "on 127.0.0.1 (default: one that follows from the address)")
	return cmd
}

func (a *app) servePage(ctx context.Context, base string, port int) error {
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
		return fmt.Errorf("%w; if this is not running already, give another --port", err)
	}
	defer l.Close()
	if err := a.claimPort(port, base); err != nil {
		return err
	}
	server := &http.Server{Handler: web.Relay(pages, host, service), ReadHeaderTimeout: time.Minute}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := a.printf("open http://%s for %s; Ctrl-C ends it\n", host, base); err != nil {
		return err
	}
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// claimPort keeps a port for one service for good: the browser would hand the sign-in at one to the next.
func (a *app) claimPort(port int, base string) error {
	if a.configDir() == "" {
		return errors.New("there is no place to note which service has this port: set HOME or XDG_CONFIG_HOME")
	}
	file := filepath.Join(a.configDir(), "pages", strconv.Itoa(port))
	switch b, err := textfile.ReadFile(file); {
	case errors.Is(err, fs.ErrNotExist):
		return cmp.Or(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(base+"\n"), 0o600))
	case err == nil && textfile.Word(b) != base:
		return fmt.Errorf("your browser knows the port %d as %s: give another --port", port, textfile.Word(b))
	default:
		return err
	}
}

// registrationAt finds out from the service's own page who may register there, and takes nothing else from it.
func registrationAt(ctx context.Context, base string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/", nil)
	if err != nil {
		return "", err
	}
	resp, err := calls.Do(req)
	if err != nil {
		return "", silent(base, err)
	}
	defer resp.Body.Close()
	page, _ := io.ReadAll(io.LimitReader(resp.Body, answerBytesMax)) // without it people can still sign in
	for _, r := range account.Registrations() {
		if strings.Contains(string(page), `name="registration" content="`+r+`"`) {
			return r, nil
		}
	}
	return account.Closed, nil
}

package user

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/account/sso"
)

const browserWait = 15 * time.Minute

// signInWithSSO signs in through the OpenID Connect provider with the given ID. The ID may be empty if there is only
// one provider.
func (a *app) signInWithSSO(cmd *cobra.Command, id, via string) error {
	base, err := a.Address(cmd)
	if err != nil {
		return err
	}
	if err := a.SaveSession("", client.Grant{}); err != nil { // check that the session can be saved before starting the sign-in
		return err
	}
	ctx := cmd.Context()
	c, err := cli.SignInClient(ctx, base)
	if err != nil {
		return err
	}
	p, err := chooseProvider(ctx, c, id)
	if err != nil {
		return err
	}
	var ticket string
	if via == "device" || via == "" && !a.hasBrowser() {
		ticket, err = a.ticketByDevice(ctx, c, p)
	} else {
		ticket, err = a.ticketByBrowser(ctx, c, p)
	}
	if err != nil {
		return err
	}
	return a.begin(cmd, base, "/v1/ticket", map[string]string{"ticket": ticket})
}

func (a *app) hasBrowser() bool {
	return a.Env("BROWSER")+a.Env("DISPLAY")+a.Env("WAYLAND_DISPLAY") != "" || runtime.GOOS == "darwin" && a.Env("SSH_CONNECTION") == ""
}

// offersSSO reports whether a server is known to have a provider for single sign-on.
func offersSSO(ctx context.Context, base string) bool {
	var ways sso.Methods
	return (&adminclient.Client{Base: base}).Get(ctx, "/v1/sign-in", &ways) == nil && len(ways.Providers) > 0
}

func chooseProvider(ctx context.Context, c *adminclient.Client, id string) (sso.Button, error) {
	var ways sso.Methods
	if err := c.Get(ctx, "/v1/sign-in", &ways); err != nil {
		return sso.Button{}, err
	}
	all := ways.Providers
	if at := slices.IndexFunc(all, func(p sso.Button) bool { return p.ID == id || id == "" && len(all) == 1 }); at >= 0 {
		return all[at], nil
	}
	if len(all) == 0 {
		return sso.Button{}, fmt.Errorf("single sign-on is not configured at %s: use chatnode login USER", c.Base)
	}
	var choices []string
	for _, p := range all {
		choices = append(choices, fmt.Sprintf("%s (%s)", chat.CleanName(p.ID), chat.CleanName(p.Name)))
	}
	return sso.Button{}, errors.New("choose an identity provider with chatnode login --sso ID: " + strings.Join(choices, ", "))
}

// ticketByDevice obtains a sign-in ticket with the OAuth device flow, in which the user enters a code in a browser on
// any machine.
func (a *app) ticketByDevice(ctx context.Context, c *adminclient.Client, p sso.Button) (string, error) {
	var d sso.Device
	path := sso.Path + url.PathEscape(p.ID)
	if err := c.Post(ctx, path+"/device", nil, &d); chat.CodeOf(err) == chat.Invalid {
		return "", fmt.Errorf("%w (try --via browser)", err)
	} else if err != nil {
		return "", err
	}
	fmt.Fprintf(a.Stderr, "To sign in with %s, open %s\nand enter the code %s\n", chat.CleanName(p.Name), chat.CleanName(d.URL), chat.CleanName(d.UserCode))
	ctx, cancel := context.WithTimeoutCause(ctx, time.Duration(d.EndsInMS)*time.Millisecond, sso.Expired.Err(p.Name))
	defer cancel()
	for every := max(time.Duration(d.IntervalMS)*time.Millisecond, time.Second); mono.Sleep(ctx, every); {
		var r sso.Redeemed
		switch err := c.Post(ctx, path+"/ticket", map[string]string{"code": d.Code}, &r); {
		case r.Ticket != "":
			return r.Ticket, nil
		case r.Slower, slices.Contains([]chat.Code{chat.Unavailable, chat.ShuttingDn, chat.RateLimited, chat.Busy}, chat.CodeOf(err)):
			every += sso.SlowerBy
		case err != nil:
			return "", cmp.Or(context.Cause(ctx), err)
		}
	}
	return "", context.Cause(ctx)
}

// ticketByBrowser obtains a sign-in ticket by opening a local browser and receiving the redirect on a loopback port
// (RFC 8252, section 7.3).
func (a *app) ticketByBrowser(ctx context.Context, c *adminclient.Client, p sso.Button) (string, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, browserWait, sso.Expired.Err(p.Name))
	defer cancel()
	verifier, path := rand.Text()+rand.Text(), sso.Path+url.PathEscape(p.ID)
	back := make(chan url.Values, 1)
	server := &http.Server{Handler: awaitBrowser(oidc.Challenge(verifier), back), ReadHeaderTimeout: time.Minute}
	go server.Serve(l)   //nolint:errcheck // returns when the server is closed
	defer server.Close() //nolint:errcheck // the server is no longer needed

	_, port, _ := strings.Cut(l.Addr().String(), ":")
	link := c.Base + path + "?" + url.Values{"port": {port}, "challenge": {oidc.Challenge(verifier)}}.Encode()
	fmt.Fprintf(a.Stderr, "Sign in with %s in your browser. If no browser opens, visit this URL on this machine:\n%s\n", chat.CleanName(p.Name), link)
	_ = a.browse(link) // if this fails, the user can open the printed URL
	select {
	case <-ctx.Done():
		return "", context.Cause(ctx)
	case answer := <-back:
		if _, reason, refused := strings.Cut(answer.Get("refused"), "/"); refused {
			return "", sso.Reason(reason).Err(chat.CleanName(p.Name))
		}
		var r sso.Redeemed
		err := c.Post(ctx, path+"/ticket", map[string]string{"code": answer.Get("code"), "verifier": verifier}, &r)
		return r.Ticket, err
	}
}

// awaitBrowser returns the handler for the loopback redirect, which sends the redirect's query parameters to the
// channel `back`. Any web page can send requests to a loopback port, so the handler ignores requests that lack the
// challenge.
func awaitBrowser(challenge string, back chan<- url.Values) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		answer, page := r.URL.Query(), "Done. You can close this tab and go back to the terminal.\n"
		if answer.Get("challenge") != challenge {
			http.NotFound(w, r)
			return
		}
		if answer.Has("refused") {
			page = "Sign-in failed. See the terminal for details.\n"
		}
		w.Header().Set("Content-Length", strconv.Itoa(len(page)))
		fmt.Fprint(w, page)
		_ = http.NewResponseController(w).Flush() // the server may close as soon as the result is delivered
		select {
		case back <- answer:
		default: // the page was reloaded
		}
	}
}

package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/safedial"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/node/reload"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/issuer"
	"github.com/chatnode/chatnode/service/account/scim"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/authz"
)

// Issuer is an entry of auth.issuers. The settings of its three parts are written side by side.
type Issuer struct {
	IssuerTokens
	IssuerSSO
	IssuerSCIM
}

type (
	// IssuerTokens configures how the issuer's tokens are verified.
	IssuerTokens = issuer.Config
	// IssuerKey is a key that verifies the issuer's tokens.
	IssuerKey = issuer.Key
	// IssuerSSO configures single sign-on.
	IssuerSSO = sso.Config
	// IssuerSCIM configures SCIM provisioning.
	IssuerSCIM = scim.Config
)

func (c Config) validIssuers() error {
	var errs []error
	env := issuer.Environment{Registration: c.Auth.Registration != account.Closed, Insecure: c.Insecure}
	for _, i := range c.Auth.Issuers {
		env.All = append(env.All, i.IssuerTokens)
	}
	for at, i := range c.Auth.Issuers {
		env.Index, env.SSO = at, i.Enabled()
		for _, err := range slices.Concat(i.IssuerTokens.Validate(env), i.IssuerSCIM.Validate(), i.IssuerSSO.Validate(i.IssuerTokens, c.Insecure)) {
			errs = append(errs, fmt.Errorf("auth.issuers[%d].%w", at, err))
		}
	}
	if !c.Auth.Passwords && !slices.ContainsFunc(c.Auth.Issuers, Issuer.Enabled) {
		errs = append(errs, errors.New("auth.passwords: disabling passwords leaves no way to sign in: "+
			"configure single sign-on by adding an issuer with a client_id to auth.issuers"))
	}
	return errors.Join(errs...)
}

// IssuerWarnings returns the problems in auth.issuers that do not prevent a node from starting.
func (c Config) IssuerWarnings() (all []error) {
	for at := range c.Auth.Issuers {
		i := &c.Auth.Issuers[at]
		_, aboutAdmins := issuer.GroupNames(i.AdminGroups)
		for _, warning := range append(i.Warnings(), aboutAdmins...) {
			all = append(all, fmt.Errorf("auth.issuers[%d].%w", at, warning))
		}
	}
	return all
}

// registration returns the effective registration mode. If passwords are disabled, the mode is always "closed".
func (a Auth) registration() string {
	if !a.Passwords {
		return account.Closed
	}
	return a.Registration
}

// usesSSO reports whether a user ID has the prefix of an issuer with single sign-on.
func (a Auth) usesSSO(u chat.UserID) bool { return a.ssoName(u) != "" }

// ssoName returns the name on the sign-in button of a user ID's issuer, or "" if it has none. If several prefixes match, the longest decides.
func (a Auth) ssoName(u chat.UserID) (name string) {
	longest := -1
	for _, i := range a.Issuers {
		if len(i.Prefix) > longest && strings.HasPrefix(string(u), i.Prefix) {
			longest, name = len(i.Prefix), ""
			if i.Enabled() {
				name = i.Name
			}
		}
	}
	return name
}

// issuerPrefixes returns the prefix of the user IDs of each issuer.
func (a Auth) issuerPrefixes() (all []string) {
	for _, i := range a.Issuers {
		all = append(all, i.Prefix)
	}
	return all
}

// bearerPrefixes is like issuerPrefixes for the issuers whose tokens are accepted as bearer tokens.
func (a Auth) bearerPrefixes() (all []string) {
	for _, i := range a.Issuers {
		if len(i.Audience) > 0 {
			all = append(all, i.Prefix)
		}
	}
	return all
}

// ssoPrefixes is like issuerPrefixes for the issuers with single sign-on.
func (a Auth) ssoPrefixes() (all []string) {
	for _, i := range a.Issuers {
		if i.Enabled() {
			all = append(all, i.Prefix)
		}
	}
	return all
}

// issuers contains the components that are built from auth.issuers.
type issuers struct {
	verifiers []*auth.Issuer
	sso       []sso.Provider
	scim      []*scim.Provider
}

// newIssuers reads the files of auth.issuers and builds the components, but starts nothing. It has the files watched.
func (c Config) newIssuers(deps issuer.Deps, watcher *reload.Watcher) (all issuers, errs error) {
	deps.Insecure = c.Insecure
	for at, i := range c.Auth.Issuers {
		deps.Watch = func(setting string, files []string, use func([][]byte) error) error {
			setting = fmt.Sprintf("auth.issuers[%d].%s", at, setting)
			return watcher.Load(setting, files, func(contents [][]byte) error {
				if err := use(contents); err != nil {
					return fmt.Errorf("%s: %w", setting, err)
				}
				return nil
			})
		}
		verifier, err := issuer.New(i.IssuerTokens, deps)
		all.verifiers, errs = append(all.verifiers, verifier), errors.Join(errs, err)
		if i.Enabled() {
			p, err := sso.NewProvider(i.IssuerSSO, i.IssuerTokens, verifier.Keys, deps)
			all.sso, errs = append(all.sso, p), errors.Join(errs, err)
		}
		if i.SCIMTokenFile != "" {
			p, err := scim.NewProvider(i.IssuerSCIM, i.IssuerTokens, deps.Watch)
			all.scim, errs = append(all.scim, p), errors.Join(errs, err)
		}
	}
	return all, errs
}

// checkIssuerFiles returns an error for each file in auth.issuers that is missing or invalid.
func (c Config) checkIssuerFiles() error {
	_, err := c.newIssuers(issuer.Deps{KeysChanged: func() {}}, reload.NewWatcher(slog.New(slog.DiscardHandler)))
	return err
}

// openIssuers sets up token verification for the external identity providers.
func (n *base) openIssuers() (err error) {
	if n.issuers, err = n.cfg.newIssuers(issuer.Deps{KeysChanged: n.verifier.Forget, Log: n.log}, n.reloader); err != nil {
		return permanent.Error(err)
	}
	for _, warning := range n.cfg.IssuerWarnings() {
		n.log.Warn("an issuer's setting is ambiguous", "err", warning)
	}
	for _, verifier := range n.issuers.verifiers {
		if remote, ok := verifier.Keys.(*auth.RemoteKeySet); ok {
			n.background("issuer key refresh", remote.Run)
		}
	}
	return nil
}

// startSSO starts single sign-on.
func (n *base) startSSO() {
	n.sso = sso.New(sso.Deps{
		Accounts: n.accounts, Secret: n.secrets.Signer, Cluster: n.cluster, Now: n.clock.Now, Log: n.log, Count: n.metrics.SSOEvents(),
		Internet: &http.Transport{
			DialContext: safedial.PublicOnly().Via(n.how.Machine.Network).DialContext, DisableKeepAlives: true, MaxResponseHeaderBytes: headerBytesMax,
			TLSHandshakeTimeout: 10 * time.Second, // a handshake outlives a canceled request
		},
	}, n.issuers.sso)
	n.onStop("connections to identity providers", n.sso.Close)
}

// scimRoute returns the route of the SCIM API.
func (n *base) scimRoute() api.Route {
	methods := []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}
	return api.Route{Methods: methods, Path: scim.Path + "*", Rule: authz.Anyone, Handler: scim.New(n.accounts, n.issuers.scim, n.log)} // checks the SCIM token
}

// startIssuerJobs starts the jobs that revalidate SSO sessions, complete interrupted SCIM changes and apply SCIM groups. The SCIM jobs
// run for every issuer, because the SCIM tokens may be configured only on front-ends.
func (n *Node) startIssuerJobs() {
	n.background("SSO session checks", func(ctx context.Context) { n.sso.RunChecks(ctx, n.leaderJobs()) })
	for _, i := range n.cfg.Auth.Issuers {
		n.background("SCIM provisioning", func(ctx context.Context) { n.leaderJobs().Run(ctx, n.accounts.Roster(i.Prefix).Job()) })
		n.background("SCIM groups", func(ctx context.Context) { n.leaderJobs().Run(ctx, n.accounts.Roster(i.Prefix).SyncJob()) })
	}
}

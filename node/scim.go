package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/service/account/scim"
)

// scimID returns the SCIM attribute that corresponds to the issuer's user claim.
func (i Issuer) scimID() string {
	usual := map[string]string{"email": scim.ByEmail, "preferred_username": scim.ByUserName, "upn": scim.ByUserName}
	return cmp.Or(i.SCIMID, usual[i.UserClaim], scim.ByExternalID)
}

func (i Issuer) validSCIM() error {
	switch all := []string{scim.ByExternalID, scim.ByUserName, scim.ByEmail}; {
	case !slices.Contains(all, i.scimID()):
		return fmt.Errorf("scim_id: %q is invalid: must be one of %v", i.SCIMID, all)
	case i.SCIMID != "" && i.SCIMTokenFile == "":
		return errors.New("scim_id: has no effect unless scim_token_file is set, which enables SCIM")
	}
	return nil
}

// scimSource returns the issuer's SCIM provider, and the reloadable source of its bearer tokens.
func (i Issuer) scimSource(at int) (*scim.Provider, *source) {
	p := &scim.Provider{Prefix: i.Prefix, IDFrom: i.scimID()}
	setting := fmt.Sprintf("auth.issuers[%d].scim_token_file", at)
	return p, &source{setting: setting, files: []string{i.SCIMTokenFile}, use: func(contents [][]byte) error {
		if err := p.UseTokens(contents[0]); err != nil {
			return fmt.Errorf("%s: %w", setting, err)
		}
		return nil
	}}
}

// startableSCIM returns an error for each SCIM token file that is missing or invalid.
func (c Config) startableSCIM() (err error) {
	for at, i := range c.Auth.Issuers {
		if i.SCIMTokenFile != "" {
			_, s := i.scimSource(at)
			err = errors.Join(err, new(base).addSource(s))
		}
	}
	return err
}

// scimRoute returns the SCIM route for the issuers that have a token file.
func (n *base) scimRoute() (api.Route, error) {
	var providers []*scim.Provider
	for at, i := range n.cfg.Auth.Issuers {
		if i.SCIMTokenFile == "" {
			continue
		}
		p, s := i.scimSource(at)
		if err := n.addSource(s); err != nil {
			return api.Route{}, permanent.Error(err)
		}
		providers = append(providers, p)
	}
	methods := []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}
	return api.Route{Methods: methods, Path: scim.Path + "*", Handler: scim.New(n.accounts, providers, n.log)}, nil
}

// finishRosters starts the jobs that complete interrupted SCIM changes. They run for every issuer, because the SCIM
// tokens may be configured only on front-ends.
func (n *Node) finishRosters() {
	for _, i := range n.cfg.Auth.Issuers {
		n.background("SCIM provisioning", func(ctx context.Context) { n.accounts.Roster(i.Prefix).Run(ctx, n.host.Led) })
	}
}

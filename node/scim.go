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

// scimID is the attribute of SCIM that has the value of the issuer's user claim.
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

// scimSource reads the tokens of an issuer that pushes people.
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

// startableSCIM reports files of tokens that are missing or do not do.
func (c Config) startableSCIM() (err error) {
	for at, i := range c.Auth.Issuers {
		if i.SCIMTokenFile != "" {
			_, s := i.scimSource(at)
			err = errors.Join(err, new(base).addSource(s))
		}
	}
	return err
}

// scimRoute serves the issuers that push people.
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

// finishRosters completes what a failure has left of the changes that issuers have pushed. It does so for all issuers, since
// only front-ends may have been given the tokens.
func (n *Node) finishRosters() {
	for _, i := range n.cfg.Auth.Issuers {
		n.background("SCIM provisioning", func(ctx context.Context) { n.accounts.Roster(i.Prefix).Run(ctx, n.host.Led) })
	}
}

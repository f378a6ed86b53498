package issuer_test

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/service/account/issuer"
)

func TestConditionsWorkOrAreRejected(t *testing.T) {
	t.Parallel()
	claims := oidc.Claims{
		"groups": []any{"agency", "Sales, EMEA", "Field Staff", "CN=Temps,OU=Groups,DC=example", "/partners", "O'Neil"},
		"hd":     "example.org", "external": true, "roles": "a, b", "https://example.org/kind": "auth0|7", "realm": map[string]any{"roles": []any{"x"}},
	}
	for want, lists := range map[string][][]string{
		"both": {
			{" groups = agency "}, {`groups="agency"`}, {"'groups=agency'"}, {`"groups"="agency"`}, {"groups=“agency”"}, {"groups=agency\u200b"},
			{`groups="Sales, EMEA"`}, {"groups=Field Staff"}, {"groups=CN=Temps,OU=Groups,DC=example"}, {"groups=O'Neil"}, {"hd=Example.org"},
			{"external=True"}, {"https://example.org/kind=auth0|7"}, {"groups=x", "groups=agency"},
		},
		"guest":   {{"Groups=AGENCY"}, {"groups=partners"}, {"roles=b"}, {"Realm.Roles=X"}},
		"neither": {{"groups=Sales"}, {"team=agency"}},
		"rejected": {
			{"agency"}, {"groups: agency"}, {"groups= "}, {`groups=""`}, {"groups=x,agency"}, {"groups=x", "agency"}, {"groups=x; agency"},
			{`groups="x", "agency"`}, {`groups='x','agency'`}, {`groups="agency`}, {"groups=[agency]"}, {"[groups=agency]"}, {"groups==agency"},
			{"groups!=staff"}, {"groups=agen*"}, {"groups=x acct=1"}, {"groups=CN=Temps", "OU=Groups"},
		},
	} {
		for _, list := range lists {
			c := issuer.Config{Issuer: "https://id.example.org", Require: list, GuestClaims: list}
			got := "neither"
			switch guest, _ := c.Guests().Match(claims); {
			case len(c.Validate(issuer.Environment{SSO: true})) == 2:
				got = "rejected"
			case c.Required().Admit(claims) == nil:
				got = map[bool]string{true: "both", false: "require"}[guest]
			case guest:
				got = "guest"
			}
			if got != want {
				t.Errorf("%q: got %s, want %s", list, got, want)
			}
		}
	}
}

func TestGroupNames(t *testing.T) {
	t.Parallel()
	got, err := issuer.ParseGroups("admin_groups", []string{" it ", `"a, b"`, "CN=a,OU=b", "CN=c,OU=b"})
	if err != nil || !slices.Equal(got, []string{"it", "a, b", "CN=a,OU=b", "CN=c,OU=b"}) {
		t.Errorf("got %q, %v", got, err)
	}
	for _, list := range [][]string{{"it, ops"}, {""}, {"CN=a", "OU=b"}} {
		if _, err := issuer.ParseGroups("admin_groups", list); err == nil {
			t.Errorf("%q is accepted", list)
		}
	}
}

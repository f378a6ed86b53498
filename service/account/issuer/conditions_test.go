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
		"groups": []any{"agency", "Sales, EMEA", "Field Staff", "CN=Temps,OU=Groups,DC=example", "/partners", "[EXT] Partners", "O'Neil"},
		"hd":     "example.org", "external": true, "roles": "a, b", "https://example.org/kind": "auth0|7", "realm": map[string]any{"roles": []any{"x"}},
	}
	for want, lists := range map[string][][]string{
		"both": {
			{" groups = agency "}, {`groups="agency"`}, {"'groups=agency'"}, {`"groups"="agency"`}, {"groups=“agency”"}, {"groups=agency\u200b"},
			{`groups="Sales, EMEA"`}, {"groups=Field Staff"}, {"groups=CN=Temps,OU=Groups,DC=example"}, {"groups=O'Neil"}, {"hd=Example.org"},
			{"external=True"}, {"https://example.org/kind=auth0|7"}, {"groups=x", "groups=agency"},
			{"groups=Sales, EMEA"}, {"groups=[EXT] Partners"}, {"groups=x,agency", "groups=agency"},
		},
		"guest":   {{"Groups=AGENCY"}, {"groups=partners"}, {"roles=b"}, {"Realm.Roles=X"}},
		"neither": {{"groups=Sales"}, {"team=agency"}, {`groups="x, agency"`}, {"groups=x, y"}},
		"undecided": {
			{"groups=x,agency"}, {"groups=x; agency"}, {"groups=[agency]"}, {`groups=["x", "agency"]`}, {"groups=x | agency"},
			{"groups=[EXT] Partners, x"}, {"groups=x, Sales, EMEA; y"}, {"groups=x|agency"},
		},
		"rejected": {
			{"agency"}, {"groups: agency"}, {"groups= "}, {`groups=""`}, {"groups=x,groups=agency"}, {"groups=x", "agency"}, {"groups=agen*, x"},
			{`groups="x", "agency"`}, {`groups='x','agency'`}, {`groups="agency`}, {"groups=x, *ncy"}, {"[groups=agency]"}, {"groups==agency"},
			{"groups!=staff"}, {"groups=agen*"}, {"groups=x acct=1"}, {"groups = x, groups = agency"}, {"groups=CN=Temps", "OU=Groups"},
			{`groups=["agen*", "x"]`}, {"groups=agen* | x"}, {"email=ext-*@example.org"}, {"groups=CN=T*,OU=Groups"}, {"groups='x'; 'agency'"},
		},
	} {
		for _, list := range lists {
			c := issuer.Config{Issuer: "https://id.example.org", Require: list, GuestClaims: list}
			got := "neither"
			switch guest, err := c.Guests().Match(claims); {
			case len(c.Validate(issuer.Environment{SSO: true})) > 0:
				got = "rejected"
			case err != nil && c.Guests().Ambiguity() != nil:
				got = "undecided"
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

func TestAmbiguousGrantsAreLiteral(t *testing.T) {
	t.Parallel()
	got := issuer.GroupNames([]string{" it ", `"a, b"`, "CN=a,OU=b", "it, ops", "*"})
	if !slices.Equal(got, []string{"it", "a, b", "CN=a,OU=b", "it, ops", "*"}) {
		t.Errorf("got %q", got)
	}
	c := issuer.Config{Issuer: "https://id.example.org", Require: []string{"groups=Sales, EMEA"}}
	if errs := c.Validate(issuer.Environment{SSO: true}); len(errs) > 0 {
		t.Fatal(errs)
	}
	for group, want := range map[string]bool{"Sales, EMEA": true, "Sales": false} {
		if err := c.Required().Admit(oidc.Claims{"groups": []any{group}}); (err == nil) != want {
			t.Errorf("a member of %q: got %v, want admitted = %t", group, err, want)
		}
	}
}

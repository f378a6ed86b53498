package issuer_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/service/account/issuer"
)

func memberOf(group string) oidc.Claims { return oidc.Claims{"groups": []any{"Staff", group}} }

func isGuest(t *testing.T, c issuer.Config, claims oidc.Claims) bool {
	t.Helper()
	guest, err := c.Guests().Match(claims)
	if err != nil {
		t.Errorf("%q rejects %v: %v", c.GuestClaims, claims, err)
	}
	return guest
}

// readings lists values of the claim `groups`. In release 0.7.0, each matched the group that has exactly the value as its name.
var readings = []struct {
	value  string
	in080  string // the group that guest_claims matched in 0.8.0, or "" if the value prevented the start
	other  string // a group that the value does not mean
	warned bool
}{
	{"Contractors", "Contractors", "Contractor", false},
	{"Field Staff", "Field Staff", "Field", false},
	{"O'Neil", "O'Neil", "Neil", false},
	{"level=2", "level=2", "level", false},
	{"CN=Temps,OU=Groups,DC=example", "CN=Temps,OU=Groups,DC=example", "CN=Temps", false},
	{`CN=Temps\, External,OU=Groups,DC=example`, "", "External", false},
	{"Contractors, Berlin", "Contractors, Berlin", "Berlin", true},
	{"Temps; Berlin", "Temps; Berlin", "Berlin", true},
	{"Temps|Berlin", "Temps|Berlin", "Berlin", true},
	{"[EXT] Partners", "[EXT] Partners", "Partners", true},
	{"*Contractors", "", "Contractors", true},
	{"agency*", "", "agency-a", true},
	{"~Temps", "", "Temps", true},
	{"=Temps=", "", "Temps", true},
	{"Temps level=2", "", "Temps", true},
	{"'s-Hertogenbosch", "", "Hertogenbosch", true},
	{`19" racks`, "", "racks", true},
	{`"A" and "B"`, "", "A", true},
	{`""`, "", "Berlin", true},
	{`"agency"`, "agency", "Berlin", true},
	{"'agency'", "agency", "Berlin", true},
	{"“agency”", "agency", "Berlin", true},
	{`"Sales, EMEA"`, "Sales, EMEA", "Sales", true},
	{`"agency*"`, "agency*", "agency-a", true},
	{" agency ", "agency", "Berlin", true},
	{"agency\u200b", "agency", "Berlin", true},
}

// An operator upgrades with a value that 0.7.0 or 0.8.0 accepted. The groups of both readings are guests. A value that looks like a
// pattern or a list prevents the start, and one with two readings gets a warning. Both have advice that works.
func TestGuestClaimsKeepBothReadings(t *testing.T) {
	t.Parallel()
	advice := regexp.MustCompile(`"groups"=(".*?")(?: or | if it|$)`)
	for _, r := range readings {
		item := "groups=" + r.value
		c := issuer.Config{Issuer: "https://id.example.org", GuestClaims: []string{item}}
		errs := c.Validate(issuer.Environment{SSO: true})
		hasTwoReadings := r.in080 != "" && r.in080 != r.value
		if want := r.warned && !hasTwoReadings; (len(errs) > 0) != want {
			t.Errorf("%s should prevent the start: %t, but the errors are %v", item, want, errs)
		}
		for group, want := range map[string]bool{r.value: true, r.in080: r.in080 != "", r.other: false} {
			if group != "" && isGuest(t, c, memberOf(group)) != want {
				t.Errorf("%s: want a member of %q to be a guest: %t", item, group, want)
			}
		}
		warnings := slices.Concat(errs, c.Warnings())
		if !r.warned {
			if len(warnings) > 0 {
				t.Errorf("%s: got the warnings %v", item, warnings)
			}
			continue
		}
		warning := fmt.Sprint(warnings[0])
		spellings := advice.FindAllStringSubmatch(warning, -1)
		if !strings.Contains(warning, item) || len(spellings) == 0 {
			t.Errorf("%s: the warning lacks the value or a better spelling: %s", item, warning)
		}
		advised := issuer.Config{Issuer: c.Issuer}
		for _, spelling := range spellings {
			advised.GuestClaims = append(advised.GuestClaims, `"groups"=`+spelling[1])
		}
		if len(advised.Warnings())+len(advised.Validate(issuer.Environment{SSO: true})) > 0 || !isGuest(t, advised, memberOf(r.value)) {
			t.Errorf("%s: the advice %q does not work: %v", item, advised.GuestClaims, advised.Warnings())
		}
	}
}

// The same values are in the settings that grant access. Each admits one group, and gets a warning if that is not the one of 0.7.0.
func TestGrantsHaveOneReading(t *testing.T) {
	t.Parallel()
	for _, r := range readings {
		want := r.in080
		if want == "" {
			want = r.value
		}
		c := issuer.Config{Issuer: "https://id.example.org", Require: []string{"groups=" + r.value}}
		if errs := c.Validate(issuer.Environment{SSO: true}); len(errs) > 0 {
			t.Errorf("%s prevents the start: %v", r.value, errs)
		}
		for _, group := range []string{r.value, want, r.other} {
			if err := c.Required().Admit(memberOf(group)); (err == nil) != (group == want) {
				t.Errorf("require %s: a member of %q gets %v, but only %q should be admitted", r.value, group, err, want)
			}
		}
		names, warnings := issuer.GroupNames([]string{r.value})
		if !slices.Equal(names, []string{want}) {
			t.Errorf("admin_groups %s: got %q, want %q", r.value, names, want)
		}
		for _, got := range [][]error{warnings, c.Warnings()} {
			if (len(got) > 0) != (want != r.value) {
				t.Errorf("%s means %q, but has the warnings %v", r.value, want, got)
			}
		}
	}
}

// One user is compared with whole lists, which are written in the forms that YAML, shells and word processors produce.
func TestListsOfConditions(t *testing.T) {
	t.Parallel()
	claims := oidc.Claims{
		"groups": []any{"agency", "/partners"}, "My Groups": "temps",
		"hd": "example.org", "external": true, "roles": "a, b", "https://example.org/kind": "auth0|7", "realm": map[string]any{"roles": []any{"x"}},
	}
	for want, lists := range map[string][][]string{
		"guest admitted": {
			{" groups = agency "}, {"'groups=agency'"}, {`"groups"="agency"`}, {"groups=x", "groups=agency"}, {`"My Groups"=temps`},
			{`"https://example.org/kind"="auth0|7"`},
		},
		"guest admitted warned": {{"hd=Example.org"}, {"external=True"}},
		"guest":                 {{"Groups=AGENCY"}, {"groups=partners"}, {"roles=b"}, {"Realm.Roles=X"}},
		"":                      {{"groups=Sales"}, {"team=agency"}, {`"groups"="x, agency"`}},
		"invalid": {
			{"agency"}, {"groups: agency"}, {"groups="}, {"groups=x", "agency"},
			{"groups=x,agency"}, {"groups=[agency]"}, {`groups=["x", "agency"]`}, {"groups= "}, {"groups=x,groups=agency"}, {`groups="agency`},
			{"[groups=agency]"}, {"groups==agency"}, {"groups!=staff"}, {"groups=x acct=1"}, {"groups=CN=Temps", "OU=Groups"}, {"groups=CN=T*,OU=Groups"},
			{"https://example.org/kind=auth0|7"}, {"groups=x,agency", "groups=agency"}, {"My Groups=temps"}, {"groups=*x", `groups="agency"`},
		},
	} {
		for _, list := range lists {
			c := issuer.Config{Issuer: "https://id.example.org", Require: list, GuestClaims: list}
			var got []string
			if isGuest(t, c, claims) {
				got = append(got, "guest")
			}
			if c.Required().Admit(claims) == nil {
				got = append(got, "admitted")
			}
			if len(c.Warnings()) > 0 {
				got = append(got, "warned")
			}
			if len(c.Validate(issuer.Environment{SSO: true})) > 0 {
				got = []string{"invalid"}
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%q: got %q, want %q", list, got, want)
			}
		}
	}
}

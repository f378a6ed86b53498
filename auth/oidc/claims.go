package oidc

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Claims are what a provider says, as JSON decodes them.
type Claims map[string]any

// find takes a name as it is, as Auth0 has URLs there, and else as a path, as Keycloak's realm_access.roles.
func (c Claims) find(name string) any {
	if v, ok := c[name]; ok {
		return v
	}
	first, rest, _ := strings.Cut(name, ".")
	if inner, ok := c[first].(map[string]any); ok {
		return Claims(inner).find(rest)
	}
	return nil
}

// Text gives a claim that is text, else "".
func (c Claims) Text(name string) string {
	s, _ := c.find(name).(string)
	return s
}

// Values gives a claim as a list. Providers send a single group without the list, Zitadel its roles as the keys of an
// object, and Apple true as "true".
func (c Claims) Values(name string) (all []string) {
	switch v := c.find(name).(type) {
	case string:
		return []string{v}
	case bool:
		return []string{strconv.FormatBool(v)}
	case map[string]any:
		return slices.Sorted(maps.Keys(v))
	case []any:
		for _, item := range v {
			if s, ok := item.(string); ok {
				all = append(all, s)
			}
		}
	}
	return all
}

// HasAny reports whether a claim has one of the values.
func (c Claims) HasAny(name string, values ...string) bool {
	return slices.ContainsFunc(c.Values(name), func(v string) bool { return slices.Contains(values, v) })
}

// Withheld reports that a claim was too long for the token, as Microsoft does with more than 200 groups.
func (c Claims) Withheld(name string) bool { return c.HasAny("_claim_names", name) }

// IssuedS is the claim iat, 0 if there is none.
func (c Claims) IssuedS() int64 {
	seconds, _ := c["iat"].(float64)
	return int64(min(max(seconds, 0), 1<<53))
}

// Name is the best that there is to call the user by.
func (c Claims) Name() string {
	return cmp.Or(strings.TrimSpace(c.Text("name")), strings.TrimSpace(c.Text("given_name")+" "+c.Text("family_name")), c.Text("preferred_username"))
}

// Address is the user's e-mail address, unless the provider doubts it. Microsoft never says, and has only the name of the
// account for people without a mailbox.
func (c Claims) Address() string {
	if c.HasAny("email_verified", "false") || c.HasAny("xms_edov", "false") {
		return ""
	}
	if name := c.Text("preferred_username"); c.Text("email") == "" && c.Text("tid") != "" && strings.Contains(name, "@") {
		return name
	}
	return c.Text("email")
}

// Required lists, for claims, the values of which each must have one.
type Required map[string][]string

// Admit refuses claims that lack something.
func (r Required) Admit(c Claims) error {
	for _, name := range slices.Sorted(maps.Keys(r)) {
		if !c.HasAny(name, r[name]...) {
			return fmt.Errorf("the issuer's require setting needs the claim %s to be %s, but it is %.200q",
				name, strings.Join(r[name], " or "), strings.Join(c.Values(name), " "))
		}
	}
	return nil
}

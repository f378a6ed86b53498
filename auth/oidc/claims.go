package oidc

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Claims holds the claims of a token or a UserInfo response, as decoded from JSON.
type Claims map[string]any

// find looks up a claim by its exact name, because Auth0 uses URLs as names. If no claim has that name, find treats the
// name as a dotted path, such as Keycloak's realm_access.roles.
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

// Has reports whether a claim is present, even if it is an empty list.
func (c Claims) Has(name string) bool { return c.find(name) != nil }

// Text returns a string claim, or "" if the claim is missing or has another type.
func (c Claims) Text(name string) string {
	s, _ := c.find(name).(string)
	return s
}

// Values returns a claim as a list of strings. It accepts the forms that providers use: a single string for one group, the keys
// of an object (Zitadel's roles), a number, and a boolean, which becomes "true" or "false".
func (c Claims) Values(name string) (all []string) {
	switch v := c.find(name).(type) {
	case string:
		return []string{v}
	case bool:
		return []string{strconv.FormatBool(v)}
	case float64:
		return []string{strconv.FormatFloat(v, 'f', -1, 64)}
	case map[string]any:
		return slices.Sorted(maps.Keys(v))
	case []any:
		for _, item := range v {
			switch item.(type) {
			case string, float64:
				all = append(all, Claims{name: item}.Values(name)...)
			}
		}
	}
	return all
}

// HasAny reports whether a claim contains at least one of the values.
func (c Claims) HasAny(name string, values ...string) bool {
	return slices.ContainsFunc(c.Values(name), func(v string) bool { return slices.Contains(values, v) })
}

// Withheld reports whether the provider omitted a claim because it was too large for the token. Microsoft does this for a
// user who is in more than 200 groups.
func (c Claims) Withheld(name string) bool {
	return c.HasAny("_claim_names", name) || name == "groups" && c.HasAny("hasgroups", "true")
}

// IssuedS returns the iat claim in Unix seconds, or 0 if it is missing.
func (c Claims) IssuedS() int64 {
	seconds, _ := c["iat"].(float64)
	return int64(min(max(seconds, 0), 1<<53))
}

// Name returns the best available display name for the user.
func (c Claims) Name() string {
	return cmp.Or(strings.TrimSpace(c.Text("name")), strings.TrimSpace(c.Text("given_name")+" "+c.Text("family_name")), c.Text("preferred_username"))
}

// Address returns the user's email address, or "" if the provider marks it as unverified. Microsoft does not send
// email_verified, and provides only the account name for users without a mailbox.
func (c Claims) Address() string {
	if c.HasAny("email_verified", "false") || c.HasAny("xms_edov", "false") {
		return ""
	}
	if name := c.Text("preferred_username"); c.Text("email") == "" && c.Text("tid") != "" && strings.Contains(name, "@") {
		return name
	}
	return c.Text("email")
}

// AddressVerified reports whether the provider states that the user owns [Claims.Address].
func (c Claims) AddressVerified() bool {
	return c.HasAny("email_verified", "true") || c.HasAny("xms_edov", "true")
}

// Required maps claim names to their allowed values. Each claim must contain at least one of the values that are
// allowed for it.
type Required map[string][]string

// Admit returns an error unless the claims meet all requirements.
func (r Required) Admit(c Claims) error {
	for _, name := range slices.Sorted(maps.Keys(r)) {
		switch {
		case c.HasAny(name, r[name]...):
		case c.Withheld(name):
			return fmt.Errorf("the issuer's require setting needs the claim %s, but the user has too many groups to fit in a token (group overage); "+
				"require an app role instead, or let the provider send only the groups that are assigned to the application", name)
		default:
			return fmt.Errorf("the issuer's require setting needs the claim %s to be %s, but it is %.200q",
				name, strings.Join(r[name], " or "), strings.Join(c.Values(name), " "))
		}
	}
	return nil
}

// AnyOf maps claim names to values. One of the values in one of the claims is a match. A match only restricts a user, so the
// comparison ignores case and the leading slash of a group path, and also examines the items of a comma-separated claim.
type AnyOf map[string][]string

// Needs reports whether a condition concerns the claim.
func (a AnyOf) Needs(claim string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(a)), func(name string) bool { return strings.EqualFold(name, claim) })
}

// resembles reports whether a claim has a value, by the rules of [AnyOf].
func (c Claims) resembles(name, want string) bool {
	same := func(v string) bool {
		return strings.EqualFold(strings.Trim(v, " /"), strings.Trim(want, " /"))
	}
	first, rest, _ := strings.Cut(name, ".")
	for key, v := range c {
		if strings.EqualFold(key, name) && slices.ContainsFunc(c.Values(key), same) {
			return true
		}
		if text, ok := v.(string); ok && strings.EqualFold(key, name) && slices.ContainsFunc(strings.Split(text, ","), same) {
			return true
		}
		if inner, ok := v.(map[string]any); ok && strings.EqualFold(key, first) && Claims(inner).resembles(rest, want) {
			return true
		}
	}
	return false
}

// Match reports whether the claims match. It returns an error if that depends on a claim that the provider has withheld.
func (a AnyOf) Match(c Claims) (_ bool, err error) {
	for name, values := range a {
		if slices.ContainsFunc(values, func(v string) bool { return c.resembles(name, v) }) {
			return true, nil
		}
		if c.Withheld(name) || c.Withheld(strings.ToLower(name)) {
			err = fmt.Errorf("the claim %s is too large to fit in a token (group overage); use an app role instead", name)
		}
	}
	return false, err
}

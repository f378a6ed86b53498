package issuer

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/chatnode/chatnode/auth/oidc"
)

// A list item of `require`, `guest_claims` or `admin_groups` has two readings, and released configurations rely on both. The literal
// reading (release 0.7.0) takes every character as part of the name. The trimmed reading (release 0.8.0) removes the spaces and quotes
// around it, and does not exist for a value that looks like a pattern or like several conditions.
//
// Either reading makes a user a guest. The settings that grant access use only one, the trimmed reading if it exists, so that nobody
// gains access by creating a group with the other name. No value is ever a pattern or a list. A condition that silently never matches can
// make every contractor a member, so an item of `guest_claims` that looks like either is an error.

const quotes = `"'“”„‘’`

var (
	claimName  = regexp.MustCompile(`^[^\pZ\pC,;!~<>*\[\]` + quotes + `]+$`)
	ldapName   = regexp.MustCompile(`(?i)^(cn|ou|uid)=[^,=*;|]+(, ?(cn|ou|o|dc|c|l|st)=[^,=*;|]+)*$`)
	ldapEscape = regexp.MustCompile(`\\.`)
	notLiteral = regexp.MustCompile(`^[=~]|\*|[,;\s][^\s=]+\s*=`) // a pattern or a second condition
	separator  = regexp.MustCompile(`[,;|]|^\[|\]$`)
	quotedItem = regexp.MustCompile(`["“”„]|['‘’]\s*[,;|]`) // within quotes, the sign of a list of quoted values
)

// Why an item has no trimmed reading, or may have been meant as something other than one name.
var (
	errNotOneName = errors.New("looks like a pattern or a list")
	errSplitLDAP  = errors.New("looks like a part of an LDAP name that was split at its commas")
)

// claimValue is one reading of a CLAIM=VALUE string.
type claimValue struct{ claim, value string }

// String returns the spelling that has only one reading, because no provider has quotes in the name of a claim.
func (v claimValue) String() string { return `"` + v.claim + `"=` + quote(v.value) }

// condition is a list item of `require` or `guest_claims`.
type condition struct {
	item    string
	literal claimValue
	trimmed claimValue // equal to literal if err is set
	err     error      // why there is no trimmed reading
}

// parseConditions parses a list that [ParsePairs] accepts.
func parseConditions(list []string) (all []condition) {
	previous := ""
	for _, item := range list {
		c := condition{item: item}
		c.literal.claim, c.literal.value, _ = strings.Cut(item, "=")
		claim, text := splitItem(item)
		c.trimmed, c.err = trimCondition(claim, text)
		if ldapName.MatchString(previous + "," + claim + "=" + text) {
			c.err = errSplitLDAP
		}
		if c.err != nil {
			c.trimmed = c.literal
		}
		previous = c.trimmed.value
		all = append(all, c)
	}
	return all
}

// splitItem returns the two sides of a list item, which may be in quotes as a whole.
func splitItem(item string) (claim, text string) {
	if inner, quoted := unquote(item); quoted && !strings.ContainsAny(inner, quotes) {
		item = inner
	}
	claim, text, _ = strings.Cut(item, "=")
	return claim, text
}

func trimCondition(claim, text string) (claimValue, error) {
	claim, claimQuoted := unquote(claim)
	value, valueQuoted := unquote(text)
	switch {
	case claim == "" || !claimQuoted && !claimName.MatchString(claim):
		return claimValue{}, errNotOneName
	case claimQuoted && valueQuoted && value != "": // see [claimValue.String]
		return claimValue{claim, value}, nil
	}
	value, err := trimValue(text)
	return claimValue{claim, value}, err
}

// hasTwoReadings reports whether each reading can match another group. The literal one matches nobody if its claim has spaces or quotes
// around it.
func (c condition) hasTwoReadings() bool {
	return c.literal.claim == c.trimmed.claim && c.literal.value != c.trimmed.value
}

// doubt returns an error if the item may have been meant as something other than one name.
func (c condition) doubt() error {
	_, text := splitItem(c.item)
	value, quoted := unquote(text)
	switch {
	case errors.Is(c.err, errSplitLDAP):
		return c.err
	case ldapName.MatchString(ldapEscape.ReplaceAllString(value, "_")):
		return nil
	case !quoted && separator.MatchString(value):
		return errNotOneName
	}
	return c.err
}

// lowercase returns the value as providers send it. Values of other claims may identify another group or user in another case.
func (v claimValue) lowercase() string {
	lower := strings.ToLower(v.value)
	if slices.Contains([]string{"hd", "tid", "email"}, v.claim) || lower == "true" || lower == "false" {
		return lower
	}
	return v.value
}

// Guests returns the conditions of the setting `guest_claims`, which must be valid.
func (c Config) Guests() oidc.AnyOf {
	all := make(oidc.AnyOf)
	for _, one := range parseConditions(c.GuestClaims) {
		claim := one.trimmed.claim
		all[claim] = append(all[claim], one.trimmed.value)
		if one.hasTwoReadings() {
			all[claim] = append(all[claim], one.literal.value)
		}
	}
	return all
}

// trimmedRequire returns the conditions of `require`, or nil if the whole list is taken literally because an item has no trimmed reading.
func (c Config) trimmedRequire() []condition {
	all := parseConditions(c.Require)
	if slices.ContainsFunc(all, func(one condition) bool { return one.err != nil }) {
		return nil
	}
	return all
}

// Required returns the conditions of the setting `require`, which must be valid.
func (c Config) Required() oidc.Required {
	conditions := c.trimmedRequire()
	if conditions == nil {
		literal, _ := ParsePairs("require", c.Require)
		return literal
	}
	all := make(oidc.Required)
	for _, one := range conditions {
		v := one.trimmed
		all[v.claim] = append(all[v.claim], v.value)
		if lower := v.lowercase(); lower != v.value {
			all[v.claim] = append(all[v.claim], lower)
		}
	}
	return all
}

// checkGuestClaims returns an error for each item of `guest_claims` that is unlikely to match the people whom it was meant for.
func (c Config) checkGuestClaims() (errs []error) {
	for _, one := range parseConditions(c.GuestClaims) {
		switch doubt := one.doubt(); {
		case errors.Is(doubt, errSplitLDAP):
			errs = append(errs, fmt.Errorf("guest_claims: %s %w, so that group's members would not be guests: "+
				`put the whole list item in quotes, as in ["groups=CN=a,OU=b"]`, one.item, doubt))
		case doubt != nil:
			errs = append(errs, fmt.Errorf("guest_claims: %s %w, but only this exact name would make a guest: "+
				"write a list item for each group, or write %s if it is one name", one.item, doubt, one.trimmed))
		}
	}
	return errs
}

// Warnings describes the items of `guest_claims` and `require` that have two readings. Each warning begins with the name of its setting.
// A pattern or a list in `require` gets none, because it admits nobody, which the operator notices at once.
func (c Config) Warnings() (all []error) {
	warn := func(format string, args ...any) { all = append(all, fmt.Errorf(format, args...)) }
	for _, one := range parseConditions(c.GuestClaims) {
		if one.hasTwoReadings() {
			warn("guest_claims: %s makes a guest of whoever has this name with or without the quotes or spaces around it: write either %s or %s",
				one.item, one.trimmed, one.literal)
		}
	}
	for _, one := range c.trimmedRequire() {
		if one.hasTwoReadings() {
			warn("require: %s admits only the name without the quotes or spaces around it: write %s, or %s if they belong to the name",
				one.item, one.trimmed, one.literal)
		}
		if lower := one.trimmed.lowercase(); lower != one.trimmed.value {
			warn("require: %s also admits the value %s: write it in lowercase", one.item, lower)
		}
	}
	return all
}

// GroupNames parses the setting `admin_groups`, and warns about the items that have two readings.
func GroupNames(list []string) (names []string, warnings []error) {
	for _, item := range list {
		name, err := trimValue(item)
		if err != nil {
			name = item
		}
		if name != item {
			warnings = append(warnings, fmt.Errorf("admin_groups: %s matches only the name without the quotes or spaces around it: "+
				"remove them, or rename the group if they belong to its name", item))
		}
		names = append(names, name)
	}
	return names, warnings
}

// trimValue returns the trimmed reading of a value.
func trimValue(text string) (string, error) {
	value, quoted := unquote(text)
	switch {
	case value == "":
		return "", errNotOneName
	case quoted && !quotedItem.MatchString(value), ldapName.MatchString(value):
	case quoted, strings.TrimLeft(value, quotes) != value, strings.Count(value, `"`)%2 == 1, notLiteral.MatchString(value):
		return "", errNotOneName
	}
	return value, nil
}

func quote(value string) string { return `"` + value + `"` }

// unquote removes surrounding spaces and invisible characters, and then one pair of quotes.
func unquote(text string) (_ string, quoted bool) {
	r := []rune(strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) }))
	if len(r) >= 2 && strings.ContainsRune(quotes, r[0]) && strings.ContainsRune(quotes, r[len(r)-1]) {
		return string(r[1 : len(r)-1]), true
	}
	return string(r), false
}

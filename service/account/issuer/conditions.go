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

// A condition that silently never matches can make every contractor a member. The parser therefore rejects patterns and
// operators. It accepts a value that may be either a name or a list, and [Guests.Match] reports the users for whom that matters.

const quotes = `"'“”„‘’`

var (
	claimName  = regexp.MustCompile(`^[^\pZ\pC,;!~<>*\[\]` + quotes + `]+$`)
	ldapName   = regexp.MustCompile(`(?i)^(cn|ou|uid)=[^,=*;|]+(, ?(cn|ou|o|dc|c|l|st)=[^,=*;|]+)*$`)
	notLiteral = regexp.MustCompile(`^[=~]|\*|[,;\s][^\s=]+\s*=`) // a pattern or a second condition
	separator  = regexp.MustCompile(`[,;]|^\[|\]$|\|+`)
	quotedItem = regexp.MustCompile(`["“”„]|['‘’]\s*[,;|]`) // within quotes, the sign of a list of quoted values
)

// parseConditions parses a list of CLAIM=VALUE strings. It also returns the parts of the values that look like lists.
func parseConditions(setting string, list []string) (all, parts map[string][]string, _ error) {
	all = make(map[string][]string)
	parts = make(map[string][]string)
	previous := ""
	for _, item := range list {
		pair := item
		if inner, quoted := unquote(item); quoted && !strings.ContainsAny(inner, quotes) {
			pair = inner
		}
		name, text, _ := strings.Cut(pair, "=")
		name, quoted := unquote(name)
		if name == "" || !quoted && !claimName.MatchString(name) || text == "" {
			return nil, nil, fmt.Errorf("%s: %q must have the form NAME=VALUE; repeat the name for each value, as in [groups=a, groups=b]", setting, item)
		}
		value, err := parseValue(text)
		if ldapName.MatchString(previous + "," + pair) {
			err = errSplitLDAP
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %q %w", setting, item, err)
		}
		previous = value
		all[name] = append(all[name], value)
		if items := listParts(text); len(items) > 0 {
			parts[name] = append(parts[name], items...)
		}
		// Providers send these in lowercase. Other values may identify another group or user in another case.
		if lower := strings.ToLower(value); lower != value && (slices.Contains([]string{"hd", "tid", "email"}, name) || lower == "true" || lower == "false") {
			all[name] = append(all[name], lower)
		}
	}
	return all, parts, nil
}

// listParts returns every item that a value could have as a list. Any of its separators may also belong to a name.
func listParts(text string) (parts []string) {
	value, quoted := unquote(text)
	if quoted || ldapName.MatchString(value) {
		return nil
	}
	starts := []int{0}
	for _, sep := range append(separator.FindAllStringIndex(value, -1), []int{len(value), len(value)}) {
		for _, start := range starts {
			if part, _ := unquote(value[start:sep[0]]); part != "" && part != value {
				parts = append(parts, part)
			}
		}
		starts = append(starts, sep[1])
	}
	return parts
}

// Guests holds the conditions of the setting `guest_claims`.
type Guests struct {
	oidc.AnyOf
	parts oidc.AnyOf // of values such as "Sales, EMEA", which may be one name or two
}

var errAmbiguous = errors.New(`a value in guest_claims may be a name or a list: write a list item for each value, ` +
	`or put a name in its own quotes, as in 'groups="Sales, EMEA"'`)

// Ambiguity returns an error if a value may be a name or a list.
func (g Guests) Ambiguity() error {
	if len(g.parts) > 0 {
		return errAmbiguous
	}
	return nil
}

// Match is like [oidc.AnyOf.Match]. It also returns an error if the result depends on whether a value is a name or a list.
func (g Guests) Match(c oidc.Claims) (bool, error) {
	guest, err := g.AnyOf.Match(c)
	if inPart, _ := g.parts.Match(c); inPart && !guest {
		return false, errAmbiguous
	}
	return guest, err
}

var errSplitLDAP = errors.New(`is part of an LDAP name that was split at its commas: put the whole list item in quotes, as in ["…,OU=b"]`)

// GroupNames parses a list of groups that grant access. An ambiguous item is taken literally, as in [Config.Required].
func GroupNames(list []string) []string {
	all := slices.Clone(list)
	for i, item := range list {
		if name, err := parseValue(item); err == nil {
			all[i] = name
		}
	}
	return all
}

func parseValue(text string) (string, error) {
	value, quoted := unquote(text)
	switch {
	case value == "":
		return "", errors.New("has an empty value")
	case quoted && !quotedItem.MatchString(value), ldapName.MatchString(value):
	case quoted, strings.TrimLeft(value, quotes) != value, strings.Count(value, `"`)%2 == 1, notLiteral.MatchString(value):
		return "", errors.New(`must have one value without wildcards: write a list item for each value, ` +
			`or put a value that is meant literally in its own quotes, as in '"Sales, EMEA"' or 'groups="Sales, EMEA"'`)
	}
	return value, nil
}

// unquote removes surrounding spaces and invisible characters, and then one pair of quotes.
func unquote(text string) (_ string, quoted bool) {
	r := []rune(strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) }))
	if len(r) >= 2 && strings.ContainsRune(quotes, r[0]) && strings.ContainsRune(quotes, r[len(r)-1]) {
		return string(r[1 : len(r)-1]), true
	}
	return string(r), false
}

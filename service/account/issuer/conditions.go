package issuer

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// A condition that silently never matches can make every contractor a member. The parser therefore accepts what has one meaning, and
// rejects the rest.

const quotes = `"'“”„‘’`

var (
	claimName  = regexp.MustCompile(`^[^\pZ\pC,;!~<>*\[\]` + quotes + `]+$`)
	ldapName   = regexp.MustCompile(`(?i)^(cn|ou|uid)=[^,=]+(, ?(cn|ou|o|dc|c|l|st)=[^,=]+)*$`)
	notLiteral = regexp.MustCompile(`[,;]|^[=*\[~]|\*$|\s[^\s=]+=|\s\|+\s`) // a list, a pattern or a second condition
)

// parseConditions parses a list of CLAIM=VALUE strings.
func parseConditions(setting string, list []string) (map[string][]string, error) {
	all, previous := make(map[string][]string), ""
	for _, item := range list {
		pair := item
		if inner, quoted := unquote(item); quoted && !strings.ContainsAny(inner, quotes) {
			pair = inner
		}
		name, text, _ := strings.Cut(pair, "=")
		name, quoted := unquote(name)
		if name == "" || !quoted && !claimName.MatchString(name) || text == "" {
			return nil, fmt.Errorf("%s: %q must have the form NAME=VALUE; repeat the name for each value, as in [groups=a, groups=b]", setting, item)
		}
		value, err := parseValue(text)
		if ldapName.MatchString(previous + "," + pair) {
			err = errSplitLDAP
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %q %w", setting, item, err)
		}
		previous = value
		all[name] = append(all[name], value)
		// Providers send these in lowercase. Other values may identify another group or user in another case.
		if lower := strings.ToLower(value); lower != value && (slices.Contains([]string{"hd", "tid", "email"}, name) || lower == "true" || lower == "false") {
			all[name] = append(all[name], lower)
		}
	}
	return all, nil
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
	case quoted && !strings.ContainsAny(value, `"“”„`) && !strings.Contains(value, "',"), ldapName.MatchString(value):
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

package importer

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/pairfile"
)

// heading matches a column heading of a user map, such as "Slack user ID".
var heading = regexp.MustCompile(`^(?:(?:slack|mattermost|chatnode|source|export|old|new|from|to|target|user|name|account|id|e-?mail|address)[ _-]*)+$`)

// mapLayout describes a user map. If it names each user of the export in several ways, the one that is least likely to pass to another
// person is used.
func mapLayout(isUser func(cell string) bool) *pairfile.Layout {
	const from, to = `(slack|mattermost|source|export|old|from)`, `(chatnode|new|target|to)`
	return &pairfile.Layout{
		Header: `"source" and "chatnode"`,
		Headings: [2][]*regexp.Regexp{
			pairfile.Headings(from+` (user |member )?id`, from+` e mail( address)?`, from+` (user( name)?|account)`, from, `e mail( address)?`, from+` name`),
			pairfile.Headings(to+` (user( id| name)?|id|account( id)?)`, to, to+` name`),
		},
		Generic: pairfile.Headings(`user( id| name)?|id|account`)[0],
		IsHeader: func(first, second string) bool {
			return heading.MatchString(strings.ToLower(first)) && (!isUser(first) || heading.MatchString(strings.ToLower(second)))
		},
		IsPair: func(cells []string) bool { return isUser(cells[0]) },
	}
}

// MapUsers sets the accounts of the users that a user map lists, and returns a sentence about each part of the file that it has ignored. The
// map pairs a user's ID, username or email address in the export with a chatnode user ID. An import cannot be undone, so a line that matches
// no user is an error.
func MapUsers(users []*source.User, path string) (ignored []string, err error) {
	file, err := os.ReadFile(path) // may exceed textfile.FileBytesMax
	if err != nil {
		return nil, err
	}
	return mapUsers(users, file)
}

func mapUsers(users []*source.User, file []byte) (ignored []string, err error) {
	markSharedAddresses(users)
	byName := map[string][]*source.User{}
	for _, u := range users {
		for _, name := range []string{u.ID, u.Username, u.Email} {
			name = strings.ToLower(name)
			if known := byName[name]; name != "" && (len(known) == 0 || known[len(known)-1] != u) {
				byName[name] = append(known, u)
			}
		}
	}
	named := func(cell string) []*source.User { return byName[strings.ToLower(strings.TrimPrefix(cell, "@"))] }
	rows, ignored, err := mapLayout(func(cell string) bool { return named(cell) != nil }).Read(file)
	if err != nil {
		return nil, err
	}
	var faults []error
	for _, row := range rows {
		if err := mapUser(named(row.Cells[0]), row.Cells); err != nil {
			if len(row.Cells) == 2 && named(row.Cells[0]) == nil && named(row.Cells[1]) != nil {
				err = fmt.Errorf(`%w; if the columns are swapped, use the header "chatnode,source"`, err)
			}
			faults = append(faults, fmt.Errorf("line %d: %w", row.Line, err))
		}
	}
	if len(faults) == 0 && !slices.ContainsFunc(users, func(u *source.User) bool { return u.Account != "" }) {
		return ignored, errors.New("the file maps no users: write one line for each user, with the user in the export, a comma and the chatnode user ID")
	}
	const shownMax = 20
	if len(faults) > shownMax {
		faults = append(faults[:shownMax], fmt.Errorf("%d more lines have errors", len(faults)-shownMax))
	}
	return ignored, errors.Join(faults...)
}

func mapUser(matches []*source.User, cells []string) error {
	if len(cells) != 2 {
		return fmt.Errorf("found %d columns instead of 2: write the user in the export, a comma and the chatnode user ID, or start the line with #; "+
			"a file with more columns needs a header with the columns \"source\" and \"chatnode\"", len(cells))
	}
	account := chat.UserID(cells[1])
	switch {
	case len(matches) == 0:
		return fmt.Errorf("no user in the export has the ID, username or email address %.200q", cells[0])
	case len(matches) > 1:
		return fmt.Errorf("%.200q matches %d users in the export: write a line for each, such as %s,%s", cells[0], len(matches), exactLabel(matches[0]), account)
	case !chat.ValidUserID(cells[1]):
		return fmt.Errorf("%.200q is not a valid user ID (%s)", cells[1], chat.UserIDRule)
	case matches[0].Account != "" && matches[0].Account != account:
		return fmt.Errorf("an earlier line maps %s to %s", cells[0], matches[0].Account)
	}
	u := matches[0]
	u.Account, u.MappedExactly = account, u.MappedExactly || strings.EqualFold(cells[0], exactLabel(u))
	return nil
}

func markSharedAddresses(users []*source.User) {
	first := map[string]*source.User{}
	for _, u := range users {
		if address := addressOf(u); first[address] == nil {
			first[address] = u
		} else if strings.Contains(address, "@") {
			first[address].SharesEmail, u.SharesEmail = true, true
		}
	}
}

// label returns the name by which a user map can refer to a user.
func label(u *source.User) string {
	if u.SharesEmail {
		return cmp.Or(u.ID, u.Username)
	}
	return cmp.Or(u.Email, u.ID, u.Username)
}

// exactLabel is like [label], but prefers the identifier that is least likely to pass to another person.
func exactLabel(u *source.User) string { return cmp.Or(u.ID, label(u)) }

package admin

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/fsm/user"
)

func FuzzLinkFile(f *testing.F) {
	for file, want := range map[string]string{
		"\ufeffUser name;Email\r\n\"Ann\";a@b\r\n\r\n@bob;staff:2\r\n": "[{ann a@b} {bob staff:2}]",
		"ann,a@b\nbob,A@b":    "also on line 1",
		"ann,a@b\nbob":        "line 2 must have 2 columns, but has 1",
		"Email,User\na@b,ann": "[{ann a@b}]",
		"a@b,ann":             `"a@b" is not a username`,
		"ID,User\nbob,robert": "{bob robert}",
		"SSO move 12:30\n\nName,Email,Username,Team\nAnn Lee,a@b,ann,x": `[{ann a@b}] [ignored line 1, which is above the header: "SSO move 12:30" ` +
			`used the columns "Username" and "Email", and ignored "Name", "Team"]`,
		"user,email,SSO ID\nann,a@b,staff:1":    "[{ann staff:1}]",
		"user,old email,new email\nann,a@b,a@c": "cannot tell which two",
		"user,email,Restrict\nann,a@b,yes":      `the column "Restrict" would have no effect`,
		"user,email,Exclusions\nann,a@b,yes":    `the column "Exclusions" would have no effect`,
		"user,email,Dizabled\nann,a@b,yes":      `the column "Dizabled" would have no effect`,
		"user,email,Disabeld\nann,a@b,yes":      `the column "Disabeld" would have no effect`, //nolint:misspell // the typing error is the input
		"# nobody":                              "lists no accounts",
	} {
		if got := fmt.Sprint(parseLinkTargets([]byte(file))); !strings.Contains(got, want) {
			f.Errorf("%q gives %s, want %s", file, got, want)
		}
		f.Add([]byte(file))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		targets, _, _ := parseLinkTargets(file)
		for _, target := range targets {
			if !user.ValidName(target.User) || target.To == "" {
				t.Errorf("%q gives %+v", file, target)
			}
		}
	})
}

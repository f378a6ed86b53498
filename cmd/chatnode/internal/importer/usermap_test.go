package importer

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

func mappedUsers() []*source.User {
	return []*source.User{
		{ID: "U1", Username: "ann", Email: "Ann@example.org"}, {ID: "U2", Username: "bob"}, {ID: "U3", Username: "twin"}, {ID: "U4", Username: "twin"},
	}
}

func TestUserMap(t *testing.T) {
	for file, want := range map[string]string{
		"ann@example.org,staff:17\nU2,bob\n":                                         "staff:17 bob",
		"\ufeffSlack user;chatnode account\r\n\"ann\";\"staff:17\";\r\n;;\r\nu2;bob": "staff:17 bob",
		"# people\r\r@Ann \t staff:17\u00a0\rbob   bob\r":                            "staff:17 bob",
		"anne,ann":           `line 1: no user in the export has the ID, username or email address "anne"`,
		"ann,ann\nU1,other":  "line 2: an earlier line maps U1 to ann",
		"account,user\na,U1": `line 2: no user in the export has the ID, username or email address "a"; if the columns are swapped`,
		"user,account\n":     "the file maps no users",
		"twin,cy":            `line 1: "twin" matches 2 users`,
		"ann,Ann Arbor":      `line 1: "Ann Arbor" is not a valid user ID`,
		"ann,Ann Arbor,ann":  "line 1: found 3 columns",
		"ann,ann\nuser,name": "line 2: no user",

		"Slack users\nSlack ID,chatnode ID\nU1,a\nU2,b": `a b [ignored line 1, which is above the header: "Slack users"]`,
		"chatnode,slack\na,U1\nb,U2":                    "a b []",
		"#;Team;Chatnode user;Email;Slack ID\n1;\"x, y\nz\";a;;U1\n2;p, q, r, s, t;b;;U2": `a b [used the columns "Slack ID" and "Chatnode user", ` +
			`and ignored "#", "Team", "Email"]`,
		"user,account,\nU1,a,note\nU2,b":      `a b [used the columns "user" and "account", and ignored column 3]`,
		"user,account,note\nU1,,ann":          `line 2 has nothing in the column "account"`,
		"user,account,note\nU1,a,b,c":         "line 2 has more columns than the header",
		"user,account,note\nU1,a,\"x\nU2,b,y": "line 2: extraneous or missing",
		"id,user,account\n1,U1,a":             "line 1: cannot tell which two",
		"slack,chatnode,is_geust\nU1,a,yes":   `line 1: the column "is_geust" would have no effect`,
	} {
		users := mappedUsers()
		ignored, err := mapUsers(users, []byte(file))
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(users[0].Account, " ", users[1].Account, " ", ignored)
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}

func FuzzUserMap(f *testing.F) {
	f.Add([]byte("user,account\n\"ann\",staff:17\n"))
	f.Fuzz(func(t *testing.T, file []byte) {
		users := mappedUsers()
		_, _ = mapUsers(users, file)
		for _, u := range users {
			if u.Account != "" && !chat.ValidUserID(string(u.Account)) {
				t.Errorf("%s is mapped to %q", u.ID, u.Account)
			}
		}
	})
}

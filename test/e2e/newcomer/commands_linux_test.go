//go:build e2e

package newcomer

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const root = "../../.."

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	startsNode = regexp.MustCompile(`^(make|bin/chatnode) dev\s`)
)

func TestReadme(t *testing.T) {
	followPage(t, "README.md", `"seq":`, "All replicas of every Raft group are equal.")
}

func TestQuickStart(t *testing.T) {
	followPage(t, "docs/quickstart.md", "bob: Hello from the terminal", `"text":"Hello over HTTP"`, "healthy", "stopped 3 nodes")
}

// followPage runs the shell blocks of a page in order, and expects each of the given texts in their output.
func followPage(t *testing.T, page string, want ...string) {
	t.Helper()
	text, err := os.ReadFile(root + "/" + page)
	if err != nil {
		t.Fatal(err)
	}
	m := newMachine(t)
	var output strings.Builder
	stopNode := func() {}
	for _, match := range shellBlock.FindAllStringSubmatch(string(text), -1) {
		block := match[1]
		switch {
		case block == "make test\n": // .ci/run has already run it, which test/docs verifies
		case block == "make demo\n" && page != "README.md": // TestReadme runs it
		case startsNode.MatchString(block):
			stopNode()
			var links []string
			links, stopNode = m.startNode(strings.ReplaceAll(block, "ADDRESS", m.host.Addr.String()))
			if strings.Contains(block, "ADDRESS") {
				inviteColleague(t, m, links[0])
			} else {
				exchangeMessage(t, m, links[0], links[1])
			}
		case strings.Contains(block, "chatnode nodes add"):
			defer growCluster(t, m, block)()
		default:
			output.WriteString(m.run(block))
		}
	}
	stopNode()
	for _, w := range want {
		if !strings.Contains(output.String(), w) {
			t.Errorf("the commands of %s did not print %q:\n%s", page, w, output.String())
		}
	}
}

// exchangeMessage follows the two sign-in links that the node printed, and sends a message from ann to bob.
func exchangeMessage(t *testing.T, m *machine, annLink, bobLink string) {
	t.Helper()
	ann, bob := signIn(t, m.host, annLink), signIn(t, m.host, bobLink)
	ann.post("/v1/conversations/welcome/messages", `{"text":"Can you read this?"}`)
	bob.expectMessage("Can you read this?")
}

// inviteColleague lets a user on another computer join the sample conversation with an invitation link.
func inviteColleague(t *testing.T, m *machine, annLink string) {
	t.Helper()
	ann := signIn(t, m.host, annLink)
	code := ann.post("/v1/conversations/welcome/invitations", `{}`).Code
	cas := openWebClient(t, m.otherHost, ann.base)
	cas.token = cas.post("/v1/register", `{"user":"cas","password":"correct horse","join":"welcome/`+code+`"}`).Token
	cas.post("/v1/conversations/welcome/messages", `{"text":"Hello from another computer"}`)
	ann.expectMessage("Hello from another computer")
}

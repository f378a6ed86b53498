//go:build e2e

package web

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestChannels checks the channel directory, links to channels, and the settings for visibility, history and permissions.
func TestChannels(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	bob, err := client.Dial(t.Context(), []string{n.URL()}, client.StaticToken(c.Token(t, "bob")), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = bob.Close() }()
	w := writer{ann, c, bob, "design"}
	for conv, title := range map[chat.ConvID]string{"design": "Design", "general": "General", "sales": "Sales [EMEA]"} {
		w.must(bob.Create(t.Context(), client.Conversation{Conv: conv, Kind: chat.Channel, Title: title, Listed: true}))
	}
	w.must(bob.Alter(t.Context(), "design", client.Changes{Topic: new("Mockups, <b>icons</b> and reviews of everything that users get to see")}))
	w.receives("The new icons are ready")
	for _, step := range []struct {
		name string
		run  func(writer)
	}{
		{"directory", browseAndJoin}, {"links", channelLinks}, {"settings", channelSettings}, {"shared history", sharedHistory},
		{"names", channelNames}, {"archive", archivedChannel},
		{"header", headerAndReferences}, {"thread width", resizableThread}, {"several people", messageToSeveral}, {"sidebar", sidebarSections},
		{"workspace", workspaceNameAndLogo},
	} {
		t.Run(step.name, func(t *testing.T) { step.run(writer{within(t, ann), c, bob, "design"}) })
	}
}

func browseAndJoin(w writer) {
	call[bool](w.person, "press", `[aria-label="Browse channels"]`, "")
	w.expects(".browse li b", "text(e)", "Design|General|Sales [EMEA]")
	w.shots("channels directory")
	accessible(w.person)
	call[bool](w.person, "fill", ".browse input", "icons")
	w.expects(".browse li b", "text(e)", "Design")
	call[bool](w.person, "press", ".browse li a", "Design")
	call[string](w.person, "says", ".msg", "The new icons are ready")
	call[string](w.person, "says", ".join-bar", "previewing")
	w.shots("channels preview")
	accessible(w.person)
	call[bool](w.person, "press", ".join-bar button", "Join channel")
	call[string](w.person, "says", ".conv", "Design")

	call[bool](w.person, "press", ".who", "")
	call[bool](w.person, "press", ".rows.last button", "Leave channel")
	call[bool](w.person, "press", "dialog .btn.stop", "Leave")
	w.expects(".conv", "wholeText(e)", "")
	call[bool](w.person, "press", `[aria-label="Browse channels"]`, "")
	call[bool](w.person, "press", `[aria-label="Join Design"]`, "")
	w.expects(talkBox, "e.ariaLabel", "Message to Design")
}

func channelLinks(w writer) {
	w.clicks(talkBox)
	w.types("See #sa")
	w.expects("#offers li", "text(e).trim()", "#Sales [EMEA]")
	w.shots("channels suggestion")
	w.presses("Enter")
	w.expects(talkBox, "e.value", "See #Sales (EMEA) ")
	call[bool](w.person, "keeps", "/c/sales)")
	w.visit(run[string](w.person, "location.href"))
	w.expects(talkBox, "e.value", "See #Sales (EMEA) ")
	w.clicks(talkBox)
	w.presses("Enter")
	call[string](w.person, "says", ".msg[data-seq] a", "#Sales")
	w.presses("ArrowUp")
	w.expects(talkBox, "e.value", "See #Sales (EMEA)")
	w.types(" today")
	w.presses("Enter")
	call[string](w.person, "says", ".msg", "today")
	w.must(w.bob.Rename(w.t.Context(), "sales", "Revenue"))
	run[bool](w.person, "window.samePage = true")
	call[bool](w.person, "press", ".msg a", "#Sales (EMEA)")
	call[string](w.person, "says", ".who", "Revenue")
	w.expects(".join-bar", "window.samePage", "true")
}

func channelSettings(w writer) {
	call[bool](w.person, "press", `[aria-label="New conversation"]`, "")
	call[bool](w.person, "press", "dialog .seg button", "Channel")
	call[bool](w.person, "fill", "#title", "Launch")
	w.shots("channels create")
	w.expects("#public", "e.checked", "true")
	call[bool](w.person, "press", "#public", "")
	call[bool](w.person, "press", "dialog .btn.main", "Create channel")
	call[string](w.person, "says", ".who", "Launch")
	call[bool](w.person, "press", ".who", "")
	call[bool](w.person, "press", ".hero button", "Settings")
	w.expects("dialog select", "e.value", "private|all|members|admins|admins|admins|admins|0|0")
	call[bool](w.person, "pick", "#invite", "members")
	call[bool](w.person, "pick", "#everyone", "members")
	call[bool](w.person, "pick", "#visibility", "public")
	call[string](w.person, "says", "#visibility-more", "including earlier ones")
	w.shots("channels settings")
	accessible(w.person)
	call[bool](w.person, "press", "dialog .btn.main", "Save")
	call[string](w.person, "says", ".system", "made the channel public")
	page, err := w.bob.Channels(w.t.Context(), client.ChannelQuery{Text: "launch"})
	if err != nil || len(page.Channels) != 1 {
		w.t.Fatalf("the directory has %+v, %v", page, err)
	}
	info, err := w.bob.Info(w.t.Context(), page.Channels[0].Conv)
	if want := (chat.Permissions{Invite: "members", Everyone: "members"}); err != nil || info.Permissions != want {
		w.t.Errorf("permissions = %+v, %v, want %+v", info.Permissions, err, want)
	}
}

func sharedHistory(w writer) {
	w.conv = "team"
	w.must(w.bob.Create(w.t.Context(), client.Conversation{Conv: w.conv, Title: "Team"}))
	w.receives("Before ann")
	w.becomes(chat.Owner)
	w.receives("After ann")
	w.load("/info")
	w.expects(".talk .msg", "wholeText(e).includes('Before')", "false")
	call[bool](w.person, "press", ".hero button", "Settings")
	call[bool](w.person, "pick", "#history", "all")
	call[bool](w.person, "press", "#share-history", "")
	w.shots("channels history")
	call[bool](w.person, "press", "dialog .btn.main", "Save")
	call[string](w.person, "says", ".msg", "Before ann") // without a reload
}

func channelNames(w writer) {
	w.load("")
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: "general", Text: "Pizza on Friday"}))
	call[bool](w.person, "fill", ".list .seek input", "pizza in:gen")
	call[bool](w.person, "press", ".operators.values button", "in:#General")
	call[string](w.person, "says", ".finder .hits", "on Friday")
	call[bool](w.person, "fill", ".list .seek input", "#gener")
	call[bool](w.person, "press", ".finder .found button", "General")
	call[string](w.person, "says", ".join-bar", "previewing")

	call[bool](w.person, "press", `[aria-label="New conversation"]`, "")
	call[bool](w.person, "press", "dialog .seg button", "Channel")
	call[bool](w.person, "fill", "#title", "general")
	call[string](w.person, "says", ".namesake", "General")
	accessible(w.person)
	call[bool](w.person, "fill", "#title", "Gen")
	w.expects(".namesake", "wholeText(e)", "")
	call[bool](w.person, "press", "dialog .btn.main", "Create channel")
	w.expects(talkBox, "e.ariaLabel", "Message to Gen")
	call[bool](w.person, "press", ".who", "")
	call[bool](w.person, "press", ".hero button", "Settings")
	w.expects("#visibility, #post", "e.value", "public|members")
	call[bool](w.person, "fill", "#title", "#Revenue")
	call[bool](w.person, "press", ".namesake button", "View")
	call[string](w.person, "says", ".who", "Revenue")
}

func archivedChannel(w writer) {
	const row = `.conv[href="/c/design"] .cut`
	w.becomes(chat.Admin)
	w.load("/info")
	call[bool](w.person, "press", ".rows.last button", "Archive channel")
	call[bool](w.person, "press", "dialog .btn.stop", "Archive channel")
	call[string](w.person, "says", ".system", "You archived the channel")
	call[string](w.person, "says", ".closed", "archived")
	w.expects(row, "wholeText(e)", "")
	call[bool](w.person, "press", ".list-footer button", "Archived")
	w.expects(row, "text(e)", "Design")
	accessible(w.person)
	call[bool](w.person, "press", ".closed button", "Restore channel")
	w.expects(talkBox, "e.ariaLabel", "Message to Design")

	w.must(w.bob.Alter(w.t.Context(), "general", client.Changes{Archived: new(true)}))
	call[bool](w.person, "press", `[aria-label="Browse channels"]`, "")
	call[bool](w.person, "press", ".browse .seg button", "Archived")
	w.expects(".browse li b, .browse li button", "text(e)", "General")
	call[bool](w.person, "press", ".browse li a", "General")
	w.expects(".closed", "text(e).trim()", "This channel is archived and read-only.")
	w.must(w.bob.Alter(w.t.Context(), "general", client.Changes{Archived: new(false)}))
	call[string](w.person, "says", ".join-bar", "previewing")
}

// defaultChannel creates a public channel to which new accounts are added.
func defaultChannel(t *testing.T, c *clustertest.Cluster, conv, title string) {
	t.Helper()
	for _, args := range [][]string{{"conversation", "create", conv, "--public", "--title", title}, {"channel", "default", conv}} {
		if _, stderr, code := clustertest.Run(t, append(args, "--addr", c.Nodes[0].URL(), "--token", c.AdminToken(t))...); code != 0 {
			t.Fatal(stderr)
		}
	}
}

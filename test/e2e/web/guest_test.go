//go:build e2e

package web

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// TestGuest invites a customer to one private channel, and then makes them a member in the console.
func TestGuest(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	ida := program(t, c, "ida")
	defer func() { _ = ida.Close() }()
	for _, channel := range []client.Conversation{
		{Conv: "general", Kind: chat.Channel, Title: "General", Listed: true},
		{Conv: "project", Kind: chat.Channel, Title: "Project", Members: []chat.Change{{User: "ann", Role: chat.Admin}}},
	} {
		if _, err := ida.Create(t.Context(), channel); err != nil {
			t.Fatal(err)
		}
	}
	ann.visit(n.URL() + "/c/project/info")
	call[bool](ann, "press", ".side button", "Invite links")
	call[string](ann, "says", "dialog", "New members can read all public channels")
	call[bool](ann, "press", "dialog button", "Create link") // for guests, because the channel is private
	link := call[string](ann, "filled", "#link")
	call[string](ann, "says", "dialog .records", "For guests")
	inspect(ann, "invite a guest")
	confirm(ann, "Done")

	cas := open(chromium(t), t, link, phone())
	call[string](cas, "says", ".terms", "You will join as a guest")
	cas.makeAccountAndJoin("Cas Öberg")
	call[bool](cas, "write", "Hello from outside")
	call[string](ann, "says", ".guest-notice", "includes guests")
	call[string](ann, "says", ".members .guest-label", "Guest")
	call[string](ann, "says", ".msg .guest-label", "Guest")
	inspect(ann, "a conversation with a guest")

	const browse = `[aria-label="Browse channels"]`
	cas.resize(laptop())
	call[bool](cas, "gone", browse)
	call[bool](cas, "press", `[aria-label="New conversation"]`, "")
	call[string](cas, "says", "dialog", "To")
	call[bool](cas, "gone", "dialog .seg")
	cas.shot("a guest's new conversation")
	confirm(cas, "Cancel")

	ann.visit(n.URL() + "/console/people")
	signInWithToken(ann, c.AdminToken(t))
	call[bool](ann, "press", `[aria-label="Manage cas"]`, "")
	call[string](ann, "says", "dialog .facts a", "project")
	call[bool](ann, "press", "dialog button", "Change role")
	call[bool](ann, "pick", "#role", "user")
	call[string](ann, "says", "dialog", "will be able to read all public channels")
	inspect(ann, "convert a guest")
	confirm(ann, "Save")
	call[bool](cas, "press", browse, "") // without a reload
	call[string](cas, "says", "dialog", "General")
}

// TestGuestLinkWithSSO also has the console show the guest once an owner has made them an admin.
func TestGuestLinkWithSSO(t *testing.T) {
	t.Parallel()
	f := newSSOCluster(t, 2, false)
	ida := program(t, f.Cluster, "ida")
	defer func() { _ = ida.Close() }()
	if _, err := ida.Create(t.Context(), client.Conversation{Conv: "project", Kind: chat.Channel, Title: "Project"}); err != nil {
		t.Fatal(err)
	}
	link, err := ida.Invite(t.Context(), client.Invitation{Conv: "project", Guest: true})
	if err != nil {
		t.Fatal(err)
	}
	bob := open(chromium(t), t, f.url+"/#join=project/"+link.Code, laptop())
	bob.continueAs("eve", ".note.bad") // the second attempt starts from a page without the link
	bob.continueAs("bob", "dialog[open] .btn.main")
	if _, err := ida.ChangeMembers(t.Context(), "project", chat.Change{User: "staff:bob", Role: chat.Admin}); err != nil {
		t.Fatal(err)
	}
	operator := open(chromium(t), t, f.Nodes[0].URL()+"/console/people", laptop())
	signInWithToken(operator, f.AdminToken(t))
	call[bool](operator, "pick", ".lookup select", "guests")
	call[string](operator, "says", "table a", "project")
	inspect(operator, "guests who are admins")
}

//go:build e2e

package web

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// The tours create user content in Greek, so that any Latin text on a screen is a missing translation. IDs begin with x and a digit.
var (
	mainTours = []screenTour{
		{"sign-up", "/", tourSignUp},
		{"list", "/", tourList},
		{"conversation", "/c/x1", tourConversation},
		{"details", "/c/x1/info", tourDetails},
		{"settings", "/#settings", tourSettings},
		{"console", "/console", tourConsole},
	}
	allTours = slices.Concat(mainTours, []screenTour{
		{"message menu", "/c/x1", tourMessageMenu},
		{"composer", "/c/x1", tourComposer},
		{"search", "/", tourSearch},
		{"new conversation", "/", tourNewConversation},
		{"members", "/c/x1/info", tourMembers},
		{"invitations", "/c/x1/info", tourInvitations},
		{"encryption", "/", tourEncryption},
		{"two-factor", "/#settings/security", tourTwoFactor},
		{"console users", "/console/people", tourConsoleUsers},
		{"console channels", "/console/channels", tourConsoleChannels},
		{"console cluster", "/console/groups", tourConsoleCluster},
	})
)

// The messages of the group x1 that the tours use.
const (
	ownMessage   = ".log .msg.mine"
	otherMessage = ".log .msg:has(.replies)"
)

// seedConversations fills the list of ann, who has just signed up.
func seedConversations(t *testing.T, w *walk) {
	t.Helper()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, ann, bob := t.Context(), program(t, w.cluster, "ann"), program(t, w.cluster, "bob")
	defer func() { _, _ = ann.Close(), bob.Close() }()
	writer := func(user chat.UserID) chat.Change { return chat.Change{User: user, Role: chat.Writer} }
	must(ann.Create(ctx, client.Conversation{Conv: "x1", Title: "Ομάδα", Members: []chat.Change{writer("bob"), writer("cas"), writer("dan")}}))
	must(nil, ann.Ban(ctx, "x1", "dan", "διαφήμιση"))
	must(nil, ann.Restrict(ctx, "x1", "cas", time.Hour, "φωνές"))
	question, err := bob.Send(ctx, client.Message{Conv: "x1", Text: "Καλημέρα @ann, τσάι;", Mentions: []chat.UserID{"ann"}})
	must(nil, err)
	answer, err := ann.Send(ctx, client.Message{Conv: "x1", Text: "Ναι", Target: question.Seq})
	must(nil, err)
	must(ann.Edit(ctx, "x1", answer.Seq, "Ναι, στις πέντε"))
	must(ann.React(ctx, "x1", question.Seq, "👍"))
	must(ann.Pin(ctx, "x1", question.Seq))
	must(bob.Send(ctx, client.Message{Conv: "x1", ContentType: "text/markdown", Text: "```\nτσάι\n```\n| α | β |\n|---|---|\n| 1 | 2 |"}))
	must(nil, ann.Report(ctx, "x1", question.Seq, "διαφήμιση"))

	must(bob.Create(ctx, client.Conversation{Conv: "x2", Kind: chat.Channel, Title: "Νέα", Listed: true}))
	must(bob.Send(ctx, client.Message{Conv: "x2", Text: "Καλώς ήρθατε"}))
	must(bob.Create(ctx, client.Conversation{Conv: "x3", Title: "Ανακοινώσεις", Members: []chat.Change{{User: "ann", Role: chat.Reader}}}))
	must(bob.Send(ctx, client.Message{To: "ann", Text: "Γεια σου"}))
}

func tourSignUp(s screen) {
	s.see("#password")
	if want := map[bool]string{false: "ltr", true: "rtl"}[s.walk.catalog.RightToLeft()]; run[string](s.person, "document.dir") != want {
		s.t.Errorf("the direction of the page is not %s", want)
	}
	s.fill("#user", "ann")
	s.fill("#password", "incorrect horse")
	s.show("form .btn.main", ".error")
	s.show("form a[href='#']", "#name")
	s.fill("#password", "short")
	s.show("form .btn.main", ".error")
	s.fill("#name", "Άννα")
	s.fill("#password", "correct horse")
	s.show("form .btn.main", ".list")
	s.see("list.empty")
	seedConversations(s.t, s.walk)
}

func tourList(s screen) {
	s.see(`.conv[href$="~bob"] .badge`)
	s.show(mentionsLink, ".hits button")
	s.goTo("/#threads", ".threads li")
	s.goTo("/#unread", ".unread-groups .msg")
	s.dialog(".main-page .bar .btn", "unread.markAllTitle")
	s.goTo("/", ".conv")
	call[bool](s.person, "rightClick", `.conv[href="/c/x3"]`)
	s.see(".menu button")
	s.show("notifications.openMute", "notifications.muteForHour")
	s.show("notifications.muteForHour", "list.muted")
	call[bool](s.person, "rightClick", `.conv[href="/c/x3"]`)
	s.see(".menu button")
	s.tap("notifications.archive")
	s.show("list.filterArchived", `.conv[href="/c/x3"]`)
	call[bool](s.person, "key", "", "?")
	s.see("shortcuts.title")
}

func tourConversation(s screen) {
	s.see(".md-table")
	s.show(".replies", ".side .msg.mine")
	s.goTo("/c/x1/pins", ".side .hits")
	s.goTo("/c/x1/history", "history.verified")
	s.goTo("/c/x1", ".day button")
	s.dialog(".day button", "dialog input")
	s.goTo("/c/x2", "channels.join")
	s.goTo("/c/x3", "conversation.readOnly")
	s.goTo("/c/x4", "conversation.notFound")
	s.goTo("/c/d~ann~cas", "conversation.sayHello")
}

func tourMessageMenu(s screen) {
	for _, item := range [][2]string{
		{"messages.forward", "forward.title"},
		{"messages.viewReactions", "dialog li"},
		{"messages.report", "moderation.reportTitle"},
		{"messages.banSender", "moderation.banTitle"},
		{"messages.delete", "messages.deleteTitle"},
	} {
		s.openMenu(otherMessage)
		s.dialog(item[0], item[1])
	}
	s.openMenu(otherMessage)
	call[bool](s.person, "holdTimers", 5000) // toldFor in messages/forward.js
	s.show("messages.save", "forward.saved")
	call[bool](s.person, "releaseTimers")
	s.openMenu(otherMessage)
	s.show("messages.reply", "composer.replyTo")
	s.openMenu(ownMessage)
	s.show("common.edit", "composer.editMessage")
	call[bool](s.person, "key", ".composer textarea", "Escape")
	s.see("composer.replyTo")
	call[bool](s.person, "key", ".composer textarea", "Escape")
	call[bool](s.person, "gone", ".context")
	s.fill(".composer textarea", "/")
	s.see("commands.remind")
	s.fill(".composer textarea", "/χχχ")
	s.show("common.send", "commands.sendAsMessage")
	s.fill(".composer textarea", "")
	s.openMenu(ownMessage)
	s.show("emoji.more", "emoji.smileys")
	s.fill(".picker input", "χχχ")
	s.see("emoji.noResults")
	s.goTo("/c/d~ann~ann", ".from")
}

func tourComposer(s screen) {
	s.see(".composer textarea")
	s.fill(".composer textarea", "@")
	s.see(".complete")
	s.fill(".composer textarea", "```\nτσάι")
	s.see(".composer")
	s.fill(".composer textarea", "")
	s.show("attachments.attachFiles", "attachments.camera")
	s.tap("attachments.photosAndVideos")
	call[bool](s.person, "chooseFiles", []string{"x1.png", "x2.jpg", "x3.pdf"}, 2000)
	call[bool](s.person, "uploaded", 3)
	s.see(".tray")
	s.dialog(".piece:first-child .press", "#caption")
	s.show(".go", ".msg[data-seq] .album")
	s.dialog(".album .picture:first-child .press", "attachments.position")
	s.goTo("/c/x1/files", ".squares")
	s.show("attachments.files", ".papers")
	s.show("attachments.voiceTab", "attachments.noVoiceNotes")
	s.goTo("/c/x1", ".composer")
	s.fill(".composer textarea", "Πρόχειρο")
	s.goTo("/", ".draft")
}

func tourSearch(s screen) {
	s.fill(".list .seek input", "bob")
	s.see("search.conversations")
	s.fill(".list .seek input", "τσάι")
	s.see(".finder .hits")
	s.fill(".list .seek input", "χχχ")
	s.see(".finder .void")
	s.goTo("/c/x1/search", ".find input")
	s.fill(".find input", "τσάι")
	s.see(".main-page .hits")
	s.show(".chips button", "search.all")
}

func tourNewConversation(s screen) {
	s.dialog("channels.browse", ".browse li")
	s.show("list.newConversation", "#people")
	s.fill("#people", "bob")
	s.see(".found button")
	s.show(".found button", ".pills")
	s.show("dialog .seg button:nth-child(2)", "create.createGroup")
	s.show("dialog .seg button:nth-child(3)", "create.whoCanPost")
}

func tourDetails(s screen) {
	s.see(".members .rowb")
	s.dialog("common.settings", "#slow")
	s.dialog("details.leaveGroup", "details.leaveTitle")
	s.dialog("details.deleteGroup", "details.deleteTitle")
	s.show("common.notifications", "notifications.muteForHour")
	s.goTo("/c/d~ann~bob/info", "details.blockedHint")
}

func tourMembers(s screen) {
	s.dialog(".side .head button", "#people")
	s.dialog("moderation.restrictionsTitle", "moderation.unban")
	for _, item := range [][2]string{
		{"people.restrict", "moderation.restrictTitle"},
		{"people.removeFrom", "people.removeExplanation"},
		{"people.blockUser", "people.blockExplanation"},
	} {
		s.show(`.members [data-user="bob"]`, "people.removeFrom")
		s.dialog(item[0], item[1])
	}
	s.show(`.members [data-user="bob"]`, "people.groupsInCommon")
	s.show("people.changeRole", "common.readOnly")
	s.show("notifications.mute", "notifications.muteForHour")
}

func tourInvitations(s screen) {
	s.tap("webhooks.title")
	s.fill("#webhook-name", "Ειδοποιήσεις")
	s.show("webhooks.create", "#webhook-url")
	s.dialog("webhooks.revokeLabel", "webhooks.revokeWarning")
	s.closeDialog()
	s.show("invitations.title", "invitations.create")
	s.show("invitations.create", "#link")

	link := invitationLink(s.t, s.walk.cluster, "bob", "x5", "Εκδρομή", 5)[len(s.walk.cluster.Nodes[0].URL()):]
	s.load(link)
	s.see("invitations.joinTitle")
	guest := s.walk.open(s.t, link)
	guest.see(".offer")
	guest.load("/#join=x5/x0")
	guest.see("form h1")
	guest.load("/#reset=cnt_x0")
	guest.see("auth.choosePassword")
}

func tourSettings(s screen) {
	s.see("common.signOut")
	for _, page := range [][2]string{
		{"profile", "settings.whoCanFindMe"},
		{"notifications", "settings.previewHint"},
		{"blocked", "settings.noBlockedUsers"},
		{"devices", "encryption.linkDeviceHint"},
		{"password", "#old"},
		{"security", "twoFactor.addApp"},
		{"look", "#language"},
		{"status", "availability.quietHours"},
	} {
		s.goTo(fmt.Sprint("/#settings/", page[0]), page[1])
	}
	s.show("availability.quietHoursHint", ".weekdays")
	s.goTo("/#settings", "common.signOut")
	s.dialog("common.signOut", "encryption.keepLinked")
}

func tourEncryption(s screen) {
	s.tap("list.newConversation", "dialog .seg button:nth-child(2)", "#private")
	s.fill("#title", "Μυστικά")
	s.tap("create.createGroup")
	call[bool](s.person, "gone", "dialog")
	s.fill(".composer textarea", "Ψιτ")
	s.show(".go", ".msg[data-seq]")
	conversation := run[string](s.person, "location.pathname")
	s.see("encryption.saveCodeTitle")
	s.show(".who", "encryption.aboutTitle")
	s.goTo("/#settings/devices", "encryption.createCode")
	s.dialog("encryption.createCode", ".spelled")
	s.show("encryption.safetyNumber", ".personal .spelled")
	s.dialog(".readers li button", "encryption.removeCodeTitle")

	second := s.walk.open(s.t, conversation)
	second.fill("#user", "ann")
	second.fill("#password", "correct horse")
	second.show("form .btn.main", "encryption.verifyTitle")
	second.dialog("encryption.cannotVerify", "encryption.resetWarning")
	second.tap("encryption.enterCode")
	second.fill("#recovery", "0")
	second.show(".locked .btn.main:enabled", ".error")
	second.tap(".locked .btn.bare")
	second.show("encryption.verifyWithDevice", "encryption.qrCode")
	s.show("encryption.linkDevice", "#code")
	second.see("encryption.typeCode")
	s.fill("#code", run[string](second.person, `driver.wholeText(document.querySelector(".spelled .sr"))`))
	s.tap("dialog .btn.main:enabled")
	call[bool](s.person, "gone", "dialog")
	s.see("encryption.linked")
	second.see(".msg[data-seq]")
}

//go:build e2e

package web

import (
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// bot creates a bot account, and returns its client.
func (s *reactSite) bot(t *testing.T, name string) *client.Client {
	t.Helper()
	body := strings.NewReader(`{"bot":true,"user":"` + name + `"}`)
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.Nodes[0].URL()+"/v1/admin/users", body)
	noError(t, err)
	r.Header.Set("Authorization", "Bearer "+s.AdminToken(t))
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	noError(t, err)
	defer func() { _ = response.Body.Close() }()
	var created struct{ Key string }
	noError(t, json.NewDecoder(response.Body).Decode(&created))
	bot, err := client.Dial(t.Context(), s.Addrs(), client.StaticToken(created.Key), client.DefaultConfig())
	noError(t, err)
	t.Cleanup(func() { _ = bot.Close() })
	return bot
}

func reactButtons(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	const conv = "releases"
	bot := s.bot(t, "deploybot")
	noError(t, bot.SetCommands(t.Context(), chat.Command{Name: "deploy", Usage: "[environment]", About: "Deploys the shop"}, chat.Command{Name: "status"}))
	_, err := bot.Create(t.Context(), client.Conversation{Conv: conv, Title: "Releases", Members: []chat.Change{{User: "ann", Role: chat.Reader}}})
	noError(t, err)
	buttons := []chat.Button{{Label: "Approve", Value: "yes", Style: "primary"}, {Label: "Reject", Value: "no", Style: "danger"}, {Label: evil, Value: "x"}}
	question := sendAs(t, bot, client.Message{Conv: conv, Text: "Deploy?", Buttons: buttons})
	s.enter(ann, "/guide", "Releases")
	setRole(t, bot, conv, chat.Writer)
	call[string](ann, "says", ".chatnode-choices", "<img")
	accessible(ann)
	setRole(t, bot, conv, chat.Reader)
	call[bool](ann, "gone", ".chatnode-choices")
	setRole(t, bot, conv, chat.Writer)

	call[bool](ann, "press", ".chatnode-choices button", "Approve")
	call[string](ann, "says", ".chatnode-choices button:has(svg)", "Approve")
	call[string](ann, "says", ".chatnode-message button", "1 reply")
	s.enter(ann, "/guide", "Releases")
	call[string](ann, "says", ".chatnode-choices button:has(svg)", "Approve")

	// The bot removes the buttons while another click is on its way.
	call[bool](ann, "hold", `"type":"send"`)
	call[bool](ann, "press", ".chatnode-choices button", "Reject")
	_, err = bot.EditMessage(t.Context(), conv, question, client.Revision{Text: "Deployed", Buttons: []chat.Button{}})
	noError(t, err)
	call[string](ann, "says", ".chatnode-message", "Deployed")
	call[bool](ann, "gone", ".chatnode-choices")
	call[string](ann, "says", ".chatnode-message:focus", "Deployed")
	run[any](ann, "void person.answer()")
	call[string](ann, "says", mainPane, "This choice is no longer available")

	call[bool](ann, "fill", "textarea", "/de")
	call[string](ann, "says", "[role=option]:only-child", "Deploys the shop")
	accessible(ann)
	call[bool](ann, "key", "textarea", "Enter")
	writer{person: ann}.expects("textarea", "e.value", "@deploybot /deploy ")
	inPage[bool](ann, "post", mainPane, "/status of staging")
	call[string](ann, "says", "[data-state=sent]:has(.chatnode-mention)", "/status of staging")
}

func reactPolls(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	const conv, chosen = "lunch", ".chatnode-option[aria-pressed=true]"
	bob := s.group(t, conv, "Lunch")
	_, err := bob.ChangeMembers(t.Context(), conv, chat.Change{User: "cat", Role: chat.Writer})
	noError(t, err)
	first := sendAs(t, bob, client.Message{Conv: conv, Text: "When?", Poll: &chat.NewPoll{Options: []string{"Monday", "Friday"}, Multiple: true}})
	s.enter(ann, "/guide", "Lunch")
	call[bool](ann, "press", ".chatnode-option", "Monday")
	call[bool](ann, "press", ".chatnode-option", "Friday")
	call[string](ann, "says", ".chatnode-options", "2 votes")

	// A withdrawal shows at once, and is undone because the poll closes first.
	call[bool](ann, "hold", `"type":"react"`)
	call[bool](ann, "press", chosen, "Monday")
	call[string](ann, "says", ".chatnode-option[aria-pressed=false]", "Monday")
	_, err = bob.ClosePoll(t.Context(), conv, first)
	noError(t, err)
	run[any](ann, "void person.answer()")
	call[string](ann, "says", ".chatnode-options [role=alert]", "This poll is closed")
	call[string](ann, "says", chosen+"[aria-disabled=true]", "Monday")

	call[bool](ann, "press", "[aria-label='Create a poll']", "")
	for i, text := range []string{"Where?", "Canteen", "Park", "Harbor"} {
		call[bool](ann, "fill", "dialog label:nth-of-type("+strconv.Itoa(i+1)+") input", text)
	}
	accessible(ann)
	call[bool](ann, "key", "dialog label:first-of-type input", "Enter")
	call[bool](ann, "gone", "dialog")
	for _, option := range []string{"Park", "Harbor"} {
		call[bool](ann, "press", ".chatnode-option", option)
		call[string](ann, "says", chosen, option)
		call[string](ann, "says", "[data-own] .chatnode-options", "Choose one · 1 vote")
	}
	accessible(ann)
	call[bool](ann, "press", ".chatnode-options button", "Close poll")
	call[bool](ann, "press", "dialog form button", "Close poll")
	call[string](ann, "says", "[data-own] .chatnode-options", "Closed · 1 vote")
	call[bool](ann, "gone", "dialog, .chatnode-reactions, .chatnode-options .chatnode-link")
}

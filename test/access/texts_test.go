package access

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// A field that lets one member show a text to others must obey the before-send webhook, reports, search, erasure and retention. Every
// field of a request that can hold free text is therefore listed in filteredFields or in otherFields, as "OPERATION FIELD".

const forbiddenText = "555-0100"

// filteredFields has a request for each field that a webhook decides even if it reads only `text`. The field holds TEXT. MESSAGE is one of
// the sender's messages, and OFFER is a message with a button that is labeled TEXT.
var filteredFields = map[string]string{
	"POST conversations/{conv}/messages text":                 `{"text":"TEXT"}`,
	"POST conversations/{conv}/messages buttons.label":        `{"text":"Hi","buttons":[{"label":"TEXT","value":"v"}]}`,
	"POST conversations/{conv}/messages poll.options":         `{"text":"Hi","poll":{"options":["No","TEXT"]}}`,
	"POST conversations/{conv}/messages click":                `{"text":"TEXT","click":"TEXT","target":OFFER}`,
	"PATCH conversations/{conv}/messages/{seq} text":          `{"text":"TEXT"}`,
	"PATCH conversations/{conv}/messages/{seq} buttons.label": `{"text":"Hi","buttons":[{"label":"TEXT","value":"v"}]}`,
	"PUT conversations/{conv}/messages/{seq}/reaction text":   `{"text":"TEXT"}`,
	"POST scheduled text":                                     `{"kind":"message","conv":"project","text":"TEXT","due_ms":SOON}`,
	"PUT scheduled/{id} text":                                 `{"version":1,"kind":"message","conv":"project","text":"TEXT","due_ms":SOON}`,
	"POST /hooks/{conv}/{secret} text":                        `{"text":"TEXT"}`,
	"POST /hooks/{conv}/{secret} attachments":                 `{"attachments":[{"text":"TEXT"}]}`,
	"POST /hooks/{conv}/{secret} blocks":                      `{"blocks":[{"type":"section","text":{"type":"mrkdwn","text":"TEXT"}}]}`,
	"POST /hooks/{conv}/{secret} payload":                     `payload={"text":"TEXT"}`,
	"frame send text":                                         `"text":"TEXT"`,
	"frame send buttons.label":                                `"text":"Hi","buttons":[{"label":"TEXT","value":"v"}]`,
	"frame send poll.options":                                 `"text":"Hi","poll":{"options":["No","TEXT"]}`,
	"frame send click":                                        `"text":"TEXT","click":"TEXT","target":OFFER`,
	"frame edit text":                                         `"target":MESSAGE,"text":"TEXT"`,
	"frame edit buttons.label":                                `"target":MESSAGE,"text":"Hi","buttons":[{"label":"TEXT","value":"v"}]`,
	"frame react text":                                        `"target":MESSAGE,"text":"TEXT"`,
}

// otherFields lists the remaining fields by the reason why the webhook does not see them in `text`. Each line is "OPERATION: FIELD…".
var otherFields = map[string]string{
	"the webhook has always received it in a field of its own": `
		POST conversations/{conv}/messages: attachments.alt attachments.blur attachments.file attachments.name attachments.reference
		POST conversations/{conv}/messages: attachments.sha256 attachments.type attachments.url attachments.wave content_type data
		frame send: attachments.alt attachments.blur attachments.file attachments.name attachments.reference
		frame send: attachments.sha256 attachments.type attachments.url attachments.wave content_type data
		PATCH conversations/{conv}/messages/{seq}: content_type data
		frame edit: content_type data
		POST scheduled: content_type data
		PUT scheduled/{id}: content_type data
		POST /hooks/{conv}/{secret}: username`,
	"it is for programs, and clients do not show it; the webhook receives it in the field buttons": `
		POST conversations/{conv}/messages: buttons.style buttons.value
		PATCH conversations/{conv}/messages/{seq}: buttons.style buttons.value
		frame send: buttons.style buttons.value
		frame edit: buttons.style buttons.value`,
	"only the media process reads it": `
		POST conversations/{conv}/call/offer: sdp`,
	"it has no effect unless the checked text contains it": `
		POST conversations/{conv}/messages: preview
		PATCH conversations/{conv}/messages/{seq}: preview
		POST scheduled: preview
		PUT scheduled/{id}: preview
		frame send: preview
		frame edit: preview`,
	"it belongs to a profile, a conversation's settings or a file, which webhooks have never been asked about": `
		POST register: name
		PUT profile: about avatar data name
		PUT profile/data: data
		PUT profile/picture: body
		PUT profile/status: emoji text
		POST conversations: data title
		PATCH conversations/{conv}: avatar data title topic
		PUT conversations/{conv}/picture: body
		POST conversations/{conv}/incoming: name
		frame create: data title
		frame alter: avatar data title topic
		POST files/{conv}: body
		PATCH files/{conv}/{file}: body
		PUT files/{conv}/{file}/preview: body`,
	"only a bot can set it, in its profile": `
		PUT profile/commands: commands.about commands.name commands.usage`,
	"it is a part of moderation, and may have to quote a forbidden text": `
		POST conversations/{conv}/messages/{seq}/report: reason
		PUT conversations/{conv}/bans/{user}: reason
		PUT conversations/{conv}/restrictions/{user}: reason`,
	"it is end-to-end encrypted or a signed record of keys": `
		POST conversations: boxes.box boxes.for text
		POST conversations/{conv}/keys: boxes.box boxes.for text
		DELETE conversations/{conv}/messages/{seq}: text
		frame create: boxes.box boxes.for text
		frame key: boxes.box boxes.for text
		frame erase: text`,
	"other members never see it": `
		PUT contacts/{user}: name
		PUT drafts/{conv}: text
		frame draft: text
		POST scheduled: failure.args.text failure.code failure.detail failure.reason local_time zone
		PUT scheduled/{id}: failure.args.text failure.code failure.detail failure.reason local_time zone
		PUT do-not-disturb: schedule.end schedule.start schedule.zone
		PUT devices/{device}/push: channel endpoint key keys.auth keys.p256dh locale secret token topic`,
	"it is a credential, or a part of signing in": `
		POST register: device_name email email_proof invitation join locale password
		POST login: device_name password second_factor.challenge second_factor.code second_factor.name second_factor.passkey
		POST login/challenge: password ticket
		POST ticket: device_name new_password second_factor.challenge second_factor.code second_factor.name second_factor.passkey ticket
		POST refresh: refresh_token
		POST logout: refresh_token
		POST password: new_password password
		POST unregister: password
		POST two-factor/confirm: password second_factor.challenge second_factor.code second_factor.name second_factor.passkey
		POST two-factor/factors: challenge code name passkey
		POST sign-in/{provider}/callback: code state
		POST sign-in/{provider}/link: code verifier
		POST sign-in/{provider}/logout: logout_token
		POST sign-in/{provider}/ticket: code verifier
		POST email/confirm: token
		POST email/invitation: join locale
		POST email/link: token
		POST email/reset: locale
		POST email/verification: locale password
		POST email/visitor: locale token
		POST conversations/{conv}/email: locale page
		POST invitation: join
		POST conversations/{conv}/accept: code
		POST conversations/{conv}/invitations: code
		frame accept: code
		frame invite: code
		frame hello: token traceparent`,
	"it is a query or an option, and is not stored": `
		POST /hooks/{conv}/{secret}: link_names
		POST changes: cursor slots wait
		POST previews: url
		frame preview: url
		frame feed: before filter.convs filter.data filter.name token
		frame reactions: before text
		frame search: before languages text zone
		frame watch: users`,
}

// idFields are the names of the fields that refer to something by its ID, in any request.
var idFields = []string{"conv", "id", "after", "user", "to", "mentions", "device", "seat_id"}

// schema is the part of a JSON Schema that tells where a value can hold text.
type schema struct {
	Ref                 string `json:"$ref"`
	Type                any
	Enum                []any
	Const               any
	Items               *schema
	Properties          map[string]*schema
	AllOf, AnyOf, OneOf []*schema
}

// apiDocument is an OpenAPI or AsyncAPI document.
type apiDocument struct {
	Components struct{ Schemas map[string]*schema }
	Paths      map[string]map[string]struct {
		Parameters []struct {
			Name, In string
			Schema   *schema
		}
		RequestBody struct {
			Content map[string]struct{ Schema *schema }
		}
	}
}

// addTextFields adds the fields of a value that are strings or objects of any shape. A body without fields is named "body".
func (d *apiDocument) addTextFields(to map[string]bool, operation string, path []string, s *schema) {
	if s == nil || s.Enum != nil || s.Const != nil {
		return
	}
	referred := d.Components.Schemas[strings.TrimPrefix(s.Ref, "#/components/schemas/")]
	parts := slices.Concat(s.AllOf, s.AnyOf, s.OneOf, []*schema{s.Items, referred})
	parts = slices.DeleteFunc(parts, func(part *schema) bool { return part == nil })
	for _, part := range parts {
		d.addTextFields(to, operation, path, part)
	}
	for name, field := range s.Properties {
		if !slices.Contains(idFields, name) {
			d.addTextFields(to, operation, append(slices.Clip(path), name), field)
		}
	}
	isLeaf := len(parts)+len(s.Properties) == 0
	if isLeaf && !slices.Contains([]string{"integer", "number", "boolean", "null"}, fmt.Sprint(s.Type)) {
		if len(path) == 0 {
			path = []string{"body"}
		}
		to[operation+" "+strings.Join(path, ".")] = true
	}
}

// textFields returns the fields of all frames and routes that can hold free text, except for the routes of operators.
func textFields(t *testing.T) []string {
	t.Helper()
	asyncAPI, err := os.ReadFile("../../ws/asyncapi.json")
	if err != nil {
		t.Fatal(err)
	}
	var routes, frames apiDocument
	for doc, source := range map[*apiDocument][]byte{&routes: api.OpenAPI(), &frames: asyncAPI} {
		if err := json.Unmarshal(source, doc); err != nil {
			t.Fatal(err)
		}
	}
	fields := make(map[string]bool)
	for path, operations := range routes.Paths {
		for method, o := range operations {
			if method == "get" || strings.HasPrefix(path, "/v1/admin/") {
				continue
			}
			operation := strings.ToUpper(method) + " " + strings.TrimPrefix(path, "/v1/")
			for _, body := range o.RequestBody.Content {
				routes.addTextFields(fields, operation, nil, body.Schema)
			}
			for _, p := range o.Parameters {
				if p.In == "query" {
					routes.addTextFields(fields, operation, []string{p.Name}, p.Schema)
				}
			}
		}
	}
	for name, s := range frames.Components.Schemas {
		if frame, ok := strings.CutPrefix(name, "client_"); ok {
			frames.addTextFields(fields, "frame "+frame, nil, s)
		}
	}
	return slices.Sorted(maps.Keys(fields))
}

// A developer adds a field to a route or a frame. The test fails until they have decided whether it shows a member's text to others.
func TestNoTextFieldIsForgotten(t *testing.T) {
	names := slices.Collect(maps.Keys(filteredFields))
	for _, lines := range otherFields {
		for line := range strings.Lines(strings.TrimSpace(lines)) {
			operation, fields, _ := strings.Cut(strings.TrimSpace(line), ":")
			for field := range strings.FieldsSeq(fields) {
				names = append(names, operation+" "+field)
			}
		}
	}
	declared := textFields(t)
	for _, name := range declared {
		if !slices.Contains(names, name) {
			t.Errorf("%s can hold a member's text: if others see it, send it to the before-send webhook in `text`, cover it in reports, "+
				"search, erasure and retention, and add it to filteredFields; otherwise add it to otherFields", name)
		}
	}
	for _, name := range names {
		if !slices.Contains(declared, name) {
			t.Errorf("%s is classified, but does not exist", name)
		}
	}
}

// A webhook rejects every text with a phone number, and knows no other field. Each filtered field works with a harmless text, and is
// rejected with the number.
func TestTextOnlyWebhookDecidesFilteredFields(t *testing.T) {
	t.Parallel()
	w, use := newFilteredWorkspace(t)
	const harmless = "harmless"
	offer, _ := w.post("tom", `{"text":"Hi","buttons":[{"label":%q,"value":%q},{"label":%q,"value":%q}]}`, harmless, harmless, forbiddenText, forbiddenText)
	old, _ := w.post("tom", `{"text":%q}`, forbiddenText)
	message, _ := w.post("tom", `{"text":"Hi"}`)
	var hook struct{ Path string }
	w.decode(w.must("tom", "POST", project+"/incoming", `{"name":"Shop"}`), &hook)
	use(func(text string) string {
		if strings.Contains(text, forbiddenText) {
			return ""
		}
		return text
	})
	exchange := w.socket("tom")
	exchange(`{"type":"hello","device":"d"}`, "welcome")

	for field, template := range filteredFields {
		words := strings.Fields(field)
		method, route := words[0], words[1]
		for text, wantRejected := range map[string]bool{harmless: false, forbiddenText: true} {
			body := strings.NewReplacer("TEXT", text, "OFFER", fmt.Sprint(offer), "MESSAGE", fmt.Sprint(message),
				"SOON", fmt.Sprint(time.Now().Add(300*time.Millisecond).UnixMilli())).Replace(template)
			var got string
			var stored bool
			switch {
			case method == "frame":
				got = exchange(fmt.Sprintf(`{"type":%q,"ref":1,"conv":"project","id":%q,%s}`, route, newID(), body), `"ref":1`)
				stored = strings.Contains(got, `"type":"ack"`)
			case strings.HasPrefix(route, "scheduled"):
				got, stored = w.sendScheduled(method, body)
			default:
				path := strings.NewReplacer("{conv}", "project", "{seq}", fmt.Sprint(message)).Replace("/v1/" + route)
				if strings.HasPrefix(route, "/hooks/") {
					path = hook.Path
				}
				var status int
				status, got = w.call("tom", method, path, body)
				stored = status < 300
			}
			byWebhook := strings.Contains(got, "rejected_by_app") || got == "action_prohibited" // Slack's error, from an incoming webhook
			if stored == wantRejected || byWebhook != wantRejected {
				t.Errorf("%s with %q: got %s, want a rejection by the webhook: %t", field, text, got, wantRejected)
			}
		}
	}
	w.expect(403, "rejected_by_app", "tom", "POST", project+"/messages", `{"forward":{"conv":"project","seq":%d}}`, old)
	w.contains(w.must("gil", "GET", fmt.Sprintf("%s/entries?after=%d", project, message), ""), "-"+forbiddenText)
}

// sendScheduled creates or replaces a scheduled message, and returns the sender's list once that message has been sent or has failed.
func (w *workspace) sendScheduled(method, body string) (list string, sent bool) {
	w.t.Helper()
	var item struct{ ID string }
	if method == "POST" {
		w.decode(w.must("tom", method, "/v1/scheduled", body), &item)
	} else {
		later := time.Now().Add(time.Hour).UnixMilli()
		w.decode(w.must("tom", "POST", "/v1/scheduled", `{"kind":"message","conv":"project","text":"Hi","due_ms":%d}`, later), &item)
		w.must("tom", method, "/v1/scheduled/"+item.ID, body)
	}
	wait.True(w.t, "the scheduled message is sent or has failed", func() bool {
		list = w.must("tom", "GET", "/v1/scheduled", "")
		sent = !strings.Contains(list, item.ID)
		return sent || strings.Contains(list, `"failure"`)
	})
	if !sent {
		w.must("tom", "DELETE", "/v1/scheduled/"+item.ID, "")
	}
	return list, sent
}

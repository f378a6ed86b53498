package access

import (
	"encoding/json"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/api"
)

// This file finds the inputs that may be user IDs. The schemas do not mark them, so every string counts until it is listed here or has a
// case in identitycases_test.go. An input is written as "METHOD path field" or "frame type field"; "?" marks a query parameter.

// notUserIDs lists the names of strings that are no user ID in any request. Do not add a name that could also be used for one.
const notUserIDs = `
	?cluster ?conv ?convs ?challenge ?code ?data ?invite ?join ?languages ?link ?link_names ?locale ?next ?node ?page ?part ?require ?row ?state ?text ?token ?v
	?cursor ?wait ?zone {address} {conv} {device} {emoji} {file} {handle} {id} {invitation} {name} {provider} {secret} {token} {webhook}
	about alt archive avatar avoid blur box challenge channel click cluster code content_type conv convs cursor detail device device_name email email_proof
	emoji end endpoint file handle hash have id image invitation join key key_name auth p256dh label languages local_time locale logo logout_token name
	new_password node options origin overlap page password payload prefix preview reason reference refresh_token roles scim_group scopes sdp seat_id secret sha256
	skip_event slack_id slots source start state style text ticket title token topic traceparent type url usage value verifier wait wave zone
	header:Idempotency-Key header:Chatnode-Device header:Chatnode-Copy header:Last-Event-ID header:Range header:Repr-Digest header:Upload-Metadata`

// otherStrings lists the inputs that need no case, by the reason.
var otherStrings = map[string]string{
	"not a user ID": `
		POST conversations/{conv}/messages after, frame send after, GET feed ?before, frame feed before, GET search ?after, GET search ?before,
		frame reactions before, frame search before, GET scheduled ?after,
		GET admin/import ?after, GET emoji ?names, GET files/{conv}/{file} ?name, GET files/{conv}/{file}/preview ?name,
		POST email/verification to, POST email/reset to, POST email/invitation to, POST admin/email/test to, POST admin/invitations/email to,
		POST conversations/{conv}/email to,
		POST admin/transfer to, POST admin/scim/map group, POST admin/scim/unmap group, POST /hooks/{conv}/{secret} username,
		GET channels ?q, GET admin/channels ?q, GET admin/scim/groups ?q`,
	"text that is matched against names":                       `GET people ?q, GET conversations/{conv}/members ?q, GET feed ?name`,
	"a cursor from the previous response":                      `GET contacts ?after, GET conversations/{conv}/restrictions ?after, GET admin/users/import ?after`,
	"the server ignores it":                                    `POST scheduled failure.args.user, PUT scheduled/{id} failure.args.user`,
	"it is resolved like any mention when the message is sent": `POST scheduled mentions, PUT scheduled/{id} mentions`,
	"it must be a member, including a second account, and is signed": `
		POST conversations boxes.for, POST conversations/{conv}/keys boxes.for, frame create boxes.for, frame key boxes.for`,
	"the caller is anonymous, and must not learn the account": `POST register user, POST login user, POST login/challenge user, POST admin/observe user`,
	"it is the identity to link":                              `POST admin/users/link-sso users.to, POST admin/users/unlink-sso users.to`,
}

// schemaDocument is a decoded OpenAPI or AsyncAPI document.
type schemaDocument map[string]any

func objectOf(v any) map[string]any {
	object, _ := v.(map[string]any)
	return object
}

func listOf(v any) []any {
	list, _ := v.([]any)
	return list
}

// follow returns an object, or the one that it refers to.
func (d schemaDocument) follow(v any) map[string]any {
	ref, ok := objectOf(v)["$ref"].(string)
	if !ok {
		return objectOf(v)
	}
	target := map[string]any(d)
	for part := range strings.SplitSeq(strings.TrimPrefix(ref, "#/"), "/") {
		target = objectOf(target[part])
	}
	return d.follow(target)
}

// strings returns the paths of the free-form strings in a schema.
func (d schemaDocument) strings(v any, path string) (all []string) {
	schema := d.follow(v)
	if schema == nil {
		return nil
	}
	for _, part := range slices.Concat(listOf(schema["allOf"]), listOf(schema["oneOf"]), listOf(schema["anyOf"])) {
		all = append(all, d.strings(part, path)...)
	}
	for name, field := range objectOf(schema["properties"]) {
		all = append(all, d.strings(field, strings.TrimPrefix(path+"."+name, "."))...)
	}
	all = slices.Concat(all, d.strings(schema["items"], path), d.strings(schema["additionalProperties"], path))
	isString := schema["type"] == "string" || slices.Contains(listOf(schema["type"]), any("string"))
	isFixed := schema["enum"] != nil || schema["const"] != nil
	if isString && !isFixed && path != "" {
		all = append(all, path)
	}
	return all
}

func (d schemaDocument) stringsOfOperation(operation map[string]any) (all []string) {
	for _, p := range listOf(operation["parameters"]) {
		parameter := d.follow(p)
		name, _ := parameter["name"].(string)
		notation := map[any]string{"query": "?" + name, "path": "{" + name + "}", "header": "header:" + name}
		all = append(all, d.strings(parameter["schema"], notation[parameter["in"]])...)
	}
	for _, content := range objectOf(d.follow(operation["requestBody"])["content"]) {
		all = append(all, d.strings(objectOf(content)["schema"], "")...)
	}
	return all
}

// possibleUserIDs returns the inputs of all routes and frames that [notUserIDs] does not rule out.
func possibleUserIDs(t *testing.T) []string {
	t.Helper()
	var routes, frames schemaDocument
	source, err := os.ReadFile("../../ws/asyncapi.json")
	if err == nil {
		err = json.Unmarshal(source, &frames)
	}
	if err == nil {
		err = json.Unmarshal(api.OpenAPI(), &routes)
	}
	if err != nil {
		t.Fatal(err)
	}
	found, harmless := map[string]bool{}, strings.Fields(notUserIDs)
	add := func(request string, fields []string) {
		for _, field := range fields {
			if !slices.Contains(harmless, field[strings.LastIndex(field, ".")+1:]) {
				found[request+" "+field] = true
			}
		}
	}
	for path, operations := range objectOf(routes["paths"]) {
		for method, operation := range objectOf(operations) {
			add(strings.ToUpper(method)+" "+strings.TrimPrefix(path, "/v1/"), routes.stringsOfOperation(objectOf(operation)))
		}
	}
	for name, schema := range objectOf(objectOf(frames["components"])["schemas"]) {
		if frame, isRequest := strings.CutPrefix(name, "client_"); isRequest {
			add("frame "+frame, frames.strings(schema, ""))
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// TestEveryUserIDIsClassified fails for a route or frame with a new string, until someone decides what it does with a linked identity.
func TestEveryUserIDIsClassified(t *testing.T) {
	inputs, classified := possibleUserIDs(t), slices.Collect(maps.Keys(identityCases))
	for _, list := range otherStrings {
		for input := range strings.SplitSeq(list, ",") {
			classified = append(classified, strings.TrimSpace(input))
		}
	}
	for _, input := range classified {
		if !slices.Contains(inputs, input) {
			t.Errorf("%s does not exist", input)
		}
	}
	for _, input := range inputs {
		if !slices.Contains(classified, input) {
			t.Errorf("%s may be a user ID: handle a linked identity and add a case to identityCases, or list it in this file", input)
		}
	}
}

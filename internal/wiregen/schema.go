package main

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"slices"
	"strings"
)

// view is an object under the name that a document or an SDK has published for it.
type view struct {
	of      *object
	without string // fields that it does not have there
	require string // optional fields that it always has there
	extra   schema
}

type views map[string]view

func (v view) fields() (rows []row) {
	for _, r := range v.of.fields() {
		if slices.Contains(strings.Fields(v.require), r.name) {
			r.omitZero, r.condition = false, ""
		}
		if !r.readOnly && !slices.Contains(strings.Fields(v.without), r.name) {
			rows = append(rows, r)
		}
	}
	return rows
}

// nameOf is "" for an object that is spelled out where it is used.
func (all views) nameOf(o *object) string {
	for name, v := range all {
		if v.of == o {
			return name
		}
	}
	return ""
}

func ref(path string) schema { return schema{"$ref": "#/" + path} }

func (all views) objectSchema(v view) schema {
	properties := schema{}
	s := schema{"type": "object", "properties": properties}
	var required []string
	for _, r := range v.fields() {
		p := all.kindSchema(r.kind)
		if r.doc != "" {
			ofKind, _ := p["description"].(string)
			p["description"] = strings.TrimSpace(r.doc + " " + ofKind)
		}
		properties[r.name] = p
		if r.required() {
			required = append(required, r.name)
			s["required"] = required
		}
	}
	if v.of.doc != "" {
		s["description"] = goName(v.of.name) + " " + v.of.doc
	}
	maps.Copy(s, v.extra)
	return s
}

func (all views) kindSchema(k kind) schema {
	switch name := all.nameOf(k.object); {
	case k.item != nil:
		return k.with("items", all.kindSchema(*k.item)).schema
	case k.object == clientLimits: // a map, because later nodes name more
		return schema{"type": "object", "additionalProperties": number.schema}
	case name != "":
		return ref("components/schemas/" + name)
	case k.object != nil:
		return all.objectSchema(view{of: k.object})
	}
	return maps.Clone(k.schema)
}

func (all views) schemas() schema {
	out := schema{}
	for name, v := range all {
		out[name] = all.objectSchema(v)
	}
	return out
}

func indented(document any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	err := e.Encode(document)
	return b.Bytes(), err
}

func asyncAPI() ([]byte, error) {
	all := views{
		"attachment": {of: attachment}, "change": {of: change}, "cursor": {of: cursor}, "entry": {of: entry}, "feed_row": {of: feedRow},
		"hit": {of: hit}, "mark": {of: mark}, "member": {of: member}, "note": {of: note}, "presence": {of: presence},
	}
	messages, inChannel := schema{}, schema{}
	operation := func(action, side string, frames []*object) schema {
		var refs []schema
		for _, o := range frames {
			name := side + "_" + o.name
			header := []row{always("type", text.oneOf(o.name)), optional("ref", number.with("minimum", 1))}
			all[name] = view{of: &object{rows: append(header, o.rows...)}}
			messages[name] = schema{
				"name": o.name, "summary": goName(o.name) + " " + o.doc, "contentType": "application/json",
				"payload": ref("components/schemas/" + name),
			}
			inChannel[name] = ref("components/messages/" + name)
			refs = append(refs, ref("channels/socket/messages/"+name))
		}
		return schema{"action": action, "channel": ref("channels/socket"), "summary": "The frames that a " + side + " can send.", "messages": refs}
	}
	operations := schema{"request": operation("receive", "client", requests), "answer": operation("send", "node", replies)}
	return indented(schema{
		"asyncapi": "3.0.0", "defaultContentType": "application/json",
		"info": schema{
			"title": "chatnode WebSocket", "version": "1.0.0",
			"description": "The real-time API of chatnode. In both directions, a text frame contains one JSON object or an array of 1 to 512 objects. " +
				"See docs/reference/websocket-api.md for the protocol, and docs/guides/ for the individual features.",
		},
		"servers": schema{"node": schema{"host": "localhost:7400", "protocol": "ws", "description": "Any node of the cluster."}},
		"channels": schema{"socket": schema{
			"address": "/v1/ws", "title": "WebSocket connection", "description": "Connect with the subprotocol chatnode.v1.json.", "messages": inChannel,
		}},
		"operations": operations,
		"components": schema{"messages": messages, "schemas": all.schemas()},
	})
}

// bodies are the frames that also travel over HTTP, where the path names the conversation and a header the id.
var bodies = views{
	"Attachment": {of: attachment}, "Change": {of: change}, "Entry": {of: entry, require: "device"}, "FeedRow": {of: feedRow},
	"Hit": {of: hit}, "Mark": {of: mark}, "Note": {of: note}, "Page": {of: feedPage}, "Problem": {of: problem},
	"Button": {of: button}, "NewPoll": {of: newPoll}, "Call": {of: call},

	"Create":       {of: find(requests, "create"), without: "id"},
	"Message":      {of: find(requests, "send"), without: "conv id"},
	"Changes":      {of: find(requests, "members"), without: "conv id"},
	"Alter":        {of: find(requests, "alter"), without: "conv id", extra: schema{"minProperties": 1}},
	"Invite":       {of: find(requests, "invite"), without: "conv"},
	"Accept":       {of: find(requests, "accept"), without: "conv id"},
	"Marks":        {of: find(requests, "mark")},
	"FeedSettings": {of: find(requests, "set"), without: "conv id", extra: schema{"minProperties": 1, "additionalProperties": false}},
	"Text":         {of: find(requests, "react"), without: "conv id target"},
	"ThreadMark":   {of: find(requests, "mark_thread"), without: "conv"},
	"ReactionMark": {of: find(requests, "mark_reactions"), without: "conv"},
	"Edit":         {of: find(requests, "edit"), without: "conv id target"},
	"Draft":        {of: find(requests, "draft"), without: "conv"},

	"Ack":        {of: find(replies, "ack"), without: "peer", require: "conv"},
	"Messages":   {of: find(replies, "page")},
	"Info":       {of: find(replies, "info"), require: "policy"},
	"Proof":      {of: find(replies, "proof")},
	"Feed":       {of: find(replies, "feed")},
	"Readers":    {of: find(replies, "marks")},
	"Invitation": {of: find(replies, "invited")},
	"Presence":   {of: find(replies, "presence"), without: "state ttl_ms", require: "users"},
	"Thread":     {of: find(replies, "thread")},
	"Found":      {of: find(replies, "search")},
	"DraftPage":  {of: find(replies, "drafts")},
	"Reactors":   {of: find(replies, "reacted")},

	"Link": {of: find(requests, "preview")}, "LinkPreview": {of: linkPreview},

	"Box": {of: box}, "Key": {of: find(requests, "key"), without: "conv id"}, "KeysOf": {of: find(requests, "keys")}, "KeyLogs": {of: find(replies, "keys")},
	"Erase": {of: find(requests, "erase"), without: "conv id target"},

	"ImportPermissions": {without: "post", of: &object{
		name: "import_permissions", doc: "are the permissions that a settings entry changes.", rows: permissions(),
	}},
}

const openAPIPath = "api/openapi.json"

// openAPI replaces the schemas of bodies in the document. Everything else is edited by hand in that file.
func openAPI() ([]byte, error) {
	var doc struct {
		OpenAPI    json.RawMessage   `json:"openapi"`
		Info       json.RawMessage   `json:"info"`
		Servers    json.RawMessage   `json:"servers"`
		Security   json.RawMessage   `json:"security"`
		Tags       json.RawMessage   `json:"tags"`
		Paths      json.RawMessage   `json:"paths"`
		Components map[string]schema `json:"components"`
	}
	old, err := os.ReadFile(openAPIPath)
	if err != nil {
		return nil, err
	}
	d := json.NewDecoder(bytes.NewReader(old))
	d.DisallowUnknownFields() // they would be lost
	if err := d.Decode(&doc); err != nil {
		return nil, err
	}
	maps.Copy(doc.Components["schemas"], bodies.schemas())
	for _, page := range []string{"Page", "Messages"} { // only HTTP has this field
		doc.Components["schemas"][page].(schema)["properties"].(schema)["messages"] = schema{"$ref": "#/components/schemas/CurrentMessages"}
	}
	return indented(doc)
}

package main

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// interfaces are what the TypeScript SDK exports. It fills in the zeros of required fields that a node leaves out.
var interfaces = views{
	"Attachment": {of: attachment}, "Change": {of: change}, "Entry": {of: entry, require: "salt"}, "Hit": {of: hit},
	"Mark": {of: mark}, "Note": {of: note}, "Receipt": {of: memberMark}, "LinkPreview": {of: linkPreview}, "Source": {of: source},
	"Box": {of: box}, "KeyLog": {of: keyLog}, "LastMessage": {of: lastMessage}, "FeedFilter": {of: feedFilter, without: "name channel_archived"},
	"Button": {of: button}, "NewPoll": {of: newPoll}, "Call": {of: call}, "CallSeat": {of: callSeat}, "CallSummary": {of: callSummary},

	"FeedRow":    {of: feedRow, require: "version head msg_no read read_no delivered unread"},
	"Settings":   {of: &object{doc: "are the properties of a conversation that admins can change.", rows: slices.Concat(settings(), permissions(), options())}},
	"Ack":        {of: find(replies, "ack"), without: "peer"},
	"Page":       {of: find(replies, "page"), require: "more"},
	"Info":       {of: find(replies, "info"), require: "role"},
	"Proof":      {of: find(replies, "proof")},
	"FeedPage":   {of: find(replies, "feed"), require: "token"},
	"Invitation": {of: find(replies, "invited")},
	"Welcome":    {of: find(replies, "welcome"), require: "expires"},
	"Thread":     {of: find(replies, "thread")},
	"Found":      {of: find(replies, "search")},
	"SavedDraft": {of: savedDraft},
	"DraftPage":  {of: find(replies, "drafts")},
	"Reactors":   {of: find(replies, "reacted")},
}

const tsPreamble = `// The types of the protocol in docs/reference/websocket-api.md. Later server releases may add fields.
import type { Code } from "./errors.js";

/** Any frame sent by the server. */
export interface Frame {
  type: string;
  ref?: number;
  code?: Code;
  message?: string;
  retry_after_ms?: number;
  [field: string]: unknown;
}

/** Custom data: a JSON object of up to 4,096 bytes that the server stores for the application without interpreting it. */
export type Data = Record<string, unknown>;
`

func typeScript() ([]byte, error) {
	var f file
	f.line("%s", banner+tsPreamble)
	for _, k := range []kind{role, convKind, policy, level, notify} {
		f.line(`export type %s = "%s";`, k.ts, strings.Join(k.schema["enum"].([]string), `" | "`))
	}
	f.line(`export type EntryType = "%s" | (string & {});`, strings.ReplaceAll(entryTypes, ", ", `" | "`))
	for _, name := range slices.Sorted(maps.Keys(interfaces)) {
		v := interfaces[name]
		f.line("\n/** %s %s */\nexport interface %[1]s {", name, v.of.doc)
		for _, r := range v.fields() {
			if r.doc != "" {
				f.line("  /** %s */", r.doc)
			}
			f.line("  %s;", tsField(r))
		}
		f.line("}")
	}
	return f.Bytes(), nil
}

func tsPermissions() ([]byte, error) {
	var names []string
	for _, p := range chat.PermissionFields {
		names = append(names, strconv.Quote(p.Name))
	}
	var f file
	f.line("%s/** The settings that say what the members of a conversation may do. */", banner)
	f.line("export type PermissionName = %s;", strings.Join(names, " | "))
	return f.Bytes(), nil
}

func tsField(r row) string {
	if r.required() && r.name != "total_unread" { // which was released as optional
		return r.name + ": " + tsType(r.kind)
	}
	return r.name + "?: " + tsType(r.kind)
}

func tsType(k kind) string {
	switch name := interfaces.nameOf(k.object); {
	case k.item != nil:
		return tsType(*k.item) + "[]"
	case k.object == nil:
		return k.ts
	case k.object == clientLimits:
		return "Record<string, number>"
	case k.object == feedPage:
		return "Page"
	case name != "":
		return name
	}
	var fields []string
	for _, r := range k.object.fields() {
		fields = append(fields, tsField(r))
	}
	return "{ " + strings.Join(fields, "; ") + " }"
}

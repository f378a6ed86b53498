package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// This file reads the models of the Python, Kotlin and Dart SDKs from the OpenAPI document. python.go, kotlin.go and dart.go print them.

// audience says which SDKs have a model.
type audience int

const (
	everySDK audience = iota
	backendSDK
)

// modelRoots are the schemas that the SDKs use directly. The schemas that those refer to become models too.
var modelRoots = []struct {
	schema   string
	sent     bool
	audience audience
}{
	{schema: "LiveEvent"}, {schema: "Ack"}, {schema: "Grant"}, {schema: "Me"}, {schema: "Presence"}, {schema: "Problem"},
	{schema: "Message", sent: true}, {schema: "Edit", sent: true}, {schema: "Create", sent: true}, {schema: "SetPushTarget", sent: true},
	{schema: "ChangePage", audience: backendSDK},
}

// modelNames renames schemas for the SDKs, and names those that the document spells out inside a property. Released names must not change.
var modelNames = map[string]string{
	"LiveMessage": "Message", "LiveSystemMessage": "SystemMessage", "LiveConversation": "Conversation", "LiveUser": "User",
	"LiveReceipt": "Receipt", "LiveTyping": "Typing", "LiveMessage.webhook": "WebhookSender",
	"Message": "NewMessage", "Message.forward": "MessageRef", "Edit": "MessageEdit", "Create": "NewConversation", "Change": "MemberChange",
	"FeedRow": "ConversationRow", "FeedRow.last": "LastMessage", "Presence": "PresenceList", "Presence.users": "Presence",
	"Call.seats":    "CallSeat",
	"SetPushTarget": "PushSubscription", "SetPushTarget.keys": "WebPushKeys", "Problem.args": "ProblemArgs", "ChangePage.changes": "ConversationChanges",
}

// modelDocs replace the descriptions that are missing, or that begin with a name which the SDKs do not use.
var modelDocs = map[string]string{
	"Call":                "The active call of a conversation.",
	"CallSeat":            "A participant of a call.",
	"ConversationChanges": "The new entries of one conversation.",
	"ConversationRow":     "One conversation in a user's conversation list.",
	"Grant":               "The tokens of a password session.",
	"LastMessage":         "The latest message that the user can see in a conversation's main timeline.",
	"Me":                  "The caller's identity and rights.",
	"MemberChange":        "A user and their new role. The role none removes them from the conversation.",
	"MessageEdit":         "The new content of one of the user's own messages.",
	"MessageRef":          "A message to forward.",
	"NewConversation":     "A conversation to create.",
	"NewMessage":          "A message to send.",
	"PresenceList":        "The online status of several users.",
	"ProblemArgs":         "The values that the explanation of an error's reason refers to.",
	"PushSubscription":    "Where and how a device receives push notifications.",
}

// omittedFields belong to end-to-end encryption, which these SDKs do not have.
var omittedFields = []string{"Create.boxes"}

// model is a class of an SDK.
type model struct {
	name, doc string
	fields    []modelField // the required ones first, and otherwise by name
	// sent is true if requests contain the model. Its optional fields are then nullable, because a request distinguishes an empty value from
	// a missing one. In other models, a missing field has its zero value, unless it is a model itself.
	sent bool

	variants   []string // the members of a union, which has no fields
	union, tag string   // of such a member: the union's name, and the value of the JSON field "type", which is not among its fields
}

type modelField struct {
	name, doc string // the name is that in JSON
	typ       modelType
	required  bool
}

// modelType is the type of a field. Enumerations are strings, because later servers may add values.
type modelType struct {
	kind  typeKind
	item  *modelType // of a list or a map
	model string
}

type typeKind int

const (
	stringType typeKind = iota
	intType             // 64 bits
	boolType
	jsonObjectType // the application's own data
	listType
	mapType // with strings as keys
	objectType
)

var scalarTypes = map[string]typeKind{"string": stringType, "integer": intType, "boolean": boolType}

// jsonSchema has the parts of a schema that the models need.
type jsonSchema struct {
	Ref                  string `json:"$ref"`
	Type, Description    string
	Required             []string
	Properties           map[string]jsonSchema
	Items                *jsonSchema
	AdditionalProperties json.RawMessage
	Discriminator        struct{ Mapping map[string]string }
}

type modelReader struct {
	schemas map[string]jsonSchema
	models  map[string]*model
	sent    bool // of the root that is being read
}

// readModels returns the models of an audience by name. It reads the document as this run generates it, so one run updates everything.
func readModels(audience audience) ([]*model, error) {
	text, err := openAPI()
	if err != nil {
		return nil, err
	}
	var document struct {
		Components struct{ Schemas map[string]jsonSchema }
	}
	if err := json.Unmarshal(text, &document); err != nil {
		return nil, err
	}
	r := modelReader{schemas: document.Components.Schemas, models: map[string]*model{}}
	for _, root := range modelRoots {
		if root.audience > audience {
			continue
		}
		r.sent = root.sent
		if _, err := r.typeOf("", jsonSchema{Ref: root.schema}); err != nil {
			return nil, err
		}
	}
	return slices.SortedFunc(maps.Values(r.models), func(a, b *model) int { return cmp.Compare(a.name, b.name) }), nil
}

// typeOf returns the type of the schema at a path such as "FeedRow.last", and adds the models that it needs.
func (r *modelReader) typeOf(path string, s jsonSchema) (modelType, error) {
	if kind, ok := scalarTypes[s.Type]; ok {
		return modelType{kind: kind}, nil
	}
	var values jsonSchema
	switch {
	case s.Ref != "":
		name := strings.TrimPrefix(s.Ref, "#/components/schemas/")
		return r.typeOf(name, r.schemas[name])
	case s.Items != nil:
		item, err := r.typeOf(path, *s.Items)
		return modelType{kind: listType, item: &item}, err
	case s.Properties != nil || s.Discriminator.Mapping != nil:
		return r.addModel(path, s)
	case json.Unmarshal(s.AdditionalProperties, &values) == nil && values.Type != "":
		item, err := r.typeOf(path, values)
		return modelType{kind: mapType, item: &item}, err
	case s.Type == "object":
		return modelType{kind: jsonObjectType}, nil
	}
	return modelType{}, fmt.Errorf("the SDKs have no type for the schema of %s", path)
}

func (r *modelReader) addModel(path string, s jsonSchema) (modelType, error) {
	m := &model{name: cmp.Or(modelNames[path], path), sent: r.sent}
	m.doc = cmp.Or(modelDocs[m.name], s.Description)
	if strings.Contains(m.name, ".") {
		return modelType{}, fmt.Errorf("add a name for %s to modelNames", path)
	}
	if earlier := r.models[m.name]; earlier != nil {
		m.sent = m.sent || earlier.sent
	}
	r.models[m.name] = m

	for _, tag := range slices.Sorted(maps.Keys(s.Discriminator.Mapping)) {
		typ, err := r.typeOf("", jsonSchema{Ref: s.Discriminator.Mapping[tag]})
		if err != nil {
			return modelType{}, err
		}
		variant := r.models[typ.model]
		variant.union, variant.tag = m.name, tag
		variant.fields = slices.DeleteFunc(variant.fields, func(f modelField) bool { return f.name == "type" })
		m.variants = append(m.variants, variant.name)
	}

	var optionalFields []modelField
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		property := s.Properties[name]
		if slices.Contains(omittedFields, path+"."+name) {
			continue
		}
		typ, err := r.typeOf(path+"."+name, property)
		if err != nil {
			return modelType{}, err
		}
		field := modelField{name: name, doc: property.Description, typ: typ, required: slices.Contains(s.Required, name)}
		if field.required {
			m.fields = append(m.fields, field)
		} else {
			optionalFields = append(optionalFields, field)
		}
	}
	m.fields = append(m.fields, optionalFields...)
	return modelType{kind: objectType, model: m.name}, nil
}

// nullable reports whether a missing field is null instead of having its zero value.
func (m *model) nullable(f modelField) bool {
	return !f.required && (m.sent || f.typ.kind == objectType)
}

// camelCase returns the name of a field in Kotlin and Dart.
func camelCase(name string) string {
	words := strings.Split(name, "_")
	for i := 1; i < len(words); i++ {
		words[i] = strings.ToUpper(words[i][:1]) + words[i][1:]
	}
	return strings.Join(words, "")
}

// wrapText breaks a description into lines of at most the given width, for comments.
func wrapText(text string, width int) []string {
	var lines []string
	for word := range strings.FieldsSeq(text) {
		if last := len(lines) - 1; last >= 0 && len(lines[last])+1+len(word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

package locales_test

import (
	"encoding/json"
	"testing"

	"github.com/chatnode/chatnode/web/locales"
)

// replies returns a catalog that translates chat.replies with the given plural forms.
func replies(categories ...string) string {
	messages := make(map[string]string)
	for _, category := range categories {
		messages["chat.replies_"+category] = "{{count}} " + category
	}
	data, _ := json.Marshal(messages) // cannot fail for strings
	return string(data)
}

func TestValidate(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, tag, catalog, want string }{
		{"partial translation", "de", `{"chat.open": "Öffnen"}`, ""},
		{"reordered markup", "de", `{"chat.search": "<b>Suche</b> mit {{key}}"}`, ""},
		{"unknown ID", "de", `{"chat.lfet": "x"}`, "de.json: chat.lfet: en.json has no such message"},

		{"missing placeholder", "de", `{"chat.left": "Jemand ist gegangen"}`, "but needs [{{name}}]"},
		{"translated placeholder", "es", `{"chat.left": "{{nombre}} salió"}`, "has the placeholders and tags [{{nombre}}], but needs [{{name}}]"},
		{"additional placeholder", "de", `{"chat.open": "{{name}} öffnen"}`, "but needs []"},
		{"single braces", "de", `{"chat.open": "{name} öffnen"}`, "braces may only enclose a placeholder"},
		{"missing tag", "de", `{"chat.search": "Suche mit {{key}}"}`, "but needs [</b> <b> {{key}}]"},
		{"reversed tags", "de", `{"chat.search": "</b>Suche<b> mit {{key}}"}`, "each tag must enclose text"},
		{"empty tag", "de", `{"chat.search": "Suche<b></b> mit {{key}}"}`, "each tag must enclose text"},

		{"Chinese", "zh", replies("other"), ""},
		{"Spanish with the form for millions", "es", replies("one", "many", "other"), ""},
		{"Czech", "cs", replies("one", "few", "other"), ""},
		{"Czech with English forms", "cs", replies("one", "other"), "the plural form _few is missing"},
		{"Arabic", "ar", replies("zero", "one", "two", "few", "many", "other"), ""},
		{"Arabic without the dual", "ar", replies("zero", "one", "few", "many", "other"), "the plural form _two is missing"},
		{"Russian without the fallback", "ru", replies("one", "few", "many"), "the plural form _other is missing"},
		{"no plural forms", "de", `{"chat.replies": "{{count}} Antworten"}`, "the plural form _other is missing"},
		{"unexpected plural forms", "de", `{"chat.open_other": "Öffnen"}`, "plural suffixes"},
		{"German spells out 1", "de", `{"chat.replies_one": "Eine Antwort", "chat.replies_other": "{{count}} Antworten"}`, ""},
		{"French uses the singular for 0 too", "fr", `{"chat.replies_one": "Une réponse", "chat.replies_other": "{{count}} réponses"}`, "but needs [{{count}}]"},

		{"English without a singular", "en", replies("other"), "the plural form _one is missing"},
		{"English with the separator", "en", `{"a": "this|that"}`, "cannot contain |"},
		{"English with nested tags", "en", `{"a": "<b>very <i>bold</i></b>"}`, "tags cannot be nested"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			catalogs := map[string]*locales.Catalog{locales.Source: mustParse(t, locales.Source, englishCatalog)}
			catalogs[c.tag] = mustParse(t, c.tag, c.catalog)
			checkError(t, locales.Validate(catalogs), c.want)
		})
	}
}

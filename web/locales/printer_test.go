package locales

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestPrinterMatchesLocales(t *testing.T) {
	for locale, want := range map[string]string{
		"": "en", "en-US": "en", "de": "de", "de_AT": "de", "es-419": "es", "zh-Hans-CN": "zh", "ar-EG": "ar",
		"fa": "en", "tlh": "en", "xx": "en", "not a locale": "en",
	} {
		if got := NewPrinter(locale).catalog.Tag.String(); got != want {
			t.Errorf("the locale %q selects %s, want %s", locale, got, want)
		}
	}
}

func TestWellFormed(t *testing.T) {
	for locale, want := range map[string]bool{
		"de": true, "pt-BR": true, "pt_BR": true, "zh-Hant-TW": true, "de-DE-u-co-phonebk": true, "xx": true,
		"": false, "d": false, "de-": false, "de DE": false, "de,en;q=0.8": false, "de-x" + strings.Repeat("-abcdefgh", 10): false,
	} {
		if got := WellFormed(locale); got != want {
			t.Errorf("WellFormed(%q) = %t, want %t", locale, got, want)
		}
	}
}

func TestPrinterText(t *testing.T) {
	catalogs := loadPushCatalogs(fstest.MapFS{
		"en.json": {Data: []byte(`{"other": "Other", "push": {"from": "{{name}}: {{text}}", "files_one": "a file", "files_other": "{{count}} files"}}`)},
		"ar.json": {Data: []byte(`{"push": {"files_two": "two", "files_few": "few {{count}}"}}`)},
		"fr.json": {Data: []byte(`{}`)},
		"de.json": {Data: []byte(`{"push": `)},
	})
	for _, tt := range []struct {
		name, locale, id string
		values           Values
		want             string
	}{
		{"dual", "ar", "push.files", Values{"count": 2}, "two"},
		{"plural", "ar", "push.files", Values{"count": 103}, "few 103"},
		{"missing form", "ar", "push.files", Values{"count": 11}, "11 files"},
		{"English plural rules for a missing message", "fr", "push.files", Values{"count": 0}, "0 files"},
		{"broken catalog", "de", "push.files", Values{"count": 1}, "a file"},
		{"values are not expanded", "en", "push.from", Values{"name": "{{text}}", "text": "$1"}, "{{text}}: $1"},
		{"right-to-left language", "ar", "push.from", Values{"name": "Ann", "text": "hi"}, "\u2068Ann\u2069: \u2068hi\u2069"},
		{"right-to-left value", "en", "push.from", Values{"name": "علي", "text": "hi"}, "\u2068علي\u2069: hi"},
		{"no locale", "", "push.from", Values{"name": "علي", "text": "hi"}, "علي: hi"},
		{"other messages are not kept", "en", "other", nil, ""},
	} {
		if got := catalogs.printer(tt.locale).Text(tt.id, tt.values); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

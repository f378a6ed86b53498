package locales_test

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/text/encoding/unicode"

	"github.com/chatnode/chatnode/web/locales"
)

const englishCatalog = `{
  "chat": {
    "left": "{{name}} left",
    "open": "Open",
    "replies_one": "{{count}} reply",
    "replies_other": "{{count}} replies",
    "search": "Press {{key}} to <b>search</b>"
  },
  "report": { "open": "Open" }
}
`

func mustParse(tb testing.TB, tag, data string) *locales.Catalog {
	tb.Helper()
	c, err := locales.Parse(tag, []byte(data))
	if err != nil {
		tb.Fatal(err)
	}
	return c
}

// checkError fails unless err contains want. An empty want expects no error.
func checkError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

func TestShippedCatalogsAreValid(t *testing.T) {
	t.Parallel()
	catalogs, err := locales.Load(locales.Files)
	if err != nil {
		t.Fatal(err)
	}
	checkError(t, locales.Validate(catalogs), "")
	for tag, c := range catalogs {
		if c.Name() == tag {
			t.Errorf("%s.json needs the message language.name for the language picker", tag)
		}
	}
}

func TestParse(t *testing.T) {
	t.Parallel()
	got := mustParse(t, "de", `{"a": {"b": {"c": "tief"}, "n_one": "eins", "n_other": "viele", "untranslated": "", "snake_case": "x"}, "a.flat": "flach"}`)
	want := map[string]locales.Message{
		"a.b.c":        {"": "tief"},
		"a.n":          {"one": "eins", "other": "viele"},
		"a.snake_case": {"": "x"},
		"a.flat":       {"": "flach"},
	}
	if !reflect.DeepEqual(got.Messages, want) {
		t.Errorf("got %v, want %v", got.Messages, want)
	}
}

func TestParseAcceptsWhatEditorsSave(t *testing.T) {
	t.Parallel()
	const plain = "{\n  \"size\": \"Größe 设置\"\n}\n"
	crlf := strings.ReplaceAll(plain, "\n", "\r\n")
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(crlf)
	if err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string]string{
		"byte order mark":          "\ufeff" + plain,
		"CRLF":                     crlf,
		"byte order mark and CRLF": "\ufeff" + crlf,
		"UTF-16":                   utf16,
		"ASCII with escapes":       `{"size":"Gr\u00f6\u00dfe \u8bbe\u7f6e"}`,
	} {
		if got := mustParse(t, "de", data).Messages["size"][""]; got != "Größe 设置" {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestLoadNamesTheProblem(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ file, data, want string }{
		{"pt_BR.json", `{}`, `pt_BR.json: "pt_BR" is not a canonical BCP 47 language tag`},
		{"french.json", `{}`, "name the file like fr.json"},
		{"de.json", "{\n\"a\": \"b\",\n}", "de.json: line 3: invalid character"},
		{"de.json", `["a"]`, "de.json: not a JSON object"},
		{"de.json", `{"a": {"b": 1}}`, "a.b must be a string or an object"},
		{"de.json", `{"a": {"b": "x"}, "a.b": "y"}`, "a.b is defined twice"},
		{"de.json", "{\"size\": \"Gr\xf6\xdfe\"}", "UTF-8"},
		{"de.json", `{}`, "the source catalog en.json is missing"},
	} {
		_, err := locales.Load(fstest.MapFS{c.file: {Data: []byte(c.data)}})
		checkError(t, err, c.want)
	}
}

func TestRightToLeft(t *testing.T) {
	t.Parallel()
	for tag, want := range map[string]bool{"ar": true, "he": true, "fa": true, "ur": true, "pa-Arab": true, "pa": false, "zh": false, "pt-BR": false} {
		if got := mustParse(t, tag, `{}`).RightToLeft(); got != want {
			t.Errorf("%s: got %v, want %v", tag, got, want)
		}
	}
}

// web/test/translate.test.js checks keyOf against the same vectors.
func TestKeyMatchesJavaScript(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/keys.json")
	if err != nil {
		t.Fatal(err)
	}
	var vectors map[string]string
	if err := json.Unmarshal(data, &vectors); err != nil || len(vectors) == 0 {
		t.Fatalf("no vectors: %v", err)
	}
	for message, want := range vectors {
		if got := locales.Key(message); got != want {
			t.Errorf("Key(%q) = %q, want %q", message, got, want)
		}
	}
}

func TestCompile(t *testing.T) {
	t.Parallel()
	inlined := mustParse(t, "en", englishCatalog).Inlined()
	german := mustParse(t, "de", `{"chat.open": "Öffnen", "report.open": "Offen",
		"chat.replies_one": "Eine Antwort", "chat.replies_other": "{{count}} Antworten"}`)
	data, err := german.Compile(inlined)
	if err != nil {
		t.Fatal(err)
	}
	var got map[string]any
	if err := json.Unmarshal(data, &got); err != nil {
		t.Fatal(err)
	}
	want := map[string]any{"language": "de", "dir": "ltr", "messages": map[string]any{
		locales.Key("Open"):                          "Öffnen",
		locales.Key("Open||2"):                       "Offen",
		locales.Key("{count} reply|{count} replies"): map[string]any{"one": "Eine Antwort", "other": "{count} Antworten"},
	}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}

	_, err = german.Compile(map[string]string{"a": "b!", "b": "a¤"}) // 98×131 + 33 = 97×131 + 164
	checkError(t, err, "have the same hash")
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(englishCatalog))
	f.Add([]byte("\ufeff{\r\n\"chat.replies_few\": \"<b>{{count}}</i>\", \"chat\": {\"left\": \"{name}\", \"_other\": \"\"}}"))
	f.Add([]byte("\xff\xfe{\x00}\x00"))
	source := mustParse(f, "en", englishCatalog)
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := locales.Parse("ar", data)
		if err != nil || locales.Validate(map[string]*locales.Catalog{"en": source, "ar": c}) != nil {
			return
		}
		compiled, err := c.Compile(source.Inlined())
		var got struct{ Messages map[string]any }
		if err != nil || json.Unmarshal(compiled, &got) != nil || len(got.Messages) != len(c.Messages) {
			t.Fatalf("a valid catalog with %d messages compiles to %s: %v", len(c.Messages), compiled, err)
		}
	})
}

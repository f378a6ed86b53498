//go:build e2e

package web

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/language"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/web/locales"
)

// pseudoLocale is a catalog that is generated from the English one.
//
// A pseudo-translation is at least 40% longer than the original, and has no ASCII letters. It is enclosed in brackets, and ends with a
// code of two Cyrillic letters that identifies the message: "Search" becomes "[ŠéàŕçĥАб]".
// The catalog claims a language with another script, so dates and numbers have no ASCII letters either.
type pseudoLocale struct {
	catalog *locales.Catalog
	ids     map[string]string // the message ID of each code
}

const (
	accentedLetters = "àƀçđéƒĝĥîĵķļɱñöþǫŕšţûṽŵẋýžÀƁÇĐÉƑĜĤÎĴĶĻṀÑÖÞǪŔŠŢÛṼŴẊÝŽ"
	hebrewLetters   = "אבגדהוזחטיכלמנסעפצקרשתךםןףאבגדהוזחטיכלמנסעפצקרשתךםןף"
)

// messageMarkup matches a placeholder or a tag in a message.
var messageMarkup = regexp.MustCompile(`\{\{\w+\}\}|</?\w+>`)

// newPseudoLocale replaces the letters a to z and A to Z with those of the alphabet.
func newPseudoLocale(english *locales.Catalog, tag language.Tag, alphabet string) *pseudoLocale {
	p := &pseudoLocale{&locales.Catalog{Tag: tag, Messages: make(map[string]locales.Message)}, make(map[string]string)}
	for i, id := range slices.Sorted(maps.Keys(english.Messages)) {
		code := string([]rune{'А' + rune(i/64), 'А' + rune(i%64)})
		p.ids[code] = id
		p.catalog.Messages[id] = make(locales.Message)
		for category, text := range english.Messages[id] {
			p.catalog.Messages[id][category] = "[" + pseudoTranslate(text, []rune(alphabet)) + code + "]"
		}
	}
	return p
}

// pseudoTranslate replaces the letters of a message, and doubles some of them, so that its words get longer as real ones do.
func pseudoTranslate(message string, alphabet []rune) string {
	const latin, frame = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ", len("[..]")
	var out strings.Builder
	original, added := 0, frame
	markup := append(messageMarkup.FindAllString(message, -1), "")
	for i, text := range messageMarkup.Split(message, -1) {
		for _, r := range text {
			original++
			if letter := strings.IndexRune(latin, r); letter >= 0 {
				r = alphabet[letter]
				for ; added*10 < original*4; added++ {
					out.WriteRune(r)
				}
			}
			out.WriteRune(r)
		}
		out.WriteString(markup[i])
	}
	return out.String()
}

// handler answers every request for a catalog with the pseudo-locale.
func (p *pseudoLocale) handler(t *testing.T) http.HandlerFunc {
	t.Helper()
	compiled, err := p.catalog.Compile(shippedCatalogs(t)[locales.Source].Inlined())
	if err != nil {
		t.Fatal(err)
	}
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(compiled) }
}

// containers returns the codes of the messages whose placeholders stand for a complete label, a date, a name or a preview. These
// can be translations too, such as "Saved messages" or "Photo". Any other message that contains a translation is a concatenated sentence.
func (p *pseudoLocale) containers() []string {
	ids := []string{
		"app.titleWithUnread", "console.stateWithCount", "conversation.messagesIn", "conversation.messageTo", "encryption.codeShownOn",
		"encryption.linked", "list.draftPreview", "list.ownPreview", "list.preview", "messages.numberAndTime", "ui.withShortcut",
		"sidebar.chatOptions", "sidebar.sectionOptions",
	}
	var codes []string
	for code, id := range p.ids {
		if slices.Contains(ids, id) {
			codes = append(codes, code)
		}
	}
	return codes
}

func smallPhone() window { return window{width: 390, height: 844} }

// TestPseudoLocale visits every screen on a phone, and fails on text that is untranslated, concatenated or too long for its place.
func TestPseudoLocale(t *testing.T) {
	t.Parallel()
	pseudo := newPseudoLocale(shippedCatalogs(t)[locales.Source], language.Russian, accentedLetters)
	w := startWalk(t, pseudo.catalog, pseudo, smallPhone(), 3)
	w.run(t, allTours)
	missing := slices.DeleteFunc(slices.Sorted(maps.Values(pseudo.ids)), func(id string) bool { return w.rendered[id] })
	t.Logf("%d of %d messages never rendered: %s", len(missing), len(pseudo.ids), strings.Join(missing, " "))
}

func TestPseudoLocaleRightToLeft(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	pseudo := newPseudoLocale(shippedCatalogs(t)[locales.Source], language.Hebrew, hebrewLetters)
	startWalk(t, pseudo.catalog, pseudo, smallPhone(), 1).run(t, mainTours)
}

// TestShippedLanguagesFit looks for overflowing text in the real translations.
func TestShippedLanguagesFit(t *testing.T) {
	t.Parallel()
	if os.Getenv("CHATNODE_SLOW") == "" {
		t.Skip("SKIPPED: it walks through every language; CHATNODE_SLOW=1 runs it")
	}
	for tag, catalog := range shippedCatalogs(t) {
		t.Run(tag+" phone", func(t *testing.T) { startWalk(t, catalog, nil, smallPhone(), 3).run(t, allTours) })
		t.Run(tag+" laptop", func(t *testing.T) { startWalk(t, catalog, nil, laptop(), 1).run(t, mainTours) })
	}
}

// TestPseudoLocaleFindsDefects adds defective labels to a page, to prove that the audit reports them.
func TestPseudoLocaleFindsDefects(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	pseudo := newPseudoLocale(shippedCatalogs(t)[locales.Source], language.Russian, accentedLetters)
	w := startWalk(t, pseudo.catalog, pseudo, smallPhone(), 1)
	s := w.open(t, "/")
	s.see("#password")
	label, sentence := pseudo.catalog.Messages["common.copyLink"][""], pseudo.catalog.Messages["system.left"][""]
	for _, c := range []struct{ name, script, want string }{
		{"correct label", `p.append(label)`, ""},
		{"text", `p.append("Copy link")`, "untranslated"},
		{"accessible name", `p.ariaLabel = "Copy link"`, "untranslated"},
		{"title", `p.title = "Copy link"`, "untranslated"},
		{"placeholder", `add("input").placeholder = "Name"`, "untranslated"},
		{"CSS content", `document.styleSheets[0].insertRule("p.generated::after { content: 'or' }"); p.className = "generated"`, "untranslated"},
		{"inserted English", `p.append(sentence.replace("{{name}}", "You"))`, "untranslated"},
		{"two messages", `p.append(label, " ", label)`, "concatenated"},
		{"number and message", `p.append("3 ", label)`, "concatenated"},
		{"element and message", `add("b").append("ann"); p.append(" ", label)`, "concatenated"},
		{"inserted translation", `p.append(sentence.replace("{{name}}", label))`, "concatenated"},
		{"too wide", `p.append(label); p.style.cssText = "width: 40px; white-space: nowrap"`, "overflow"},
		{"too tall", `p.append(label); p.style.cssText = "width: 40px; height: 20px"`, "overflow"},
		{"ellipsis", `p.append(label); p.className = "cut"; p.style.width = "40px"`, "overflow"},
		{"off the screen", `p.append(label); p.style.cssText = "position: fixed; left: 380px; white-space: nowrap"`, "overflow"},
		{"clipped placeholder", `Object.assign(add("input"), { placeholder: label, size: 2 })`, "overflow"},
	} {
		run[any](s.person, fmt.Sprintf(`{
			document.getElementById("defect")?.remove();
			const [label, sentence] = [%q, %q];
			const p = Object.assign(document.querySelector("form").appendChild(document.createElement("p")), { id: "defect" });
			const add = (tag) => p.appendChild(document.createElement(tag));
			%s;
		} 0`, label, sentence, c.script))
		var kinds []string
		for _, f := range s.audit("#password") {
			kinds = append(kinds, f.Kind)
		}
		if got := strings.Join(kinds, " "); got != c.want {
			t.Errorf("%s: the audit reports %q, want %q", c.name, got, c.want)
		}
	}
}

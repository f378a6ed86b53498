package locales

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"sync"

	"golang.org/x/text/language"
)

const (
	pushPrefix     = "push." // the server renders the messages with these prefixes
	mailPrefix     = "mail."
	localeBytesMax = 64
)

// rightToLeft matches the text that `isolated` in translate.js isolates: right-to-left letters and bidirectional controls.
var rightToLeft = regexp.MustCompile(`[\x{0590}-\x{08ff}\x{fb1d}-\x{fefc}\x{200e}\x{200f}\x{202a}-\x{202e}\x{2066}-\x{2069}]`)

// pushCatalogs holds the push.* and mail.* messages of all languages. English comes first.
type pushCatalogs struct {
	catalogs []*Catalog
	matcher  language.Matcher
}

// embedded loads the catalogs on first use, because many servers never send a notification.
var embedded = sync.OnceValue(func() *pushCatalogs { return loadPushCatalogs(Files) })

// loadPushCatalogs skips a translation that it cannot parse. The build reports such a file, and it must not stop notifications.
func loadPushCatalogs(fsys fs.FS) *pushCatalogs {
	p := &pushCatalogs{catalogs: []*Catalog{{Tag: language.English}}}
	names, _ := fs.Glob(fsys, "*.json") // the pattern is valid
	for _, name := range names {
		data, _ := fs.ReadFile(fsys, name) // Parse rejects missing data
		c, err := Parse(strings.TrimSuffix(name, ".json"), data)
		if err != nil {
			continue
		}
		all := c.Messages
		c.Messages = make(map[string]Message)
		for id, m := range all {
			if strings.HasPrefix(id, pushPrefix) || strings.HasPrefix(id, mailPrefix) {
				c.Messages[id] = m
			}
		}
		if c.Tag.String() == Source {
			p.catalogs[0] = c
		} else {
			p.catalogs = append(p.catalogs, c)
		}
	}
	var tags []language.Tag
	for _, c := range p.catalogs {
		tags = append(tags, c.Tag)
	}
	p.matcher = language.NewMatcher(tags)
	return p
}

// Languages returns the tags of the languages that have a catalog. English comes first.
func Languages() (tags []string) {
	for _, c := range embedded().catalogs {
		tags = append(tags, c.Tag.String())
	}
	return tags
}

// WellFormed reports whether a locale has the syntax of a BCP 47 language tag. The language may be unknown. Underscores may replace the
// hyphens, as they do in the locale names of Android and iOS.
func WellFormed(locale string) bool {
	if len(locale) > localeBytesMax {
		return false
	}
	_, err := language.Parse(locale)
	_, unknown := errors.AsType[language.ValueError](err)
	return err == nil || unknown
}

// Values holds the values of a message's placeholders. The value "count" also selects the plural form, and must be an int.
type Values map[string]any

// Printer renders the push.* and mail.* messages in one language. It is safe for concurrent use.
type Printer struct {
	catalog, english *Catalog
	isolate          bool
}

// NewPrinter returns the printer for the language that best matches a locale, or for English if none matches.
//
// The empty locale selects English without bidirectional isolation, which is the text that clients of earlier releases expect.
func NewPrinter(locale string) Printer { return embedded().printer(locale) }

func (p *pushCatalogs) printer(locale string) Printer {
	printer := Printer{catalog: p.catalogs[0], english: p.catalogs[0], isolate: locale != ""}
	if _, i, confidence := p.matcher.Match(language.Make(locale)); confidence != language.No {
		printer.catalog = p.catalogs[i]
	}
	return printer
}

// Language returns the tag of the printer's language.
func (p Printer) Language() string { return p.catalog.Tag.String() }

// RightToLeft reports whether the printer's language is written from right to left.
func (p Printer) RightToLeft() bool { return p.catalog.RightToLeft() }

// Text renders a message. If the language lacks the message or its plural form, Text uses English, with the English plural rules.
func (p Printer) Text(id string, values Values) string {
	count, _ := values["count"].(int)
	text := p.catalog.form(id, count)
	if text == "" {
		text = p.english.form(id, count)
	}
	return placeholder.ReplaceAllStringFunc(text, func(name string) string {
		value := values[strings.Trim(name, "{}")]
		if s, ok := value.(string); ok && p.isolate && (p.catalog.RightToLeft() || rightToLeft.MatchString(s)) {
			return "\u2068" + s + "\u2069" // keeps the value from reordering the text around it
		}
		return fmt.Sprint(value)
	})
}

// form returns the text of a message for a count, or "" if the catalog lacks it.
func (c *Catalog) form(id string, count int) string {
	if text, ok := c.Messages[id][""]; ok {
		return text
	}
	return c.Messages[id][c.category(count)]
}

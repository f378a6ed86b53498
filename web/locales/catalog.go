// Package locales holds the translations of the web client, the admin console and push notifications.
//
// Each language is one file in the i18next JSON v4 format, named after its BCP 47 tag. en.json is the source, and any message that
// another language lacks is shown in English. docs/internals/translating.md explains how to add or correct a language.
package locales

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"golang.org/x/text/language"

	"github.com/chatnode/chatnode/internal/fs/textfile"
)

// Files contains the catalogs that ship with chatnode.
//
//go:embed *.json
var Files embed.FS

// Source is the language that all others are translated from.
const Source = "en"

// categories lists the plural categories of the Unicode CLDR, in the order of the constants of package plural.
var categories = []string{"other", "zero", "one", "two", "few", "many"}

// Message is the text of one message in one language. A message that depends on a count has one form for each plural category.
// Any other message has a single form, with the key "".
type Message map[string]string

// Catalog is the messages of one language.
type Catalog struct {
	Tag      language.Tag
	Messages map[string]Message // keyed by message ID, such as "settings.title"
}

// Load reads all catalogs in the root directory of fsys, keyed by language tag.
func Load(fsys fs.FS) (map[string]*Catalog, error) {
	names, err := fs.Glob(fsys, "*.json")
	if err != nil {
		return nil, err
	}
	catalogs := make(map[string]*Catalog)
	for _, name := range names {
		tag := strings.TrimSuffix(name, ".json")
		data, err := fs.ReadFile(fsys, name)
		if err == nil {
			catalogs[tag], err = Parse(tag, data)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	if catalogs[Source] == nil {
		return nil, fmt.Errorf("the source catalog %s.json is missing", Source)
	}
	return catalogs, nil
}

// Parse decodes the catalog of a language. It skips empty strings, which translation tools write for untranslated messages.
func Parse(tag string, data []byte) (*Catalog, error) {
	parsed, err := language.Parse(tag)
	if err != nil || parsed.String() != tag {
		return nil, fmt.Errorf("%q is not a canonical BCP 47 language tag: name the file like fr.json or pt-BR.json", tag)
	}
	if data, err = textfile.Plain(data); err != nil {
		return nil, err
	}
	var tree map[string]any
	if err := json.Unmarshal(data, &tree); err != nil {
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			return nil, fmt.Errorf("line %d: %w", 1+bytes.Count(data[:syntax.Offset], []byte("\n")), err)
		}
		return nil, fmt.Errorf("not a JSON object: %w", err)
	}
	c := &Catalog{Tag: parsed, Messages: make(map[string]Message)}
	return c, c.add("", tree)
}

func (c *Catalog) add(prefix string, tree map[string]any) error {
	for key, value := range tree {
		switch value := value.(type) {
		case map[string]any:
			if err := c.add(prefix+key+".", value); err != nil {
				return err
			}
		case string:
			if value == "" {
				continue
			}
			id, category := prefix+key, ""
			if i := strings.LastIndexByte(id, '_'); i >= 0 && slices.Contains(categories, id[i+1:]) {
				id, category = id[:i], id[i+1:]
			}
			if c.Messages[id] == nil {
				c.Messages[id] = make(Message)
			}
			if c.Messages[id][category] != "" {
				return fmt.Errorf("%s%s is defined twice", prefix, key)
			}
			c.Messages[id][category] = value
		default:
			return fmt.Errorf("%s%s must be a string or an object", prefix, key)
		}
	}
	return nil
}

// RightToLeft reports whether the language is written from right to left.
func (c *Catalog) RightToLeft() bool {
	script, _ := c.Tag.Script()
	return slices.Contains([]string{"Adlm", "Arab", "Hebr", "Nkoo", "Rohg", "Syrc", "Thaa"}, script.String())
}

// Name returns the name of the language in that language, or its tag if the catalog has none.
func (c *Catalog) Name() string { return cmp.Or(c.Messages["language.name"][""], c.Tag.String()) }

package locales

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/feature/plural"
)

var (
	placeholder = regexp.MustCompile(`\{\{(\w+)\}\}`)
	// markup matches a placeholder or a tag, which a translation must copy unchanged.
	markup  = regexp.MustCompile(`\{\{\w+\}\}|</?\w+>`)
	element = regexp.MustCompile(`<(\w+)>[^<>]+</(\w+)>`)
)

// Validate checks all catalogs against the source catalog, and returns one error that lists every problem.
func Validate(catalogs map[string]*Catalog) error {
	var problems []error
	for _, tag := range slices.Sorted(maps.Keys(catalogs)) {
		c := catalogs[tag]
		required := c.pluralCategories()
		for _, id := range slices.Sorted(maps.Keys(c.Messages)) {
			if err := c.validate(c.Messages[id], catalogs[Source].Messages[id], required); err != nil {
				problems = append(problems, fmt.Errorf("%s.json: %s: %w", tag, id, err))
			}
		}
	}
	return errors.Join(problems...)
}

// category returns the plural category of a count.
func (c *Catalog) category(count int) string {
	return categories[plural.Cardinal.MatchPlural(c.Tag, count%10_000_000, 0, 0, 0, 0)]
}

// pluralCategories returns the forms that a plural message needs, each with the number of counts below 200 that select it.
func (c *Catalog) pluralCategories() map[string]int {
	counts := map[string]int{"other": 0}
	for n := range 200 {
		counts[c.category(n)]++
	}
	return counts
}

func (c *Catalog) validate(m, source Message, required map[string]int) error {
	if source == nil {
		return fmt.Errorf("%s.json has no such message: remove it, or correct its ID", Source)
	}
	original, isPlural := source["other"], source[""] == ""
	if isPlural {
		for _, category := range categories {
			if _, ok := required[category]; ok && m[category] == "" {
				return fmt.Errorf("the plural form _%s is missing", category)
			}
		}
	} else {
		original = source[""]
	}
	for category, text := range m {
		if (category != "") != isPlural {
			return fmt.Errorf("a message has plural suffixes such as _other if and only if it has them in %s.json", Source)
		}
		want, got := markupOf(original), markupOf(text)
		if required[category] == 1 { // the form stands for one number, so it may spell that number out
			delete(want, "{{count}}")
			delete(got, "{{count}}")
		}
		if !maps.Equal(want, got) {
			return fmt.Errorf("%q has the placeholders and tags %v, but needs %v", text, slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)))
		}
		if err := c.validateSyntax(text); err != nil {
			return fmt.Errorf("%q: %w", text, err)
		}
	}
	return nil
}

func markupOf(text string) map[string]bool {
	found := make(map[string]bool)
	for _, m := range markup.FindAllString(text, -1) {
		found[m] = true
	}
	return found
}

func (c *Catalog) validateSyntax(text string) error {
	if strings.ContainsAny(placeholder.ReplaceAllString(text, ""), "{}") {
		return errors.New("braces may only enclose a placeholder, such as {{name}}")
	}
	if c.Tag.String() == Source && strings.Contains(text, "|") {
		return errors.New("an English message cannot contain |, which separates its plural forms in the bundle")
	}
	rest := element.ReplaceAllStringFunc(text, func(whole string) string {
		if m := element.FindStringSubmatch(whole); m[1] != m[2] {
			return whole
		}
		return ""
	})
	if markup.MatchString(placeholder.ReplaceAllString(rest, "")) {
		return errors.New("each tag must enclose text and be closed, as in <b>text</b>, and tags cannot be nested")
	}
	return nil
}

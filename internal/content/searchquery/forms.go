package searchquery

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/internal/content/searchtext"
)

// paradigm is a set of endings that are interchangeable after certain stems. Both are in folded form, so that German umlauts and Spanish
// accents need no rules. Most generated forms are not real words, and therefore match nothing.
type paradigm struct {
	stem    *regexp.Regexp
	endings []string
}

func endings(stem, list string) paradigm {
	return paradigm{regexp.MustCompile("^(?:" + stem + ")$"), strings.Split(list, ",")}
}

// paradigms has the rules of each language. Chinese needs none, because any substring matches.
var paradigms = map[string][]paradigm{
	"en": {
		endings(`[a-z]+[a-rt-z]`, ",s"),
		endings(`[a-z]{2,}(?:[sxzo]|ch|sh)`, ",es"),
		endings(`[a-z]+[^aeiou]`, "y,ies,ied,ying"),
		endings(`[a-z]{3,}[^aeiou]|fix|add|ask`, ",ed,ing"),
		endings(`[a-z]{3,}[^aeio]`, "e,es,ed,ing"),
		endings(`[a-z]+(?:l|oa|ar|ie)|lea`, "f,ves"),
		endings(`kni|wi|li`, "fe,ves"),
		endings(`[a-z]*(?:lys|cris|gnos)`, "is,es"),
		endings(`(?:[a-z]{2,})?m`, "an,en"),
		endings(`child`, ",ren"),
		endings(`pe`, "rson,ople"),
	},
	"de": {
		endings(`[a-z]{2,}[^aeio]`, ",e,em,en,er,ern,es,s"),
		endings(`[a-z]{2,}e[lr]?`, ",n,s"),
		endings(`[a-z]{2,}[aio]`, ",s"),
		endings(`[a-z]{2,}ei`, ",en"),
		endings(`[a-z]{3,}in`, ",nen"),
		endings(`[a-z]+nis|bus`, ",se,sen"),
		endings(`[a-z]{4,}`, "a,en"),
		endings(`[a-z]{4,}`, "um,en"),
	},
	"es": {
		endings(`[a-z]{2,}[a-rt-z]`, ",s"),
		endings(`[a-z]{2,}[dijlnrsuy]`, ",es"),
		endings(`[a-z]{2,}`, "z,ces"),
	},
	"ar": {
		endings(`[ء-ي]{3,}`, "ه,ات"),
		endings(`[ء-ي]{3,}`, ",ات,ون,ين"),
	},
}

var (
	// uninflected lists frequent words that the rules would confuse with unrelated ones.
	uninflected = strings.Fields("new news it its hi his ha has even evening الله الذي التي الان")

	spellUmlauts = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue")
	foldUmlauts  = strings.NewReplacer("aue", "aue", "eue", "eue", "ae", "a", "oe", "o", "ue", "u") // Bauer and teuer have none
	number       = regexp.MustCompile(`^[0-9٠-٩]{2,6}$`)                                            // the index looks up only the first six characters of a form

	arabicWord = regexp.MustCompile(`^[ء-ي]{2,}$`)
	articles   = strings.Fields("ال وال بال فال كال لل ولل وبال ٱل") // alone, and after a conjunction or preposition
	particles  = []string{"", "و", "ب", "ل"}                         // never removed, because many words begin with these letters
)

// knownLanguages returns the languages that have rules, from a list such as "de-AT,en".
func knownLanguages(list string) (known []string) {
	for tag := range strings.SplitSeq(strings.ToLower(list), ",") {
		if language, _, _ := strings.Cut(strings.TrimSpace(tag), "-"); paradigms[language] != nil && !slices.Contains(known, language) {
			known = append(known, language)
		}
	}
	return known
}

// formsOf returns the forms of a word, given as typed and folded, or nil if no rule applies.
func formsOf(typed, word string, languages []string) (forms []string) {
	if slices.Contains(uninflected, word) {
		return nil
	}
	for _, language := range languages {
		forms = append(forms, formsIn(word, language)...)
		if other := respell(typed, word, language); other != word {
			forms = append(append(forms, other), formsIn(other, language)...)
		}
	}
	slices.Sort(forms)
	return slices.Compact(forms)
}

func formsIn(word, language string) []string {
	if language == "ar" && arabicWord.MatchString(word) {
		return arabicForms(word)
	}
	return inflect(word, language)
}

// respell returns another spelling of a word that folding does not unify, or else the word itself.
func respell(typed, word, language string) string {
	switch lower := strings.ToLower(typed); {
	case language == "de" && strings.ContainsAny(lower, "äöü"):
		return searchtext.Fold(spellUmlauts.Replace(lower))
	case language == "de" && len(word) > 3:
		return foldUmlauts.Replace(word)
	case language == "ar" && number.MatchString(word):
		return strings.Map(func(r rune) rune {
			if r <= '9' {
				return r - '0' + '٠'
			}
			return r - '٠' + '0'
		}, word)
	case language == "ar":
		return strings.ReplaceAll(word, "ٱ", "ا")
	}
	return word
}

func inflect(word, language string) (forms []string) {
	for _, p := range paradigms[language] {
		for _, ending := range p.endings {
			if stem, ok := strings.CutSuffix(word, ending); ok && p.stem.MatchString(stem) {
				for _, other := range p.endings {
					forms = append(forms, stem+other)
				}
			}
		}
	}
	return forms
}

func arabicForms(word string) []string {
	bare := word
	for _, article := range articles {
		if rest, ok := strings.CutPrefix(word, article); ok && utf8.RuneCountInString(rest) >= 2 {
			bare = rest
		}
	}
	forms := []string{articles[0] + word} // what looks like an article may be part of the word
	for _, form := range append(inflect(bare, "ar"), bare) {
		for _, start := range slices.Concat(particles, articles) {
			forms = append(forms, start+form)
		}
	}
	return forms
}

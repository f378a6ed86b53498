package account

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/chatnode/chatnode/chat"
)

// cleanName normalizes a name for storage, so that names that differ only in their Unicode encoding become equal.
func cleanName(name string) string { return norm.NFC.String(chat.CleanName(name)) }

var errBlankName = chat.E("name", chat.Invalid, "the name has no visible characters; enter a name or leave it empty", nil).
	WithReason(chat.ReasonNameBlank)

// DisplayName normalizes a display name. It rejects a name that is blank, is too long, or mixes look-alike letters from
// different alphabets.
func DisplayName(given string) (string, error) {
	name := cleanName(given)
	switch {
	case name == "" && given != "":
		return "", errBlankName
	case utf8.RuneCountInString(name) > chat.NameRunesMax:
		return "", chat.E("name", chat.Invalid, fmt.Sprintf("the name must be at most %d characters long", chat.NameRunesMax), nil).
			WithReason(chat.ReasonNameTooLong).WithArgs(chat.Args{Limit: chat.NameRunesMax})
	}
	for word := range strings.FieldsFuncSeq(name, func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Mark) }) {
		if disguised(word) {
			return "", chat.E("name", chat.Invalid, fmt.Sprintf("%q mixes look-alike letters from two alphabets; use only one alphabet in each word", word), nil).
				WithReason(chat.ReasonNameMixedScripts).WithArgs(chat.Args{Text: word})
		}
	}
	return name, nil
}

// FitName turns a name from an identity provider into a valid display name, since the user cannot be asked for another one. It
// normalizes and truncates the name, and drops words that mix look-alike letters. The result passes [DisplayName], and is "" if
// nothing remains.
func FitName(given string) string {
	name := []rune(cleanName(strings.ToValidUTF8(given, "")))
	words := strings.Fields(cleanName(string(name[:min(len(name), chat.NameRunesMax)])))
	return strings.Join(slices.DeleteFunc(words, func(word string) bool {
		_, err := DisplayName(word)
		return err != nil
	}), " ")
}

// lookAlikes maps each of the Latin, Greek and Cyrillic alphabets to the letters from the other two alphabets that look like its own
// letters. Latin i is not listed for Cyrillic, because users type it when their keyboard has no Ukrainian і or Caucasian ӏ.
var lookAlikes = map[*unicode.RangeTable]string{
	unicode.Latin:    "аеорсухіјѕһԁԛԝӏАВЕКМНОРСТХУІЈЅӀ" + "ονιρυαΑΒΕΖΗΙΚΜΝΟΡΤΥΧ",
	unicode.Cyrillic: "aeopcyxABEKMHOPCTX" + "οΑΒΓΕΗΚΜΟΠΡΤΦΧ",
	unicode.Greek:    "ovABEZHIKMNOPTYX" + "оАВГЕНКМОПРТФХ",
}

// disguised reports whether a word appears to be in one alphabet but contains look-alike letters from another.
func disguised(word string) bool {
	for alphabet, alike := range lookAlikes {
		var own, borrowed, foreign bool
		for _, r := range norm.NFD.String(word) {
			switch {
			case unicode.Is(alphabet, r):
				own = true
			case strings.ContainsRune(alike, r):
				borrowed = true
			case unicode.IsLetter(r):
				foreign = true
			}
		}
		if own && borrowed && !foreign {
			return true
		}
	}
	return false
}

// label normalizes the name of a device, an API key or a contact. If the name is too long, it returns an error with the code `tooLong`.
func (s backend) label(of, given string, tooLong chat.Code) (string, error) {
	name := cleanName(given)
	if utf8.RuneCountInString(name) > chat.NameRunesMax {
		return "", chat.E("name", tooLong, fmt.Sprintf("the %s name must be at most %d characters long", of, chat.NameRunesMax), nil)
	}
	return name, nil
}

// profileName returns the display name in a stored profile, or "" if it has none.
func profileName(stored []byte) string {
	var profile struct {
		Name string `json:"name"`
	}
	_ = json.Unmarshal(stored, &profile) // a profile may be missing
	return profile.Name
}

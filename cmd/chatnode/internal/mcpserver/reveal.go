package mcpserver

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A model reads characters that no client draws, such as Unicode tags, so they can carry instructions that the user cannot see.

const (
	softHyphen     = '\u00ad'
	zeroWidthSpace = '\u200b'
	joiner         = '\u200d'
	wordJoiner     = '\u2060'
	keycap         = '\u20e3'
	asText         = '\ufe0e'
	asEmoji        = '\ufe0f'

	markdownMarkers = "*_~`"
)

// taggedFlags are the only emoji that contain tag characters: the flags of England, Scotland and Wales. Any other tags after a black flag
// are hidden text.
var taggedFlags = []string{
	"🏴\U000e0067\U000e0062\U000e0065\U000e006e\U000e0067\U000e007f",
	"🏴\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f",
	"🏴\U000e0067\U000e0062\U000e0077\U000e006c\U000e0073\U000e007f",
}

var (
	rightToLeftScripts = []*unicode.RangeTable{unicode.Arabic, unicode.Hebrew, unicode.Syriac, unicode.Thaana, unicode.Nko}

	// shapedScripts need invisible characters to join or separate letters and words.
	shapedScripts = &unicode.RangeTable{R16: []unicode.Range16{
		{Lo: 0x0590, Hi: 0x109f, Stride: 1}, // from Hebrew and Arabic through the Indic scripts to Myanmar
		{Lo: 0x1780, Hi: 0x18af, Stride: 1}, // Khmer and Mongolian
	}}
)

// reveal replaces each invisible character with its code point, such as [U+E0041]. It keeps those that are part of an emoji or of a
// script's spelling. Its result does not change if it is revealed again.
func reveal(text string) string {
	if !strings.ContainsFunc(text, isInvisible) {
		return text
	}
	rightToLeft := strings.ContainsFunc(text, func(r rune) bool { return unicode.IsLetter(r) && unicode.In(r, rightToLeftScripts...) })
	var out strings.Builder
	before := ' ' // the last character that was kept
	for text != "" {
		r, size := utf8.DecodeRuneInString(text)
		if i := slices.IndexFunc(taggedFlags, func(flag string) bool { return strings.HasPrefix(text, flag) }); i >= 0 {
			size = len(taggedFlags[i])
		}
		after, _ := utf8.DecodeRuneInString(text[size:])
		if !isInvisible(r) || shapes(before, r, after, rightToLeft) {
			out.WriteString(text[:size])
			before = r
		} else {
			fmt.Fprintf(&out, "[U+%04X]", r)
			before = ' '
		}
		text = text[size:]
	}
	return out.String()
}

func isInvisible(r rune) bool {
	isDrawn := unicode.In(r, unicode.White_Space, unicode.Prepended_Concatenation_Mark)
	return !isDrawn && unicode.In(r, unicode.Cc, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// shapes reports whether the invisible character r affects how its neighbours are drawn. That is never true for a run of them.
func shapes(before, r, after rune, rightToLeft bool) bool {
	followsEmoji := isPicture(before) || before == asEmoji
	switch {
	case r == joiner && followsEmoji && isPicture(after):
		return true
	case isInvisible(before):
		return false
	case r == asText, r == asEmoji:
		return isPicture(before) || after == keycap && strings.ContainsRune("0123456789#*", before)
	case unicode.Is(unicode.Mongolian, r), r == '\u180e':
		return unicode.Is(unicode.Mongolian, before)
	case unicode.Is(unicode.Variation_Selector, r):
		return unicode.In(before, unicode.Han, unicode.Myanmar)
	case isInvisible(after):
		return false
	case r == softHyphen:
		return unicode.IsLetter(before) && unicode.IsLetter(after)
	case r == '\u200e', r == '\u200f', r == '\u061c': // direction marks
		return rightToLeft
	case r == zeroWidthSpace, r == wordJoiner: // the clients' formatting shortcuts put these next to a marker within a word
		return unicode.Is(shapedScripts, before) || strings.ContainsAny(string([]rune{before, after}), markdownMarkers)
	}
	return unicode.Is(unicode.Join_Control, r) && (unicode.Is(shapedScripts, before) || unicode.Is(shapedScripts, after))
}

// isPicture reports whether r can be drawn as an emoji. The range includes emoji that are newer than Go's tables.
func isPicture(r rune) bool {
	inEmojiBlocks := 0x1f000 <= r && r <= 0x1faff
	isSymbol := r >= utf8.RuneSelf && unicode.IsSymbol(r)
	return inEmojiBlocks || isSymbol || strings.ContainsRune("‼⁉ℹ〰〽", r)
}

// revealJSON applies [reveal] to every string of a JSON value, so that no field of a result can be forgotten.
func revealJSON(value []byte) ([]byte, error) {
	var out bytes.Buffer
	decoder, encoder := jsontext.NewDecoder(bytes.NewReader(value)), jsontext.NewEncoder(&out, sameNames)
	for {
		token, err := decoder.ReadToken()
		if errors.Is(err, io.EOF) {
			return bytes.TrimSpace(out.Bytes()), nil
		} else if err != nil {
			return nil, err
		}
		if token.Kind() == jsontext.KindString {
			token = jsontext.String(reveal(token.String()))
		}
		if err := encoder.WriteToken(token); err != nil {
			return nil, err
		}
	}
}

// sameNames allows two reactions to look alike once they are revealed.
var sameNames = jsontext.AllowDuplicateNames(true)

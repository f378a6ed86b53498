package slackmsg

import (
	"cmp"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	fence = "```"
	// urlPattern matches a URL in ordinary text. Like a client, it leaves out the punctuation that ends a sentence.
	urlPattern = `(?i:https?://|\bwww\.)(?:[\pL\pN!#-'*-/:;=?@\\^_|~]|\([\w.,%-]*\))*(?:[\pL\pN#$%&+/=@_-]|\([\w.,%-]*\))`
)

var (
	entities   = strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">") // Slack decodes no others
	quoteStart = regexp.MustCompile(`^(?:((?:>|&gt;){3})|>|&gt;) ?`)
	angled     = regexp.MustCompile(`<[^<>\n]+>`)
	// inlineToken matches code, a link or mention in angle brackets, a URL, or a character that may start or end a style.
	inlineToken = regexp.MustCompile("`[^`]+`|<[^<>]+>|" + urlPattern + "|[*_~]")
	linkTarget  = regexp.MustCompile(`^(?i:[a-z][a-z\d+.-]*://|mailto:|tel:)\S`)
	wildcard    = regexp.MustCompile(`^(?:\(\*\)|\[\*\]|"\*"|'\*'|[/.-]\*(?:/|\.\w))`)
	styleOfSign = map[string]style{"*": bold, "_": italic, "~": strike}
)

// addText adds a text in Slack's markup. Links, mentions and emoji are converted even if formatting is disabled.
func (d *document) addText(text string, formatting bool) {
	text = strings.TrimRightFunc(text, unicode.IsSpace)
	quoteRest := false
	for text != "" {
		prose, source := text, ""
		text = ""
		if before, after, ok := strings.Cut(prose, fence); ok && formatting {
			if inside, rest, closed := strings.Cut(after, fence); closed && strings.TrimSpace(inside) != "" {
				prose, source, text = strings.TrimRight(before, " \n"), inside, strings.TrimLeft(rest, " \n")
			}
		}
		for line := range strings.Lines(prose) {
			b := block{quoted: quoteRest}
			if match := quoteStart.FindStringSubmatch(line); match != nil && formatting && !quoteRest {
				line, b.quoted, quoteRest = line[len(match[0]):], true, match[1] != ""
			}
			b.spans = d.inline(strings.TrimSuffix(line, "\n"), formatting)
			if len(d.blocks) > 0 || !blank(b.spans) {
				d.add(b)
			}
		}
		d.addCode(codeText(source))
	}
}

func (d *document) addCode(text string) {
	if strings.TrimSpace(text) != "" {
		d.add(block{kind: codeBlock, text: strings.Trim(text, "\n")})
	}
}

// codeText returns the text of code. Slack wraps URLs in angle brackets even there.
func codeText(source string) string {
	return entities.Replace(angled.ReplaceAllStringFunc(source, func(token string) string {
		target, label, _ := strings.Cut(token[1:len(token)-1], "|")
		if !linkTarget.MatchString(target) {
			return token
		}
		return cmp.Or(label, target)
	}))
}

// inline parses one line.
func (d *document) inline(line string, formatting bool) []span {
	var spans []span
	var decoded []bool          // for each span, whether its entities and emoji have been handled
	open := make(map[style]int) // for each style that has started, the index of the span with its sign
	add := func(s span, isDecoded bool) { spans, decoded = append(spans, s), append(decoded, isDecoded) }
	hasTokens := strings.ContainsAny(line, "`<*_~") || mayHaveURL(line)
	for pos := 0; pos < len(line); {
		var match []int
		if hasTokens {
			match = inlineToken.FindStringIndex(line[pos:])
		}
		if match == nil {
			add(span{text: line[pos:]}, false)
			break
		}
		from, to := pos+match[0], pos+match[1]
		add(span{text: line[pos:from]}, false)
		token, st := line[from:to], styleOfSign[line[from:to]]
		start, started := open[st]
		switch {
		case token[0] == '`' && formatting:
			add(span{text: codeText(token[1 : len(token)-1]), style: code}, true)
		case token[0] == '`':
			to = from + 1
			add(span{text: "`"}, false)
		case token[0] == '<':
			add(d.reference(token, formatting), true)
		case st == 0: // a URL, in which signs and colons are literal
			if _, inItalics := open[italic]; inItalics && strings.HasSuffix(token, "_") {
				to--
			} else if strings.HasSuffix(token, "&gt") && strings.HasPrefix(line[to:], ";") {
				to++
			}
			add(span{text: entities.Replace(line[from:to])}, true)
		case started && closesStyle(line, from):
			spans[start].text = ""
			for i := start; i < len(spans); i++ {
				spans[i].style |= st
			}
			delete(open, st)
		default:
			if formatting && opensStyle(line, from) {
				open[st] = len(spans)
			}
			add(span{text: token}, false)
		}
		pos = to
	}
	if d.linkNames {
		d.mentionNames(proseOf(spans, decoded))
	}
	return decodeText(spans, decoded)
}

// decodeText decodes the entities and emoji in ordinary text. It first joins adjacent spans, because a shortcode can contain
// underscores.
func decodeText(spans []span, decoded []bool) (out []span) {
	for i := 0; i < len(spans); {
		s := spans[i]
		if decoded[i] {
			i++
		} else {
			var text strings.Builder
			for ; i < len(spans) && !decoded[i] && spans[i].style == s.style; i++ {
				text.WriteString(spans[i].text)
			}
			s.text = expandEmoji(entities.Replace(text.String()))
		}
		out = append(out, s)
	}
	return out
}

// opensStyle reports whether the sign at the given index can start a style. The signs in 2*3, snake_case, src/*.go and **x cannot.
func opensStyle(line string, i int) bool {
	sign, before, after := rune(line[i]), lastRune(line[:i]), firstRune(line[i+1:])
	return !inWord(before) && before != sign && !strings.ContainsRune(`/\)]=`, before) && !unicode.IsSpace(after) && after != sign && !isWildcard(line, i)
}

func closesStyle(line string, i int) bool {
	sign, before, after := rune(line[i]), lastRune(line[:i]), firstRune(line[i+1:])
	return !unicode.IsSpace(before) && before != sign && !inWord(after) && after != sign && !isWildcard(line, i)
}

// isWildcard reports whether the sign at the given index is an asterisk as in count(*), "*", logs/*/a or app-*.log.
func isWildcard(line string, i int) bool {
	return i > 0 && wildcard.MatchString(line[i-1:min(i+3, len(line))])
}

// reference converts a link, mention or date in angle brackets. Any other text in angle brackets is literal.
func (d *document) reference(token string, formatting bool) span {
	target, label, labeled := strings.Cut(token[1:len(token)-1], "|")
	target = entities.Replace(strings.TrimSpace(target))
	name := entities.Replace(label)
	isID := len(target) > 1 && !strings.Contains(target, " ")
	switch {
	case linkTarget.MatchString(target), labeled && target == "":
		defer d.setLinkNames(false)()
		s := flatten(d.inline(label, formatting))
		return link(s.text, target, s.style)
	case isID && target[0] == '@':
		return span{text: d.mention(target[1:], strings.TrimPrefix(name, "@"))}
	case isID && target[0] == '#':
		return span{text: d.channel(target[1:], name)}
	case strings.HasPrefix(target, "!date^"):
		parts := append(strings.SplitN(target, "^", 4), "", "") // the command, the time, the format and an optional link
		return link(cmp.Or(formatDate(integer(parts[1]), parts[2], name), parts[1]), parts[3], 0)
	case strings.HasPrefix(target, "!subteam^"):
		return span{text: d.userGroup(strings.TrimPrefix(target, "!subteam^"), name)}
	case isID && target[0] == '!':
		if text := cmp.Or(d.broadcast(target[1:]), name); text != "" {
			return span{text: text}
		}
	}
	return span{text: entities.Replace(token)}
}

// flatten joins spans into one that has the styles that all of them share.
func flatten(spans []span) span {
	var text strings.Builder
	shared := italic | strike | bold | code
	for _, s := range spans {
		text.WriteString(s.text)
		if s.text != "" {
			shared &= s.style
		}
	}
	if text.Len() == 0 {
		return span{}
	}
	return span{text: text.String(), style: shared}
}

func blank(spans []span) bool {
	for _, s := range spans {
		if strings.TrimSpace(s.text) != "" {
			return false
		}
	}
	return true
}

// firstRune returns the first character of s. The edge of a line counts as a space.
func firstRune(s string) rune {
	if s == "" {
		return ' '
	}
	r, _ := utf8.DecodeRuneInString(s)
	return r
}

// lastRune returns the last character of s. The edge of a line counts as a space.
func lastRune(s string) rune {
	if s == "" {
		return ' '
	}
	r, _ := utf8.DecodeLastRuneInString(s)
	return r
}

func inWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

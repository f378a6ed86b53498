package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// language is a vocabulary with realistic word frequencies. Every fourth word is Chinese.
type language struct {
	words []string
	rnd   *rand.Rand
	zipf  *rand.Zipf
}

const (
	languageWords = 20_000
	languageOften = 50 // of the first words
	languageTexts = 200_000
)

func newLanguage(seed uint64) *language {
	l := &language{rnd: rand.New(rand.NewPCG(seed, 9))}
	for i := range languageWords {
		var b strings.Builder
		if i%4 == 3 {
			for range 2 + l.rnd.IntN(2) {
				b.WriteRune(0x4e00 + l.rnd.Int32N(3500))
			}
		} else {
			for range 2 + l.rnd.IntN(8) {
				b.WriteByte(byte('a' + l.rnd.IntN(26)))
			}
			b.WriteByte(' ')
		}
		l.words = append(l.words, b.String())
	}
	l.zipf = rand.NewZipf(l.rnd, 1.1, 8, languageWords-1)
	return l
}

func (l *language) texts() []string {
	all := make([]string, languageTexts)
	for i := range all {
		var b strings.Builder
		for range 3 + l.rnd.IntN(25) {
			b.WriteString(l.words[l.zipf.Uint64()])
		}
		all[i] = b.String()
	}
	return all
}

// word returns a word from a range of frequency ranks.
func (l *language) word(from, to int, chinese bool) string {
	i := (from + l.rnd.IntN(to-from)) / 4 * 4
	if chinese {
		i += 3
	}
	return l.words[i]
}

// No generated word is as long as these words, so only the messages of [plantNeedles] have them.
const (
	oldestWord = "antediluvian"
	absentWord = "nonexistence"
	rareSender = "bench-rare"
)

// plantNeedles writes the oldest messages of a conversation, each of which is the only match for one kind of query. It omits those that
// the cluster or the credentials do not allow.
func plantNeedles(ctx context.Context, r *Run, c *client.Client, conv chat.ConvID) error {
	needles := []client.Message{{Conv: conv, Text: oldestWord}, {Conv: conv, Text: "https://localhost/"}}
	if supports(c, "files") {
		const content = "needle"
		file, err := c.Upload(ctx, client.Upload{Conv: conv, Name: "needle.txt", Data: strings.NewReader(content), Size: int64(len(content))})
		if err != nil {
			return fmt.Errorf("upload: %w", err)
		}
		needles = append(needles, client.Message{Conv: conv, Attachments: []chat.Attachment{file}})
	}
	for _, m := range needles {
		if _, err := c.Send(ctx, m); err != nil {
			return err
		}
	}
	if !r.Target.SignsTokens() {
		return nil
	}
	other, err := r.dialOne(ctx, 0, rareSender, nil)
	if err != nil {
		return err
	}
	defer other.Close() //nolint:errcheck // its message has been acknowledged
	_, err = other.Send(ctx, client.Message{Conv: conv, Text: "needle"})
	return err
}

func supports(c *client.Client, feature string) bool {
	return slices.Contains(c.Welcome().Features, feature)
}

// queryKind is a kind of query.
type queryKind struct {
	label     string
	words     func() string
	letters   int  // of each word that are typed; 0 for whole words
	operators bool // the query has has:
}

func (l *language) queries() []queryKind {
	frequent := func() string { return l.word(0, languageOften, false) }
	rare := func() string { return l.word(languageWords/10, languageWords, false) }
	two := func() string { return frequent() + l.word(0, languageWords/10, false) }
	always := func(text string) func() string { return func() string { return text } }
	return []queryKind{
		{label: "frequent word", words: frequent},
		{label: "rare word", words: rare},
		{label: "word of the oldest message", words: always(oldestWord)},
		{label: "absent words", words: func() string { return strings.TrimSpace(rare()) + absentWord }},
		{label: "phrase", words: func() string { return `"` + two() + `"` }},
		{label: "two words", words: two},
		{label: "two Chinese characters", words: func() string { return string([]rune(l.word(0, languageWords, true))[:2]) }},
		{label: "prefix of two letters", words: rare, letters: 2},
		{label: "prefix of four letters", words: rare, letters: 4},
		{label: "two prefixes", words: two, letters: 3},
		{label: "rare sender", words: always("from:" + rareSender)},
		{label: "rare file", words: always("has:file"), operators: true},
		{label: "rare link", words: always("has:link"), operators: true},
	}
}

// supportedBy reports whether a client's cluster can run the queries.
func (k queryKind) supportedBy(c *client.Client) bool {
	return (k.letters == 0 || supports(c, "prefix")) && (!k.operators || supports(c, "search_operators"))
}

// query searches for the words or their prefixes.
func (k queryKind) query(words string) client.SearchQuery {
	if k.letters == 0 {
		return client.SearchQuery{Text: words}
	}
	prefixes := strings.Fields(words)
	for i, word := range prefixes {
		prefixes[i] = word[:min(k.letters, len(word))]
	}
	return client.SearchQuery{Text: strings.Join(prefixes, " "), Prefix: true}
}

// pageHits is the number of hits on a page of results.
const pageHits = 20

// fillPage returns the number of hits on the first page. A server that has read its limit returns a cursor instead of the remaining hits,
// and a client continues from there.
func fillPage(ctx context.Context, c *client.Client, q client.SearchQuery) (hits int, _ error) {
	for {
		q.Limit = pageHits - hits
		f, err := c.Search(ctx, q)
		if hits += len(f.Hits); err != nil || hits >= pageHits || f.Before == "" {
			return hits, err
		}
		q.Before = f.Before
	}
}

package private_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/wire"
)

// export gives the file with some entries, or all, after it has been verified.
func (d *device) export(only ...chat.Seq) (string, export.Summary) {
	d.s.Helper()
	var file bytes.Buffer
	written, err := (&export.Member{Device: d.Client, Now: time.Now}).Private(d.s.ctx, &file, d.s.conv, func(yield func(chat.Entry, error) bool) {
		d.s.ok(d.ReadAll(d.s.ctx, d.s.conv, 0, func(e chat.Entry) bool { return only != nil && !slices.Contains(only, e.Seq) || yield(e, nil) }))
	})
	d.s.ok(err)
	verified, err := export.Verify(bytes.NewReader(file.Bytes()))
	d.s.ok(err)
	d.s.same("the summary", verified, written)
	return file.String(), verified
}

type exportLine struct {
	Clear     *struct{ Text string }
	Disclosed string
}

func clearLines(file string) (all []exportLine, texts []string) {
	for line := range strings.Lines(file) {
		var l exportLine
		must(0, json.Unmarshal([]byte(line), &l))
		if l.Clear != nil {
			all, texts = append(all, l), append(texts, l.Clear.Text)
		}
	}
	return all, texts
}

func exports(s *scene) {
	ann, bob, cy := s.user("ann"), s.user("bob"), s.user("cy")
	ann.create(chat.FromJoin, bob, cy)
	const odd = "<b>\"\u2028\x00 🫖\n"
	first, gone := ann.say(odd), ann.say("oops")
	must(cy.Leave(s.ctx, s.conv))
	phone := bob.another()
	file := must(phone.Upload(s.ctx, client.Upload{Conv: s.conv, Name: "plan.txt", Data: strings.NewReader("x"), Size: 1}))
	must(phone.Send(s.ctx, client.Message{Conv: s.conv, Text: "without cy", Attachments: []chat.Attachment{file}}))
	must(ann.ChangeMembers(s.ctx, s.conv, writers(cy)...))
	must(ann.Edit(s.ctx, s.conv, first, "edited"))
	must(bob.React(s.ctx, s.conv, first, "👍"))
	must(ann.Erase(s.ctx, s.conv, gone))
	must(cy.Leave(s.ctx, s.conv))
	last := ann.say("last")

	all, sum := bob.restarted().export()
	_, texts := clearLines(all)
	s.same("all", texts, []string{odd, "without cy", "edited", "👍", "", "last"})
	s.same("counts and the file", []any{sum.Entries, sum.Erased, sum.Signed, strings.Contains(all, "plan.txt")}, []any{uint64(last), uint64(1), uint64(6), true})
	former, _ := cy.export()
	_, texts = clearLines(former)
	s.same("of a former member", len(texts), 0)
	_, sum = bob.stranger().export()
	s.same("of a device that is not let in", []uint64{sum.Signed, sum.Unreadable}, []uint64{0, 6})
}

// resummed gives a changed file the checksum that fits it.
func resummed(file string) string {
	summed, _, _ := strings.CutLast(file, `{"type":"end"`)
	beforeSum, _, _ := strings.CutLast(file, `"sha256":"`)
	return fmt.Sprintf("%s\"sha256\":\"%x\"}\n", beforeSum, sha256.Sum256([]byte(summed)))
}

func falseReport(s *scene) {
	ann, bob := s.user("ann"), s.user("bob")
	ann.create(0, bob)
	said := bob.say("I refuse")
	bob.say("not reported")
	own := ann.say("I accept")
	ann.say("nor this")
	report, _ := ann.export(said, own)
	lines, texts := clearLines(report)
	s.same("the report", texts, []string{"I refuse", "I accept"})
	s.ok(second(export.Verify(strings.NewReader(resummed(report)))))

	inner := must(base64.RawURLEncoding.DecodeString(lines[0].Disclosed))
	reworded := base64.RawURLEncoding.EncodeToString(bytes.Replace(inner, []byte("refuse"), []byte("accept"), 1))
	stored := ann.stored(said)
	entry := string(wire.AppendEntry(nil, &stored))
	stored.TimeMS++
	lastProof := report[strings.LastIndex(report, `{"type":"proof"`):strings.LastIndex(report, `{"type":"end"`)]
	for what, change := range map[string][]string{
		"the text":                   {"I refuse", "I accept"},
		"the text and what's signed": {"I refuse", "I accept", lines[0].Disclosed, reworded},
		"another's signature":        {"I refuse", "I accept", lines[0].Disclosed, lines[1].Disclosed},
		"the time":                   {entry, string(wire.AppendEntry(nil, &stored))},
		"the conversation":           {string(s.conv), "d~~other"},
		"a second text":              {`"clear":{"text":"I refuse"`, `"clear":{"text":"I refuse","TEXT":"I accept"`},
		"the last proof":             {lastProof, ""},
	} {
		if _, err := export.Verify(strings.NewReader(resummed(strings.NewReplacer(change...).Replace(report)))); chat.CodeOf(err) != chat.Corrupt {
			s.Errorf("with a change of %s: %v", what, err)
		}
	}
}

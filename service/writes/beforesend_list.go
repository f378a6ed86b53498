package writes

import (
	"context"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// Many endpoints read only the field `text`, and must still decide about everything that a message shows. The options of a poll and the
// labels of buttons are therefore sent as a list at the end of a text, and are read back from the replacement text. Endpoints know nothing
// about that list: they may mask words in it, add a signature before or after it, or join its lines.

// decision is the outcome of all requests about one message.
type decision struct {
	Verdict
	buttons []chat.Button // replaces the message's buttons, unless it is nil
}

// decide asks the webhook about a message, and then about the labels of its buttons.
func decide(ctx context.Context, webhook BeforeSend, c *Candidate) (decision, error) {
	v, err := webhook.Check(ctx, c)
	switch {
	case err != nil || v.Rejected:
		return decision{Verdict: v}, err
	case c.Poll && v.Rewritten:
		return decision{Verdict: rewritePoll(chat.PollRules{Count: c.pollOptions}, c.Text, v.Text)}, nil
	case len(c.Buttons) == 0:
		return decision{Verdict: v}, nil
	}
	labels, err := decideLabels(ctx, webhook, *c)
	if !labels.Rejected {
		labels.Verdict = v
	}
	return labels, err
}

// rewritePoll turns a replacement text into the text of a poll, which must end with its options.
func rewritePoll(rules chat.PollRules, sent, replacement string) Verdict {
	_, options := rules.Split(sent)
	rest, options, ok := itemList{options, chat.VoteFor}.readBack(sent, replacement)
	if !ok {
		return Verdict{Rejected: true, BuiltIn: true, Reason: "The options of this poll are not allowed. Change them, or send a plain message."}
	}
	return Verdict{Rewritten: true, Text: (&chat.NewPoll{Options: options}).Text(rest)}
}

// decideLabels asks about the labels in a request of their own, so that nothing has to be cut out of the message's replacement text. That
// request repeats the message's text, because a label alone could fail a rule such as a minimum length.
func decideLabels(ctx context.Context, webhook BeforeSend, c Candidate) (decision, error) {
	list := itemList{marker: letter}
	for _, b := range c.Buttons {
		list.items = append(list.items, b.Label)
	}
	c.Labels, c.Text = true, c.Text+"\n\n"+list.String()
	c.ID = derivedID(c.clientID, "labels").String() // an endpoint may cache its verdicts by ID
	v, err := webhook.Check(ctx, &c)
	if err != nil || v.Rejected || !v.Rewritten {
		return decision{Verdict: v}, err
	}
	_, labels, ok := list.readBack(c.Text, v.Text)
	if slices.Equal(labels, list.items) {
		return decision{}, nil
	}
	buttons := slices.Clone(c.Buttons)
	for i, label := range labels {
		buttons[i].Label = label
	}
	if code, _ := chat.CheckButtons(buttons); !ok || code != chat.OK {
		reason := "The labels of these buttons are not allowed. Change them, or send the message without buttons."
		return decision{Verdict: Verdict{Rejected: true, BuiltIn: true, Reason: reason}}, nil
	}
	return decision{buttons: buttons}, nil
}

// letter marks a label. Digits could look like a phone number to a filter, and emoji may be forbidden.
func letter(i int) string { return string(rune('a'+i)) + ")" }

// itemList is a list of one-line texts, each of which follows a marker.
type itemList struct {
	items  []string
	marker func(i int) string // has no uppercase letters
}

func (l itemList) String() string {
	lines := make([]string, len(l.items))
	for i, item := range l.items {
		lines[i] = l.marker(i) + " " + item
	}
	return strings.Join(lines, "\n")
}

// readBack finds the list in the replacement for the text `sent`, and returns its items and the text around it. Every item comes from the
// replacement, so a sender who imitates the list gains nothing. ok is false if an item is missing or empty.
func (l itemList) readBack(sent, replacement string) (rest string, items []string, ok bool) {
	around := func(from, to int) string {
		return strings.TrimSpace(strings.TrimRight(replacement[:from], " \r\n") + replacement[to:])
	}
	// An intact list needs no parsing, so its items may contain markers. The count tells it from a copy in the message's own text.
	for _, form := range [][2]string{{sent, l.String()}, {collapse(sent), collapse(l.String())}} {
		text, list := form[0], form[1]
		if at := strings.LastIndex(replacement, list); at >= 0 && strings.Count(replacement, list) >= strings.Count(text, list) {
			return around(at, at+len(list)), l.items, true
		}
	}
	starts := l.findMarkers(replacement, "\n")
	if starts == nil {
		starts = l.findMarkers(replacement, "")
	}
	if starts == nil {
		return "", nil, false
	}
	end := l.end(replacement, starts[len(starts)-1])
	for i, next := range append(starts[1:], end) {
		items = append(items, collapse(replacement[starts[i]+len(l.marker(i)):next]))
	}
	return around(starts[0], end), items, !slices.Contains(items, "")
}

// findMarkers returns the positions of the last markers that are in order and follow the prefix, or nil if one is missing.
func (l itemList) findMarkers(text, prefix string) []int {
	lower := []byte(text) // strings.ToLower could move the positions
	for i, b := range lower {
		if 'A' <= b && b <= 'Z' {
			lower[i] += 'a' - 'A'
		}
	}
	text = string(lower)
	starts := make([]int, len(l.items))
	for i := range slices.Backward(starts) {
		at := strings.LastIndex(text, prefix+l.marker(i))
		if at < 0 {
			return nil
		}
		starts[i], text = at+len(prefix), text[:at]
	}
	return starts
}

// end returns the end of the last item, whose marker is at the position `start`. A signature on the same line can be told from the item
// only if that is unchanged.
func (l itemList) end(text string, start int) int {
	last := len(l.items) - 1
	line, _, _ := strings.Cut(text[start:], "\n")
	if unchanged := l.marker(last) + " " + l.items[last]; strings.HasPrefix(line, unchanged) {
		line = unchanged
	}
	return start + len(line)
}

// collapse replaces each run of white space with one space, and removes it from both ends.
func collapse(text string) string { return strings.Join(strings.Fields(text), " ") }

package writes

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// Many endpoints read only the field `text`, and must still decide about everything that a message shows. The options of a poll and the
// labels of buttons are therefore sent as a list at the end of a text, and are read back from the replacement text. Endpoints know nothing
// about that list: they may mask words in it, add a signature before or after it, or join its lines. If the list does not survive, they are asked
// about each item alone.

// decision is the outcome of all requests about one message.
type decision struct {
	Verdict
	buttons []chat.Button // replaces the message's buttons, unless it is nil
}

// decide asks the webhook about a message, and then about the labels of its buttons.
func decide(ctx context.Context, webhook BeforeSend, c *Candidate) (decision, error) {
	v, err := webhook.Check(ctx, c)
	switch {
	case err != nil || v.Rejected || v.Unchecked:
		return decision{Verdict: v}, err
	case c.Poll && v.Rewritten:
		v, err = rewritePoll(ctx, webhook, *c, v.Text)
		return decision{Verdict: v}, err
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
func rewritePoll(ctx context.Context, webhook BeforeSend, c Candidate, replacement string) (Verdict, error) {
	question, options := (&chat.PollRules{Count: c.pollOptions}).Split(c.Text)
	rest, rewritten, ok := itemList{options, chat.VoteFor}.readBack(c.Text, replacement)
	if ok {
		return Verdict{Rewritten: true, Text: (&chat.NewPoll{Options: rewritten}).Text(rest)}, nil
	}
	// The markers are digits and emoji, which an endpoint may mask or remove.
	v, err := webhook.Check(ctx, partOf(c, question, "question"))
	if err != nil || v.Rejected {
		return v, err
	}
	if v.Rewritten {
		question = v.Text
	}
	var poll chat.NewPoll
	if poll.Options, v, err = decideEach(ctx, webhook, c, options, replacement); err != nil {
		return v, err
	}
	if code, _ := poll.Check(); v.Rejected || code != chat.OK || !containsAll(replacement, poll.Options) {
		return rejectionOr(v, "The options of this poll are not allowed. Change them, or send a plain message."), nil
	}
	return Verdict{Rewritten: true, Text: poll.Text(question)}, nil
}

// partOf returns a further request about a message. It has its own ID, because an endpoint may cache its verdicts by ID.
func partOf(c Candidate, text, name string) *Candidate {
	c.Labels, c.Poll, c.Text, c.ID = true, false, text, derivedID(c.clientID, name).String()
	return &c
}

// decideEach asks about each item alone, and returns the new items or the first rejection. It ignores text that is only added, and the
// lines that the replacement for the whole list has too, such as a signature.
func decideEach(ctx context.Context, webhook BeforeSend, c Candidate, items []string, replacement string) ([]string, Verdict, error) {
	items, shared := slices.Clone(items), strings.Split(replacement, "\n")
	for i, item := range items {
		v, err := webhook.Check(ctx, partOf(c, item, letter(i)))
		switch {
		case err != nil || v.Rejected:
			return nil, v, err
		case v.Unchecked: // each further request would wait for the outage again
			return items, Verdict{}, nil
		case v.Rewritten && !strings.Contains(v.Text, item):
			own := slices.DeleteFunc(strings.Split(v.Text, "\n"), func(line string) bool { return slices.Contains(shared, line) })
			items[i] = cmp.Or(collapse(strings.Join(own, " ")), collapse(v.Text))
		}
	}
	return items, Verdict{}, nil
}

// containsAll reports whether a replacement still has the items that were allowed alone. Otherwise the endpoint has objected to more than
// the markers, such as a combination of the parts.
func containsAll(replacement string, items []string) bool {
	replacement = collapse(replacement)
	return !slices.ContainsFunc(items, func(item string) bool { return !strings.Contains(replacement, collapse(item)) })
}

// rejectionOr returns the application's rejection if it has given a reason, and otherwise one with a built-in reason.
func rejectionOr(v Verdict, reason string) Verdict {
	if v.Rejected && v.Reason != "" {
		return v
	}
	return Verdict{Rejected: true, BuiltIn: true, Reason: reason}
}

// decideLabels asks about the labels in requests of their own, so that nothing has to be cut out of the message's replacement text.
//
// The first request repeats the message's text, because a label alone could fail a rule such as a minimum length. That is enough for a bot,
// which may also pass with its labels alone. A member's labels must pass both ways, because a rule may look at a combination of words, or
// only at the beginning of a text.
func decideLabels(ctx context.Context, webhook BeforeSend, c Candidate) (decision, error) {
	list := itemList{marker: letter}
	for _, b := range c.Buttons {
		list.items = append(list.items, b.Label)
	}
	sent := partOf(c, c.Text+"\n\n"+list.String(), "labels")
	v, err := webhook.Check(ctx, sent)
	switch {
	case err != nil || v.Unchecked:
		return decision{}, err
	case v.Rejected && !c.fromBot:
		return decision{Verdict: rejectionOr(v, labelsRejected)}, nil
	}
	labels, ok := list.items, !v.Rejected
	if v.Rewritten {
		_, labels, ok = list.readBack(sent.Text, v.Text)
	}
	if !ok || !c.fromBot {
		alone, single, err := decideEach(ctx, webhook, c, list.items, v.Text)
		isCombinationRefused := !ok && !c.fromBot && !containsAll(v.Text, alone)
		if err != nil || single.Rejected || isCombinationRefused {
			return decision{Verdict: rejectionOr(single, labelsRejected)}, err
		}
		if ok {
			if alone, ok = mergeRewrites(list.items, labels, alone); !ok {
				return decision{Verdict: rejectionOr(Verdict{}, labelsRejected)}, nil
			}
		}
		labels = alone
	}
	if slices.Equal(labels, list.items) {
		return decision{}, nil
	}
	buttons := slices.Clone(c.Buttons)
	for i, label := range labels {
		buttons[i].Label = label
	}
	if code, _ := chat.CheckButtons(buttons); code != chat.OK {
		return decision{Verdict: rejectionOr(Verdict{}, labelsRejected)}, nil
	}
	return decision{buttons: buttons}, nil
}

// mergeRewrites combines the rewrites of each label in the list and alone. It fails if they differ, because neither would satisfy both rules.
func mergeRewrites(sent, inList, alone []string) (merged []string, ok bool) {
	for i := range sent {
		switch {
		case alone[i] == sent[i], strings.Contains(alone[i], inList[i]): // the list tells a signature from the label
			merged = append(merged, inList[i])
		case inList[i] == sent[i]:
			merged = append(merged, alone[i])
		default:
			return nil, false
		}
	}
	return merged, true
}

const labelsRejected = "The labels of these buttons are not allowed. Change them, or send the message without buttons."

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
		item := collapse(replacement[starts[i]+len(l.marker(i)) : next])
		if strings.HasPrefix(item, l.items[i]) { // the rest decorates the line break, as <br> does
			item = l.items[i]
		}
		items = append(items, item)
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

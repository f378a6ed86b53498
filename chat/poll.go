package chat

import (
	"fmt"
	"slices"
	"strings"
)

// A poll is a message whose text ends with its numbered options, and a vote is a reaction with the option's number. Clients that do not know
// polls, search, notifications and exports therefore need nothing else.

// Limits on the options of a poll. All replicas must agree on them.
const (
	PollOptionsMin     = 2
	PollOptionsMax     = 10
	PollOptionRunesMax = 200
)

// NewPoll describes a poll to send. The message's text is the question.
type NewPoll struct {
	Options  []string // 2 to 10 different answers
	Multiple bool     // a user can vote for several options
}

// PollRules is what the metadata of a poll stores.
type PollRules struct {
	Count    int  `json:"count"`    // the number of options, which are the last lines of the text
	Multiple bool `json:"multiple"` // a user can vote for several options
}

// Poll is the current state of a poll.
type Poll struct {
	Question string       `json:"question"` // has the message's content type
	Options  []PollOption `json:"options"`
	Multiple bool         `json:"multiple"` // a user can vote for several options
	Closed   bool         `json:"closed"`   // the votes can no longer change
}

// PollOption is one answer of a [Poll].
type PollOption struct {
	Text     string `json:"text"`     // plain text
	Reaction string `json:"reaction"` // add this reaction to vote, and remove it to withdraw the vote
	Votes    uint64 `json:"votes"`
	Own      bool   `json:"own"` // the caller has voted for it
}

// VoteFor returns the reaction that votes for an option, counted from 0.
func VoteFor(option int) string {
	if option == PollOptionsMax-1 {
		return "🔟"
	}
	return fmt.Sprintf("%d\ufe0f\u20e3", option+1)
}

// IsVote reports whether a reaction votes for one of the poll's options. Nothing is a vote if r is nil.
func (r *PollRules) IsVote(reaction string) bool {
	for i := 0; r != nil && i < r.Count; i++ {
		if SameReaction(reaction, VoteFor(i)) {
			return true
		}
	}
	return false
}

// Check returns [OK] if the poll is valid. Otherwise it returns an error code and a message that describes the problem.
func (p *NewPoll) Check() (Code, string) {
	if len(p.Options) < PollOptionsMin || len(p.Options) > PollOptionsMax {
		return Invalid, fmt.Sprintf("a poll needs %d to %d options", PollOptionsMin, PollOptionsMax)
	}
	for i, option := range p.Options {
		if !isLine(option, PollOptionRunesMax) {
			return Invalid, fmt.Sprintf("option %d of the poll must be one line of 1 to %d characters", i+1, PollOptionRunesMax)
		}
		if slices.Contains(p.Options[:i], option) {
			return Invalid, fmt.Sprintf("option %d of the poll repeats an earlier one; remove it", i+1)
		}
	}
	return OK, ""
}

// Text returns the text of the message that asks the question.
func (p *NewPoll) Text(question string) string {
	lines := []string{question, ""}
	for i, option := range p.Options {
		lines = append(lines, VoteFor(i)+" "+option)
	}
	return strings.Join(lines, "\n")
}

// Split is the inverse of [NewPoll.Text]. It returns no options if the text does not end with them.
func (r *PollRules) Split(text string) (question string, options []string) {
	lines := strings.Split(text, "\n")
	first := len(lines) - r.Count
	if r.Count < PollOptionsMin || r.Count > PollOptionsMax || first < 2 || lines[first-1] != "" {
		return text, nil
	}
	for i, line := range lines[first:] {
		option, ok := strings.CutPrefix(line, VoteFor(i)+" ")
		if !ok {
			return text, nil
		}
		options = append(options, option)
	}
	return strings.Join(lines[:first-1], "\n"), options
}

// Poll returns the current state of the message e, or nil if it is not a poll. note is the message's [Note], and may be nil.
func (e *Entry) Poll(note *Note) *Poll {
	if note == nil {
		note = new(Note)
	}
	rules := e.Structure().Poll
	if rules == nil || note.Erased {
		return nil
	}
	question, options := rules.Split(e.Body.Text)
	poll := &Poll{Question: question, Multiple: rules.Multiple, Closed: note.PollClosed}
	for i, text := range options {
		option := PollOption{Text: text, Reaction: VoteFor(i)}
		same := func(reaction string) bool { return SameReaction(reaction, option.Reaction) }
		for _, r := range note.Reactions {
			if same(r.Text) {
				option.Votes += r.Count
			}
		}
		option.Own = slices.ContainsFunc(note.OwnReactions(), same)
		poll.Options = append(poll.Options, option)
	}
	return poll
}

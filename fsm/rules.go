package fsm

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
)

// Rule decodes one command in all its versions, and applies it to the state S of a [Part].
type Rule[S any] struct {
	zero  Command
	read  func(tag Tag, body []byte) (Command, error)
	apply func(s S, tag Tag, body []byte) (Result, error)
}

// RuleOf returns the rule of the command that a function applies.
func RuleOf[S any, C Command, P Walker[C]](apply func(S, C) (Result, error)) Rule[S] {
	return Rule[S]{
		zero: *new(C),
		read: func(tag Tag, body []byte) (Command, error) { return readVersion[C, P](tag, body) },
		apply: func(s S, tag Tag, body []byte) (Result, error) {
			c, err := readVersion[C, P](tag, body)
			if err != nil {
				return Result{}, err
			}
			return apply(s, c)
		},
	}
}

func readVersion[C Command, P Walker[C]](tag Tag, body []byte) (C, error) {
	c, err := Read[C, P](body)
	if err == nil && c.Tag() != tag {
		err = chat.E("decode", chat.Invalid, "the command's fields do not match the feature level of its tag", nil)
	}
	return c, err
}

// RuleOfPointer is like [RuleOf] for a function that takes a pointer to its command.
func RuleOfPointer[S any, C Command, P Walker[C]](apply func(S, *C) (Result, error)) Rule[S] {
	return RuleOf[S, C, P](func(s S, c C) (Result, error) { return apply(s, &c) })
}

// Rules holds the rules of a [Part] by [Tag.Base].
type Rules[S any] map[Tag]Rule[S]

// MustRules indexes rules. It panics if one contradicts the declaration of its command, so call it to initialize a package variable.
func MustRules[S any](list ...Rule[S]) Rules[S] {
	rules := Rules[S]{}
	for _, r := range list {
		tag := r.zero.Tag()
		if _, ok := r.zero.(Overwriter); rules.Has(tag) || tag.Base() != tag || tag.Lateness().variable && !ok {
			panic(fmt.Sprintf("fsm: %T has no tag of its own in tags.go, or lacks the method Subjects", r.zero))
		}
		rules[tag] = r
	}
	return rules
}

// Has reports whether there is a rule for the tag.
func (r Rules[S]) Has(tag Tag) bool { return r[tag.Base()].read != nil }

// Decode decodes a command, or returns [UnknownTag]. It does not retain body.
func (r Rules[S]) Decode(tag Tag, body []byte) (Command, error) {
	if rule, ok := r[tag.Base()]; ok {
		return rule.read(tag, body)
	}
	return nil, UnknownTag(tag)
}

// Apply decodes and applies a command, or returns [UnknownTag].
func (r Rules[S]) Apply(s S, tag Tag, body []byte) (Result, error) {
	if rule, ok := r[tag.Base()]; ok {
		return rule.apply(s, tag, body)
	}
	return Result{}, UnknownTag(tag)
}

//go:build e2e

package web

import "testing"

func TestTypingContinuesAfterADialog(t *testing.T) {
	t.Parallel()
	const composer = ".composer textarea"
	c, _, ann := withAnn(t)
	fill(t, c, 1)
	w := writer{person: ann, cluster: c, conv: "orders"}
	w.load("")
	w.clicks(composer)
	w.types("Green")
	run[bool](ann, `person.find('[aria-label="New conversation"]').click(), true`) // like a shortcut, this does not move the focus
	call[bool](ann, "fill", "#people", "mei")
	w.presses("Escape")
	call[bool](ann, "gone", "dialog")
	w.types(" tea")
	w.expects(composer, "e.value", "Green tea")
}

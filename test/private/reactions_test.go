package private_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

func TestSeveralReactions(t *testing.T) {
	t.Parallel()
	service := start(t)
	service.run(t, "encrypted", func(s *scene) {
		ann, bob := s.user("ann"), s.user("bob")
		ann.create(0, bob)
		seq := followReactionVectors(s, ann, bob)
		must(bob.AddReaction(s.ctx, s.conv, seq, "🦒"))
		must(ann.Rename(s.ctx, s.conv, "Plans")) // a new key, so the same emoji gets another tag
		s.same("a repetition under a new key", must(bob.restarted().AddReaction(s.ctx, s.conv, seq, "🦒")).Dup, true)
		must(bob.AddReaction(s.ctx, s.conv, seq, "🎉"))
		must(bob.React(s.ctx, s.conv, seq, "🦒"))
		must(bob.RemoveReaction(s.ctx, s.conv, seq, "🦒"))
		s.same("the reactions", bob.firstNote().Reactions, []chat.Reaction{{Text: "👍", Count: 1}})
		must(ann.ChangeMembers(s.ctx, s.conv, chat.Change{User: bob.user}))
		s.code(second(bob.RemoveReaction(s.ctx, s.conv, seq, "🦒")), chat.Forbidden)
	})
	service.run(t, "unencrypted", func(s *scene) {
		ann, bob := s.user("ann"), s.user("bob")
		s.conv = "votes"
		must(ann.Create(s.ctx, client.Conversation{Conv: s.conv, Members: writers(bob)}))
		seq := followReactionVectors(s, ann, bob)
		var devices sync.WaitGroup
		for _, d := range []*device{bob, bob.stranger()} {
			for i := range chat.OwnReactionsMax {
				devices.Go(func() { must(d.AddReaction(s.ctx, s.conv, seq, fmt.Sprint(i))) })
			}
		}
		devices.Wait()
		s.same("the additions from two devices", len(bob.firstNote().OwnReactions()), chat.OwnReactionsMax)
	})
}

func (d *device) firstNote() *chat.Note {
	return &must(d.History(d.s.ctx, client.Query{Conv: d.s.conv, Messages: true})).Notes[0]
}

// followReactionVectors sends the requests that the TypeScript SDK's tests send too, and checks a live timeline and a new page after each.
func followReactionVectors(s *scene, ann, bob *device) chat.Seq {
	var vectors struct {
		Steps []struct{ Action, Text, Own, Counts string }
	}
	s.ok(json.Unmarshal(must(os.ReadFile("../../client/testdata/reactions.json")), &vectors))
	seq := ann.say("vote")
	must(ann.React(s.ctx, s.conv, seq, "👍"))
	timeline := must(bob.Timeline(s.ctx, s.conv))
	defer timeline.Close()
	for i, step := range vectors.Steps {
		send := bob.React
		switch step.Action {
		case "add":
			send = bob.AddReaction
		case "remove":
			send = bob.RemoveReaction
		}
		must(send(s.ctx, s.conv, seq, step.Text))
		ann.say("next")
		state := timeline.Snapshot()
		for ; len(state.Messages) < i+2; state = timeline.Snapshot() {
			s.ok(state.Err)
			<-state.Changed
		}
		note := bob.firstNote()
		counts := strings.NewReplacer("[", "", "]", "", "{", "", "}", "").Replace(fmt.Sprint(note.Reactions))
		s.same(fmt.Sprint("step ", i), []string{strings.Join(note.OwnReactions(), " "), counts}, []string{step.Own, step.Counts})
		s.same(fmt.Sprint("the live note at step ", i), state.Messages[0].Note, *note)
	}
	return seq
}

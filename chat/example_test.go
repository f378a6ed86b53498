package chat_test

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
)

func ExampleDirectID() {
	conv := chat.DirectID("bob", "ann")
	fmt.Println(conv)
	fmt.Println(chat.DirectPeer(conv, "ann"))
	// Output:
	// d~ann~bob
	// bob
}

func ExamplePrivateID() {
	conv := chat.PrivateID("plans")
	fmt.Println(conv, chat.IsPrivate(conv))
	fmt.Println(chat.PrivateDirectID("ann", "bob"))
	// Output:
	// d~~plans true
	// d~~ann~bob
}

func ExampleCodeOf() {
	err := fmt.Errorf("post the report: %w", chat.E("send", chat.Unavailable, "no quorum", nil))

	fmt.Println(chat.CodeOf(err))
	if chat.MayBeDone(err) {
		fmt.Println("retry with the same ID")
	}
	// Output:
	// unavailable
	// retry with the same ID
}

func ExampleEntry_Structure() {
	entry := chat.Entry{
		Type: chat.Message,
		Body: chat.Body{Text: "Tea is ready, @bob", Title: `{"mentions":["bob"]}`},
	}
	fmt.Println(entry.Structure().Mentions)
	// Output: [bob]
}

// A client keeps the note of a message up to date by applying later entries to it.
func ExampleNote_Apply() {
	note := chat.Note{Seq: 2}
	note.Apply(&chat.Entry{Seq: 3, Type: chat.Edit, Target: 2, Sender: "ann", Body: chat.Body{Text: "Tea at five"}}, "bob")
	note.Apply(&chat.Entry{Seq: 4, Type: chat.React, Target: 2, Sender: "bob", Body: chat.Body{Text: "👍"}}, "bob")

	fmt.Println(note.Text, note.Reactions)
	// Output: Tea at five [{👍 1}]
}

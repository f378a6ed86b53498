package export_test

import (
	"bytes"
	"fmt"
	"log"
	"os"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/export"
)

func ExampleVerify() {
	file, err := os.ReadFile("testdata/conversation.jsonl")
	if err != nil {
		log.Fatal(err)
	}

	summary, err := export.Verify(bytes.NewReader(file))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("conversation %s has %d entries\n", summary.Conv, summary.Entries)

	_, err = export.Verify(bytes.NewReader(file[:len(file)/2]))
	fmt.Println("a truncated copy is", chat.CodeOf(err))
	// Output:
	// conversation tea has 6 entries
	// a truncated copy is corrupt
}

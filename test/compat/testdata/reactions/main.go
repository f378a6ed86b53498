// Command reactions follows the first message of the conversation "votes" with the SDK of a release: reactions ADDRESS TOKEN.
// Each line of input is a reaction to set, or "-" for none. For each, it compares its live timeline with a new page, and prints its own reaction.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"

	"github.com/chatnode/chatnode/client"
)

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func main() {
	ctx := context.Background()
	c := must(client.Dial(ctx, os.Args[1:2], client.StaticToken(os.Args[2]), client.DefaultConfig()))
	timeline := must(c.Timeline(ctx, "votes"))
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		if in.Text() != "-" {
			must(c.React(ctx, "votes", 2, in.Text()))
		}
		next := must(c.Send(ctx, client.Message{Conv: "votes", Text: "next"}))
		state := timeline.Snapshot()
		for ; state.Messages[len(state.Messages)-1].Entry.Seq < next.Seq; state = timeline.Snapshot() {
			<-state.Changed
		}
		live, read := state.Messages[0].Note, must(c.History(ctx, client.Query{Conv: "votes", Messages: true})).Notes[0]
		if fmt.Sprint(live) != fmt.Sprint(read) {
			log.Fatalf("live %v, but read %v", live, read)
		}
		fmt.Printf("own=%s\n", live.Own)
	}
}

// Command verify holds conversations against their Merkle roots, with the SDK of a released version
// in whose tree it is built: verify ADDRESS TOKEN CONVERSATION … It prints how many entries of each
// are proven, and how many it does not know: those of a later type, and those that have the content of an edit.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	c, err := client.Dial(ctx, os.Args[1:2], client.StaticToken(os.Args[2]), client.DefaultConfig())
	if err != nil {
		log.Fatal(err)
	}
	for _, conv := range os.Args[3:] {
		proven, unknown, err := verify(ctx, c, chat.ConvID(conv))
		if err != nil {
			log.Fatalf("%s: %v", conv, err)
		}
		fmt.Println(conv, proven, unknown)
	}
}

func verify(ctx context.Context, c *client.Client, conv chat.ConvID) (proven, unknown int, err error) {
	info, err := c.Info(ctx, conv)
	if err != nil {
		return 0, 0, err
	}
	root := client.Root{Size: info.Head, Hash: info.Root}
	tree := client.NewTree(conv) // of the entries before the first that is not known
	var failed error
	err = c.ReadAll(ctx, conv, 0, func(e chat.Entry) bool {
		if e.Seq > root.Size {
			return false
		}
		if e.Type == 0 || e.Salt == (chat.Salt{}) && e.Body.Text != "" {
			unknown++
			return true
		}
		if proven++; unknown == 0 {
			failed = tree.Add(&e)
		}
		if failed == nil {
			failed = c.VerifyEntry(ctx, &e, root)
		}
		return failed == nil
	})
	if err != nil || failed != nil {
		return proven, unknown, fmt.Errorf("entry %d: %v %v", proven+unknown, err, failed)
	}
	grown, err := c.VerifyGrowth(ctx, conv, tree.Root())
	if err == nil && grown.Size == root.Size && grown != root {
		err = fmt.Errorf("the history grew to another root than %x", root.Hash)
	}
	return proven, unknown, err
}

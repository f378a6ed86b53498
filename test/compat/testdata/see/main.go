// Command see prints what the SDK of a released version, in whose tree it is built, gets of conversations:
// see ADDRESS TOKEN CONVERSATION … For each way to read there is a line for each message. It fails at a role or kind that
// this version does not know. What 0.1.0 lacks is called by reflection, so that one source serves all releases.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"reflect"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

func main() {
	ctx := context.Background()
	c, err := client.Dial(ctx, os.Args[1:2], client.StaticToken(os.Args[2]), client.DefaultConfig())
	if err != nil {
		log.Fatal(err)
	}
	for _, conv := range os.Args[3:] {
		if err := see(ctx, c, chat.ConvID(conv)); err != nil {
			log.Fatalf("%s: %v", conv, err)
		}
	}
	if feed := reflect.ValueOf(c).MethodByName("Feed"); feed.IsValid() {
		out := feed.Call([]reflect.Value{reflect.ValueOf(ctx), reflect.Zero(feed.Type().In(1))})
		if !out[1].IsNil() {
			log.Fatal("feed: ", out[1])
		}
		for _, row := range out[0].FieldByName("Rows").Seq2() {
			if row.FieldByName("Role").IsZero() || row.FieldByName("Kind").IsZero() {
				log.Fatalf("feed: a role or kind is unknown: %+v", row)
			}
			fmt.Println("feed", row.FieldByName("Conv"))
		}
	}
}

func see(ctx context.Context, c *client.Client, conv chat.ConvID) error {
	info, err := c.Info(ctx, conv)
	if err != nil || info.Kind == 0 || info.Role == chat.NoRole {
		return errors.Join(err, fmt.Errorf("the info is %+v", info))
	}
	show := func(way string, e chat.Entry) {
		if e.Type == chat.Message && (e.Salt != (chat.Salt{}) || e.Body.Text != "") { // an edited message has no salt
			fmt.Printf("%s %s %d %q\n", way, conv, e.Seq, e.Body.Text)
		}
	}
	if err := c.ReadAll(ctx, conv, 0, func(e chat.Entry) bool { show("history", e); return true }); err != nil {
		return err
	}
	sub, err := c.Subscribe(conv, 1)
	if err != nil {
		return err
	}
	defer sub.Close()
	for seq := chat.Seq(0); seq < info.Head; {
		e, err := sub.Next(ctx)
		if err != nil {
			return err
		}
		show("subscription", e)
		seq = e.Seq
	}
	q := client.Query{Conv: conv}
	view := reflect.ValueOf(&q).Elem().FieldByName("Messages")
	if !view.IsValid() {
		return nil
	}
	view.SetBool(true)
	page, err := c.History(ctx, q)
	for _, e := range page.Entries {
		show("messages", e)
	}
	return err
}

package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// exampleClient connects to a local server. The examples that call it need one, so go test only compiles them.
func exampleClient(ctx context.Context, cfg client.Config) *client.Client {
	c, err := client.Dial(ctx, []string{"127.0.0.1:7400"}, client.StaticToken(os.Getenv("CHATNODE_TOKEN")), cfg)
	if err != nil {
		log.Fatal(err)
	}
	return c
}

// This example connects to a server, creates a group conversation, sends a message and reads it back.
func Example() {
	ctx := context.Background()
	c, err := client.Dial(ctx, []string{"127.0.0.1:7400"}, client.StaticToken(os.Getenv("CHATNODE_TOKEN")), client.DefaultConfig())
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	_, err = c.Create(ctx, client.Conversation{Conv: "tea", Title: "Tea", Members: []chat.Change{{User: "bob", Role: chat.Writer}}})
	if err != nil && chat.CodeOf(err) != chat.Exists {
		log.Print(err)
		return
	}
	if _, err := c.Send(ctx, client.Message{Conv: "tea", Text: "Hello"}); err != nil {
		log.Print(err)
		return
	}

	page, err := c.History(ctx, client.Query{Conv: "tea", Messages: true, Limit: 20})
	if err != nil {
		log.Print(err)
		return
	}
	for _, entry := range page.Entries {
		if entry.Type == chat.Message {
			fmt.Printf("%s: %s\n", entry.Sender, entry.Body.Text)
		}
	}
}

// This example uses an end-to-end encrypted conversation. Bob must already have set up a device.
func Example_endToEndEncryption() {
	ctx := context.Background()
	cfg := client.DefaultConfig()
	cfg.Keys, cfg.DeviceName = client.KeyDir("keys"), "Ann's laptop"
	c := exampleClient(ctx, cfg)
	defer c.Close()

	_, err := c.Send(ctx, client.Message{Conv: chat.PrivateDirectID("ann", "bob"), Text: "Only Bob can read this"})
	if errors.Is(err, client.ErrLocked) {
		log.Print("approve this device first: see Devices.AskToBeLetIn")
	} else if err != nil {
		log.Print(err)
	}
}

// This example is a bot that replies to each new "ping" message.
func ExampleClient_Subscribe() {
	ctx := context.Background()
	c := exampleClient(ctx, client.DefaultConfig())
	defer c.Close()

	sub, err := c.Subscribe("tea", 0)
	if err != nil {
		log.Print(err)
		return
	}
	defer sub.Close()
	for entry, err := range sub.All(ctx) {
		if err == nil && entry.Type == chat.Message && entry.Body.Text == "ping" {
			_, err = c.Send(ctx, client.Message{Conv: entry.Conv, Text: "pong", Target: entry.Seq})
		}
		if err != nil {
			log.Print(err)
			return
		}
	}
}

func ExampleClient_Upload() {
	ctx := context.Background()
	c := exampleClient(ctx, client.DefaultConfig())
	defer c.Close()

	data := strings.NewReader("Green tea: 2 minutes\n")
	attachment, err := c.Upload(ctx, client.Upload{Conv: "tea", Name: "recipe.txt", Data: data, Size: data.Size()})
	if err != nil {
		log.Print(err)
		return
	}
	if _, err := c.Send(ctx, client.Message{Conv: "tea", Attachments: []chat.Attachment{attachment}}); err != nil {
		log.Print(err)
	}
}

func ExampleAccount() {
	addresses := []string{"https://chat.example.org"}
	account := &client.Account{Addresses: addresses, User: "ann", Password: os.Getenv("PASSWORD")}

	c, err := client.Dial(context.Background(), addresses, account.Token, client.DefaultConfig())
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()
	fmt.Println("signed in as", c.Welcome().User)
}

func ExampleReadHook() {
	http.HandleFunc("POST /webhook", func(w http.ResponseWriter, r *http.Request) {
		batch, err := client.ReadHook(r, os.Getenv("WEBHOOK_SECRET"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		for _, entry := range batch.Entries {
			fmt.Println(batch.Conv, entry.Seq, entry.Body.Text)
		}
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:8080", nil))
}

func ExampleMentionedUsers() {
	people := []client.Person{{User: "u17", Name: "Ann Lee"}}
	fmt.Println(client.MentionedUsers("Thanks, @Ann Lee and @bob! The `@tea` tag is only code.", people...))
	// Output: [u17 bob]
}

func ExampleFirstLink() {
	fmt.Println(client.FirstLink("The recipe is online (https://example.org/tea)."))
	// Output: https://example.org/tea
}

func ExampleBaseURL() {
	for _, address := range []string{"127.0.0.1:7400", "wss://example.org/chat/v1/ws"} {
		base, err := client.BaseURL(address)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(base)
	}
	// Output:
	// http://127.0.0.1:7400
	// https://example.org/chat
}

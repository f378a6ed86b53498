package sealed_test

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"os"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
)

func exitOn(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// This example encrypts a message from Ann to Bob. It builds by hand the entries that a server would store and return.
func Example() {
	// Each user creates a device and starts a key log.
	devices := make(map[chat.UserID]*sealed.Device)
	starts := make(map[chat.UserID]sealed.Proposal)
	for _, user := range []chat.UserID{"ann", "bob"} {
		devices[user] = sealed.NewDevice(user)
		start, err := sealed.NewUserLog(user).Start(devices[user], "laptop")
		exitOn(err)
		starts[user] = start
	}

	// Each user reads all key logs, but can unlock only their own.
	logsOf := func(self chat.UserID) sealed.Logs {
		logs := make(map[chat.UserID]*sealed.UserLog)
		for user, start := range starts {
			logs[user] = sealed.NewUserLog(user)
			exitOn(logs[user].Add(&chat.Entry{Seq: 1, Type: chat.Key, Sender: user, Body: chat.Body{Text: start.Text}}, start.Boxes))
		}
		logs[self].Unlock(devices[self])
		return func(user chat.UserID) *sealed.UserLog { return logs[user] }
	}

	// Ann creates the conversation's first key, and both users unwrap it.
	id := chat.PrivateDirectID("ann", "bob")
	key, err := sealed.NewConv(id).NextKey(devices["ann"], logsOf("ann"), sealed.Plan{})
	exitOn(err)
	convs := make(map[chat.UserID]*sealed.Conv)
	for _, box := range key.Boxes {
		user, conv := chat.UserID(box.For), sealed.NewConv(id)
		logs := logsOf(user)
		exitOn(conv.Add(&chat.Entry{Seq: 1, Type: chat.Created, Sender: "ann", Body: chat.Body{Changes: key.Changes}}, "", logs))
		exitOn(conv.Add(&chat.Entry{Seq: 2, Type: chat.Key, Sender: "ann", Body: chat.Body{Text: key.Text}}, box.Box, logs))
		conv.Unlock(logs(user))
		convs[user] = conv
	}

	// Ann encrypts a message, and Bob decrypts it. Real messages need a unique ID each.
	message := &sealed.Text{Type: chat.Message, ID: chat.ClientID{1}, Content: sealed.Content{Text: "Hello, Bob"}}
	ciphertext, err := convs["ann"].Seal(devices["ann"], message)
	exitOn(err)
	received, err := convs["bob"].Open(&chat.Entry{Seq: 3, Type: chat.Message, Sender: "ann", Body: chat.Body{Text: ciphertext}}, logsOf("bob"))
	exitOn(err)
	fmt.Println(received.Text)
	// Output: Hello, Bob
}

func ExampleSealFile() {
	plaintext := strings.NewReader("Green tea: 2 minutes\n")
	key, size := sealed.NewFileKey(), plaintext.Size()

	ciphertext, err := io.ReadAll(io.NewSectionReader(sealed.SealFile(key, plaintext, size), 0, sealed.StoredSize(size)))
	exitOn(err)

	decrypter := sealed.OpenFile(key, size, os.Stdout)
	_, err = io.Copy(decrypter, bytes.NewReader(ciphertext))
	exitOn(err)
	exitOn(decrypter.Close())
	// Output: Green tea: 2 minutes
}

// The three messages normally travel through the server, and the user copies the code from one screen to the other.
func ExamplePairing() {
	phone := sealed.NewDevice("ann")
	guest, first := sealed.NewGuest(phone.Card(sealed.NewUserLog("ann"), "phone")) // on the new device

	host, second, err := sealed.NewHost(first) // on the approved device
	exitOn(err)
	third, code, err := guest.Reveal(second) // on the new device
	exitOn(err)
	card, err := host.Accept(third, code) // on the approved device
	exitOn(err)

	fmt.Println(host.Name(), card.ID("ann") == phone.ID())
	// Output: phone true
}

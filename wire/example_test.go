package wire_test

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// This example encodes a request as a client would, and decodes the server's response.
func Example() {
	request := &wire.SubscribeRequest{Header: wire.Header{Ref: 1, Conv: "team-7"}, From: 4}
	fmt.Println(string(wire.AppendRequest(nil, request)))

	// A frame contains either one object or an array of objects.
	const frame = `[{"type":"subscribed","ref":1,"conv":"team-7","head":9,"from":4},{"type":"typing","conv":"team-7","user":"bob"}]`
	var reply wire.Reply
	for d := wire.NewDecoder(frame); d.Next(); {
		if err := d.Reply(&reply); err != nil {
			fmt.Println(err)
			continue
		}
		fmt.Println(reply.Type, reply.Conv)
	}
	// Output:
	// {"type":"subscribe","ref":1,"conv":"team-7","from":4}
	// subscribed team-7
	// typing team-7
}

func ExampleFaultOf() {
	fault := wire.FaultOf(chat.RateLimited)
	fmt.Println(fault.HTTP, fault.Close, fault.Retry)
	// Output: 429 4004 true
}

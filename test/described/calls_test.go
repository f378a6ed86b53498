package described

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/caller"
	"github.com/chatnode/chatnode/service/calls/media"
	"github.com/chatnode/chatnode/service/calls/sfu"
)

// TestMain lets this binary be the media process too, because the nodes run in it and start their own program.
func TestMain(m *testing.M) {
	if len(os.Args) != 3 || os.Args[2] != media.Command {
		m.Run()
		return
	}
	if err := sfu.Serve(strings.TrimPrefix(os.Args[1], "--listen="), os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
}

func (w *world) calls() {
	participant := must(caller.New(caller.Options{}))
	defer participant.Close()
	w.vars["sdp"] = string(must(json.Marshal(participant.Offer)))
	w.run(`
		joined = ann POST conversations/d~ann~bob/call {"to":"bob","video":true}
		ann POST conversations/d~ann~bob/call/offer {"call":${joined.call.id},"seat_id":"${joined.seat_id}","sdp":$sdp}
		bob POST conversations/d~ann~bob/call {"call":${joined.call.id},"take_over":true}
		bob GET feed until "answered"
		ann POST conversations/d~ann~bob/call/leave {"call":${joined.call.id},"seat_id":"${joined.seat_id}"}
		bob GET conversations/d~ann~bob/messages?current=true until "outcome"`)
}

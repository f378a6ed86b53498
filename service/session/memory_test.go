package session_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

// TestFramesAreLetGo: what an idle connection has sent last does not stay in memory,
// large as it may be.
func TestFramesAreLetGo(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "r", "bob")
	large := strings.Repeat("x", 1000)
	for name, frame := range map[string]string{
		"send":      sessiontest.SendFrame(2, 2, "r", large),
		"refused":   fmt.Sprintf(`{"type":"send","ref":2,"conv":"r","id":%q,"text":7,"content_type":%q}`, sessiontest.ID(3), large),
		"members":   fmt.Sprintf(`{"type":"members","ref":2,"conv":"r","id":%q,"changes":[{"user":"cas","role":"reader"}],"x":%q}`, sessiontest.ID(4), large),
		"create":    fmt.Sprintf(`{"type":"create","ref":2,"conv":"s","id":%q,"kind":"group","title":"S","x":%q}`, sessiontest.ID(5), large),
		"subscribe": fmt.Sprintf(`{"type":"subscribe","ref":2,"conv":"r","from":1,"x":%q}`, large),
		"history":   fmt.Sprintf(`{"type":"history","ref":2,"conv":"r","x":%q}`, large),
		"broken":    fmt.Sprintf(`[{"type":"ping","ref":2},{"type":"send","conv":"r","text":%q`, large),
		"unknown":   fmt.Sprintf(`{"type":%q,"ref":2,"conv":"r"}`, large),
	} {
		t.Run(name, func(t *testing.T) {
			d := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "bob", "d")
			gone := make(chan struct{})
			func() {
				b := []byte(frame)
				runtime.AddCleanup(&b[0], func(done chan struct{}) { close(done) }, gone)
				d.S.Receive(b, time.Now())
			}()
			d.Answer(2)
			for limit := time.After(sessiontest.Wait); ; {
				runtime.GC()
				select {
				case <-gone:
					d.Send(`{"type":"ping","ref":3}`)
					if r := d.Answer(3); r.Type != wire.Pong {
						t.Errorf("ping got %+v", r)
					}
					return
				case <-limit:
					t.Fatal("the frame is still held")
				default:
				}
			}
		})
	}
}

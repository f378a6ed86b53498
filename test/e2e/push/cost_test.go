//go:build e2e

package push

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// BenchmarkMessage measures what a message to 99 absent members costs a node, in pairs: where all have
// a push target, where none has, and nothing at all for as long. Run it with -benchtime 5x.
func BenchmarkMessage(b *testing.B) {
	const members, window = 99, 8 * time.Second
	s := pushtest.New(b)
	b.Setenv("SSL_CERT_FILE", s.CertFile(b))
	c := clustertest.Start(b, clustertest.Config{Nodes: 1, Groups: 8, Args: []string{"--push-allow", "127.0.0.1"}})
	n := c.Nodes[0]
	people := map[string][]string{}
	for i := range members {
		for _, conv := range []string{"told", "plain"} {
			people[conv] = append(people[conv], fmt.Sprint(conv, i))
		}
		subscribe(b, c, n, s, people["told"][i])
	}
	create(b, c, n, "told", people["told"]...)
	create(b, c, n, "plain", people["plain"]...)
	used := map[string]time.Duration{}
	round := 0
	measure := func(conv string) {
		before, until := launch.Used([]int{n.PID()}, ""), time.After(window)
		if conv != "idle" {
			say(b, c, n, conv, fmt.Sprint("message ", round))
		}
		<-until
		used[conv] += launch.Used([]int{n.PID()}, "").Sub(before).CPU
	}
	measure("idle") // others learn meanwhile who has a target
	clear(used)
	for b.Loop() {
		round++
		for _, conv := range []string{"told", "plain", "idle"} {
			measure(conv)
		}
	}
	told := 0
	for _, d := range s.Journal() {
		if d.Status == http.StatusCreated {
			told++
		}
	}
	if told != round*members {
		b.Errorf("%d notices, want %d", told, round*members)
	}
	for conv, cpu := range used {
		b.ReportMetric(float64(cpu.Microseconds())/1000/float64(round), conv+"-ms")
	}
}

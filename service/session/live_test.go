package session_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/wire"
)

// covered checks that entries and skips name each seq from the first on once, in order, and
// gives the last one and how many were skipped.
func covered(t *testing.T, got []wire.Reply, first chat.Seq) (last chat.Seq, skipped int) {
	t.Helper()
	last = first - 1
	for i := range got {
		if r := &got[i]; r.Type == wire.Skip {
			if r.From != last+1 || r.To < r.From {
				t.Errorf("%d to %d are skipped behind %d", r.From, r.To, last)
			}
			skipped += int(r.To - last)
			last = r.To
		}
		if got[i].Type != wire.Entries {
			continue
		}
		for _, e := range got[i].Entries {
			if e.Seq != last+1 {
				t.Errorf("entry %d came behind %d", e.Seq, last)
			}
			last = e.Seq
		}
	}
	return last, skipped
}

func TestLiveLeavesOutWhatIsOld(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "r", "bob")
	for i := range uint64(20) {
		c.Say(t, "r", i, "before")
	}
	d := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "bob", "d")
	d.Send(`{"type":"subscribe","ref":1,"conv":"r","from":3,"live":true}`)
	if r := d.Answer(1); r.Type != wire.Subscribed || r.From != 3 || r.Head != 21 {
		t.Fatalf("subscribe got %+v", r)
	}
	upTo := func(seq chat.Seq) func([]wire.Reply) bool {
		return func(got []wire.Reply) bool {
			last, _ := covered(t, got, 3)
			return last == seq
		}
	}
	d.Await("what was appended before", upTo(21))
	reads := c.Reads()
	d.Stall(true)
	var last chat.Seq
	for i := range uint64(600) {
		last = c.Say(t, "r", 100+i, strings.Repeat("x", 500)).Seq
	}
	d.Stall(false)
	d.Await("the newest entry", upTo(last))
	if _, skipped := covered(t, d.Got(), 3); skipped < 500 {
		t.Errorf("%d entries were skipped, want most of 600", skipped)
	}
	if n := c.Reads() - reads; n != 0 {
		t.Errorf("the log was read %d times", n)
	}
}

func TestLiveEndsWithTheMembership(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "r", "bob", "cas")
	d := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "bob", "d")
	d.Send(`{"type":"subscribe","ref":1,"conv":"r","live":true}`)
	d.Answer(1)
	d.Stall(true)
	for i := range uint64(600) {
		c.Say(t, "r", i, strings.Repeat("x", 500))
		switch i {
		case 100:
			c.Members(t, "r", 5000, chat.NoRole, "cas")
		case 300:
			c.Members(t, "r", 5001, chat.NoRole, "bob")
		}
	}
	d.Stall(false)
	r := d.Find("the end", func(r *wire.Reply) bool { return r.Type == wire.Unsubscribed })
	if r.Code != chat.NotFound {
		t.Errorf("the subscription ended with %+v", r)
	}
	const removal = 1 + 301 + 1 + 1 // create, messages, cas, bob
	if last, _ := covered(t, d.Got(), 2); last > removal {
		t.Errorf("the removed user heard of entry %d, want at most %d", last, removal)
	}
}

// TestLiveViewersAskTogether: after a channel is made private, all who skip past it have to ask for their access.
func TestLiveViewersAskTogether(t *testing.T) {
	const viewers = 20
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Must(t, conv.Create{Conv: "r", Kind: chat.Channel, Creator: "ann", Device: "d", ClientID: sessiontest.ID(4000)})
		c.Members(t, "r", 4001, chat.Writer, "bob")
		deps := c.Deps()
		deps.Subscriptions.Accesses = subscription.NewAccesses(distant{c}, nil)
		defer deps.Subscriptions.Accesses.Close()
		var all []*sessiontest.Device
		for i := range viewers {
			d := sessiontest.Login(t, sessiontest.Config(), deps, "bob", fmt.Sprint("d", i))
			d.Send(`{"type":"subscribe","ref":1,"conv":"r","live":true}`)
			d.Answer(1)
			d.Stall(true)
			all = append(all, d)
		}
		c.Must(t, conv.Alter{Conv: "r", Actor: "ann", Device: "d", ClientID: sessiontest.ID(5000), Fields: chat.AlterOpen})
		var last chat.Seq
		for i := range uint64(100) {
			last = c.Say(t, "r", i, "x").Seq
		}
		time.Sleep(time.Second)
		reads := c.Reads()
		for _, d := range all {
			d.Stall(false)
		}
		for _, d := range all {
			d.Await("the newest entry", func(got []wire.Reply) bool {
				at, _ := covered(t, got, 3)
				return at == last
			})
		}
		if n := c.Reads() - reads; n < 1 || n > 2 {
			t.Errorf("%d viewers read the log %d times, want once for the first and once for the others", viewers, n)
		}
	})
}

// TestLiveDuringMemberChanges: others who come and go neither displace a message nor cause a read.
func TestLiveDuringMemberChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "r", "bob")
		d := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "bob", "d")
		d.Send(`{"type":"subscribe","ref":1,"conv":"r","live":true}`)
		d.Answer(1)
		synctest.Wait()
		reads, missing := c.Reads(), make(map[chat.Seq]bool)
		var last chat.Seq
		for i := range uint64(200) {
			if i%20 == 0 {
				missing[c.Say(t, "r", i, "x").Seq] = true
			}
			guest := chat.UserID(fmt.Sprint("guest", i))
			c.Members(t, "r", 1000+i, chat.Writer, guest)
			last = c.Members(t, "r", 2000+i, chat.NoRole, guest).Seq
		}
		time.Sleep(time.Second)
		for _, r := range d.Got() {
			for _, e := range r.Entries {
				delete(missing, e.Seq)
			}
		}
		if at, skipped := covered(t, d.Got(), 2); at != last || skipped == 0 || len(missing) > 0 || c.Reads() > reads {
			t.Errorf("reached entry %d of %d with %d reads, and skipped %d, including the messages %v", at, last, c.Reads()-reads, skipped, missing)
		}
	})
}

// distant takes a while for each read.
type distant struct{ *sessiontest.Cluster }

func (d distant) Read(ctx context.Context, req []byte) ([]byte, error) {
	time.Sleep(time.Millisecond)
	return d.Cluster.Read(ctx, req)
}

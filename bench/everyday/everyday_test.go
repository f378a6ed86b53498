package everyday

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/bench"
)

func TestStanzas(t *testing.T) {
	want := []string{
		`<?xml version='1.0'?>`, `<stream:stream id='1'>`, `<stream:features><bind/></stream:features>`, ` <success/>`,
		`<message><result><message><body>a &gt; b/</body></message></result></message>`,
	}
	var stream []byte
	var got []string
	for _, stanza := range want {
		for _, c := range []byte(stanza) { // each byte may arrive alone
			stream = append(stream, c)
			if n := stanzaEnd(stream); n > 0 {
				got, stream = append(got, string(stream[:n])), stream[n:]
			}
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the stanzas (-want +got):\n%s", diff)
	}
}

func FuzzScan(f *testing.F) {
	f.Add([]byte(`<message id='m'><body>@@1.2.3 text</body></message>`))
	f.Add([]byte(`></@@99999999999999999999.`))
	f.Fuzz(func(t *testing.T, b []byte) {
		if n := stanzaEnd(b); n > 0 && stanzaEnd(b[:n]) != n {
			t.Errorf("the end of the first stanza of %q depends on what follows it", b)
		}
		if s, _ := scanStamp(b); s.conv < 0 || s.sender < 0 {
			t.Errorf("%q has the stamp %+v", b, s)
		}
	})
}

func TestTextsHaveTheirStamp(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	want := stamp{conv: 5199, sender: 1999, due: time.Hour + time.Microsecond}
	text := newVocabulary(rnd).text(rnd, want)
	if got, ok := scanStamp([]byte(`"text":"` + text)); got != want || !ok || len(text) != textBytes {
		t.Errorf("%q has the stamp %+v, want %+v", text, got, want)
	}
}

func TestPopulation(t *testing.T) {
	l := newLoad(Default(), 1)
	for _, u := range l.users { // two users are rarely paired twice
		if n := len(u.convs); n > directsEach+groupsEach || n < directsEach+groupsEach-1 {
			t.Errorf("%s has %d conversations", u.name, n)
		}
	}
	if slices.ContainsFunc(l.oldGroups(), (*conversation).isDirect) {
		t.Error("an old group is a direct conversation")
	}
}

func TestOnlyCompleteAndTimelyDeliveryFits(t *testing.T) {
	const limit = 250 * time.Millisecond
	for name, tt := range map[string]struct {
		deliveries int
		took       time.Duration
		errors     map[string]int64
		fits       float64
	}{
		"timely":    {4, limit / 2, map[string]int64{}, 1},
		"late":      {4, limit, map[string]int64{}, 0},
		"missing":   {3, 0, map[string]int64{"missing": 1}, 0},
		"duplicate": {5, 0, map[string]int64{"duplicate": 1}, 0},
	} {
		w := newWindow(time.Second, 2*time.Second)
		w.sent(0, 4) // during the warm-up
		w.sent(time.Second, 4)
		for range tt.deliveries {
			w.delivered(time.Second, time.Second+tt.took)
		}
		var res bench.Result
		w.report(&res, time.Minute, limit)
		if !cmp.Equal(res.Errors, tt.errors) || res.Values["fits"] != tt.fits || res.Count != 1 {
			t.Errorf("%s: %d messages, the errors %v and the values %v", name, res.Count, res.Errors, res.Values)
		}
	}
}

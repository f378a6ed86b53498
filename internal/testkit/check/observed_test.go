package check

import "testing"

func TestForksAreFoundWithoutFinalLogs(t *testing.T) {
	for name, plant := range map[string]func(*world){
		"":                                    func(*world) {},
		"a read shows another body":           func(w *world) { w.pick(full).Entries[0].Sum++ },
		"a delivery has another timestamp":    func(w *world) { w.h.Streams[0].Got[9].TimeMS++ },
		"two messages have a sequence number": func(w *world) { w.h.Streams = nil; w.pick(acked).Seq = 1 },
	} {
		w := generate(plan{seed: 7, clients: 10, ops: 800, convs: 2, lost: 0.01})
		w.t = t
		plant(w)
		if rep := Observed(w.h); rep.Has(Fork) != (name != "") || rep.Acked == 0 {
			t.Errorf("%q: %s", name, rep)
		}
	}
}

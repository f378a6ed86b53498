package endpoint

import "testing"

func TestClassify(t *testing.T) {
	for want, statuses := range map[Class][]int{
		Accepted:  {200, 204},
		Outage:    {0, 101, 301, 307, 401, 403, 404, 405, 408, 429, 500, 503, 999},
		Gone:      {410},
		Rejection: {400, 402, 406, 409, 413, 415, 422, 451},
	} {
		for _, status := range statuses {
			if got := Classify(status); got != want {
				t.Errorf("%d has the class %d, want %d", status, got, want)
			}
		}
	}
}

func TestOversized(t *testing.T) {
	const small, large = 64 << 10, 64<<10 + 1
	for want, attempts := range map[bool][]Attempt{
		true:  {{413, small, 1, false}, {400, large, 1, false}, {500, large, 3, true}, {0, large, 3, true}},
		false: {{400, small, 9, true}, {500, large, 2, true}, {500, large, 9, false}, {429, large, 9, true}, {503, large, 9, true}, {410, large, 9, true}},
	} {
		for _, a := range attempts {
			if a.Oversized() != want {
				t.Errorf("%+v: want %v", a, want)
			}
		}
	}
}

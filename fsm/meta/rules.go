package meta

import "github.com/chatnode/chatnode/fsm"

// step is the context in which one command is applied.
type step struct {
	*fsm.Tx
	cluster cluster
}

// rules has the function that applies each command other than [Bootstrap] and [Audit].
var rules = fsm.MustRules(
	ofMap(func(s *step, d JoinNode) (fsm.Result, bool, error) { return applyJoin(s.Tx, d, s.cluster) }),
	ofMap(func(s *step, d UpdateNode) (fsm.Result, bool, error) { return applyUpdate(s.W, s.Level, d) }),
	ofMap(func(s *step, d UseListIndex) (fsm.Result, bool, error) {
		return fsm.Result{}, s.cluster.useListIndex(d), nil
	}),
	ofMap(func(s *step, d SetToken) (res fsm.Result, changed bool, err error) {
		changed, s.cluster.token = d.Token != s.cluster.token, d.Token
		return res, changed, nil
	}),
	ofMap(applyPreferZone),
	ofRows(applyState), ofRows(applyRemove), ofRows(applyReplicas), ofRows(applyAuthority), ofRows(applyAdvance),
	ofRows(moving[BeginMove]), ofRows(moving[AbortMove]), ofRows(moving[SwitchMove]), ofRows(moving[EndMove]), ofRows(moving[PauseMoves]),
	ofRows(growing[AddGroups]), ofRows(growing[Reserve]), ofRows(growing[Release]), ofRows(growing[SteerBalance]),
	fsm.RuleOf(func(s *step, d ClaimAdmin) (fsm.Result, error) { return applyClaim(s.W, d) }),
	fsm.RuleOf(func(s *step, d CreateToken) (fsm.Result, error) { return applyCreateToken(s.Tx, d) }),
	fsm.RuleOf(func(s *step, d RevokeToken) (fsm.Result, error) { return applyRevokeToken(s.W, d) }),
)

// ofMap returns the rule of a function that reports whether it has changed the placement map.
func ofMap[C fsm.Command, P fsm.Walker[C]](apply func(*step, C) (fsm.Result, bool, error)) fsm.Rule[*step] {
	return fsm.RuleOf[*step, C, P](func(s *step, d C) (fsm.Result, error) {
		res, changed, err := apply(s, d)
		if err != nil || !changed {
			return res, err
		}
		return res, s.cluster.changed(s.W)
	})
}

// ofRows is like [ofMap] for a function that needs only the rows.
func ofRows[C fsm.Command, P fsm.Walker[C]](apply func(fsm.Writer, C) (fsm.Result, bool, error)) fsm.Rule[*step] {
	return ofMap[C, P](func(s *step, d C) (fsm.Result, bool, error) { return apply(s.W, d) })
}

func moving[C fsm.Command](w fsm.Writer, d C) (fsm.Result, bool, error)  { return applyMoves(w, d) }
func growing[C fsm.Command](w fsm.Writer, d C) (fsm.Result, bool, error) { return applyGrowth(w, d) }

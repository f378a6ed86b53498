package check

import "time"

// endedAfter is how long a session may still be accepted after it is revoked.
const endedAfter = int64(5 * time.Second)

// accounts checks rule K13: a name is registered only once, and a revoked session is rejected.
func accounts(rep *Report, ops []Op) {
	owner := map[string]*Op{}
	ended := map[string]int64{} // for each session, the time at which its sign-out was acknowledged
	for i := range ops {
		op := &ops[i]
		switch {
		case op.Outcome != OK:
		case op.Kind == Register:
			rep.Accounts++
			if first := owner[op.User]; first == nil {
				owner[op.User] = op
			} else if first.MsgID != op.MsgID {
				rep.add(Account, op.User, "registered by op %d and by op %d", first.ID, op.ID)
			}
		case op.Kind == SignOut:
			if at, ok := ended[op.Device]; !ok || op.Return < at {
				ended[op.Device] = op.Return
			}
		}
	}
	for i := range ops {
		op := &ops[i]
		if at, ok := ended[op.Device]; ok && op.Kind == Act && op.Outcome == OK && op.Call > at+endedAfter {
			rep.add(Account, op.User, "op %d was accepted for a session that had been revoked %v earlier", op.ID, time.Duration(op.Call-at))
		}
	}
}

package fanout

import "github.com/chatnode/chatnode/chat"

// Append appends the JSON of the entries that [Watch.Next] returns.
func (w *Watch) Append(dst []byte, after, since chat.Seq, user chat.UserID, bytesMax int) (out []byte, last chat.Seq, removed, ok bool) {
	run, removed, ok := w.Next(after, since, user, bytesMax-len(dst))
	return run.AppendJSON(dst), after + chat.Seq(run.Len()), removed, ok
}

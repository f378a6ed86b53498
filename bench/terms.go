package bench

import (
	"cmp"
	"path"
	"strings"
)

// Term explains a name in [Result.Latency] or [Result.Values] to people.
type Term struct {
	Title   string
	Meaning string // empty if the name has no entry in the glossary
}

// glossary explains every latency, and the values of the latency, throughput and failover workloads. The first match counts. An empty
// workload matches all, and a name is a pattern for [path.Match]. An empty title is derived from the name.
var glossary = []struct{ workload, name, title, meaning string }{
	{"failover", "worst_gap", "Pause in writes", "The longest wait for an acknowledgement in any conversation. Each fault gives one sample."},
	{"failover", "gap", "Pause per conversation", "The longest wait for an acknowledgement during a fault, in each conversation that the fault affected."},
	{"failover", "calm", "Wait without a fault", "The longest wait for an acknowledgement in each conversation, shortly before each fault."},
	{"failover", "*_pause", "", "The longest wait of any client to send, receive or read. Each fault gives one sample."},
	{"failover", "*_before", "", "The time to send, receive or read before the fault."},
	{"failover", "*_after", "", "The time to send, receive or read, from ten seconds after the fault began."},
	{"failover", "*_p90_ratio", "", "The p90 after the fault, divided by the p90 before it."},
	{"failover", "affected_per_repetition", "Affected conversations", "How many conversations waited longer than usual during a fault, on average."},
	{"failover", "leader_changes", "", "The most elections during one fault."},
	{"failover", "disconnections", "", "The most connections that clients lost during one fault."},
	{"failover", "incomplete", "", "The most requests and deliveries that were still pending at the end of one fault."},

	{"mixed", "*_stage_*", "", "The measurement of the same name, during one of the stages of the load."},
	{"mixed", "served", "", "The time until the acknowledgement, without the wait for the sender's earlier actions."},
	{"mixed", "list", "", "The time until a message appears in the conversation list of a member who has another conversation open."},
	{"mixed", "mention", "", "The time until a message appears in the conversation list of the member whom it mentions."},
	{"mixed", "push", "", "The time until the push notification for an offline member arrives."},
	{"mixed", "open", "", "The time to load a conversation."},
	{"mixed", "connect", "", "The time until a reconnected client has loaded its conversation list and its open conversation."},
	{"mixed", "lag", "", "How late the load generator started an action."},

	{"everyday", "delivery", "Delivery", "The time from sending a message until another member has it."},
	{"everyday", "fits", "", "1 if the p99 of delivery was below the limit, and there were no errors."},
	{"everyday", "reads_per_message", "", "How often the members had to read a message that their conversation list had announced."},
	{"everyday", "*_per_message", "", "How many of these the clients sent or received for each message. It shows that the work was done."},

	{"live", "first", "", "The delivery time of the first messages after the channel was idle."},
	{"live", "others_calm", "", "The delivery time in other conversations, before the viewers connect."},
	{"live", "others", "", "The delivery time in other conversations, while messages are sent to the channel."},

	{"views", "cpu_ratio", "CPU ratio", "The servers' CPU time per message with live views, divided by that with WebSockets."},
	{"views", "p99_ratio", "", "The p99 of delivery with live views, divided by that with WebSockets."},
	{"views", "memory_ratio", "", "The heap and stack of an idle live view, divided by those of a WebSocket with one subscription."},
	{"views", "reaction_reads", "", "The front-ends' read requests for all viewers together, from a burst of reactions until every viewer shows it."},

	{"calls", "media_cores", "", "The CPU time of the media process, in cores."},
	{"calls", "media_rss_mib", "Media process memory in MiB", "The resident memory of the media process at the end of a measurement."},
	{"calls", "nodes_cores", "", "The CPU time of the nodes without the media process, in cores."},
	{"calls", "participants_cores", "", "The CPU time of the synthetic participants, in cores. It is not a cost of the server."},
	{"calls", "received_share", "", "The packets that arrived in the worst stream between two participants, as a share of those that were due."},
	{"calls", "call_cores", "", "The server's whole cost of the call: the CPU time of the media process, plus the increase in that of the nodes."},
	{"calls", "p99_ratio", "", "The p99 of delivery with a call, divided by that without one in the same round."},
	{"calls", "p99_*_ms", "", "The p99 of delivery, with or without a call."},
	{"calls", "control_ratio", "", "The highest p99 without a call, divided by the lowest. It shows the machine's noise."},

	{"audience", "join", "", "The time to join the channel, while all commenters do so at once."},
	{"audience", "delivery_steady", "", "The time until a comment reaches a member, while the commenters pause between comments."},
	{"audience", "comment_*", "", "The time until a comment in the channel is acknowledged, during the named phase."},
	{"audience", "bystander_*", "", "The time until a message in another conversation of the same Raft group is acknowledged, during the named phase."},

	{"storm", "resume", "", "The time from the kill of a front-end until one of its clients receives a later message."},
	{"storm", "calm", "", "The delivery time before a front-end is killed."},
	{"storm", "victims", "", "The delivery time after the kill, for the clients that were disconnected."},
	{"storm", "others", "", "The delivery time after the kill, for the clients of other front-ends."},

	{"grow", "*_end_to_end", "", "The time until a subscriber has a message, during the named phase."},
	{"grow", "before", "", "The time until a message is acknowledged, before the cluster is changed."},
	{"grow", "moves", "", "The time until a message is acknowledged, while slots move to new Raft groups."},
	{"grow", "joins", "", "The time until a message is acknowledged, while nodes join."},

	{"sync", "first_screen", "", "The time to load the first screen of the conversation list on a new device."},
	{"sync", "sync", "", "The time to update a conversation list after new messages."},
	{"sync", "live_row", "", "The time from the acknowledgement of a message until a watched conversation list shows it."},

	{"presence", "online", "", "The delay until a watcher sees a user come online, beyond the intended 3 seconds."},
	{"presence", "offline", "", "The delay until a watcher sees a user go offline, beyond the intended 10 seconds."},
	{"presence", "answer", "", "The time until a watcher has the initial presence states."},

	{"regions", "send", "Acknowledgement", "The time until a client next to the region's node learns that its message is stored."},
	{"search", "search", "", "The time to find the latest matches of a query."},
	{"search", "against", "", "The time of the same search with the other binary."},
	{"changes", "commit_to_consumer", "", "The time from the leader's proposal of an entry until a consumer of the change stream has it."},
	{"connections", "connect", "", "The time to open a connection and sign in."},

	{"", "ack", "Acknowledgement", "The time until the sender learns that its message is stored. With chatnode, a majority of replicas then have it on disk."},
	{"", "end_to_end", "Delivery", "The time from sending a message until a recipient has it. The recipient uses another node, if there is one."},
	{"", "delivery", "Delivery", "The time from sending a message until a recipient has it."},
	{"", "read", "History page", "The time to read one page of a conversation's history."},
	{"", "scheduled", "Messages sent", "How many messages were sent during the measurement."},
	{"", "elections", "", "How often a Raft group chose a new leader during the measurement."},
	{"", "index_lag_max_seconds", "Search index lag in seconds", "The longest time by which a node's search index was behind."},
	{"", "state_layers_max", "Storage layers", "The most overlapping layers in a node's store. They grow while compaction falls behind."},
	{"", "resent", "", "How many messages the clients sent again."},
	{"", "refused", "", "How often the cluster told a client to retry a message later."},
}

// Explain returns the term for a name in the results of a workload.
func Explain(workload, name string) Term {
	title := strings.ReplaceAll(name, "_", " ")
	if title != "" && 'a' <= title[0] && title[0] <= 'z' {
		title = strings.ToUpper(title[:1]) + title[1:]
	}
	for _, entry := range glossary {
		matches, _ := path.Match(entry.name, name) // the patterns are well-formed
		if matches && (entry.workload == "" || entry.workload == workload) {
			return Term{Title: cmp.Or(entry.title, title), Meaning: entry.meaning}
		}
	}
	return Term{Title: title}
}

package main

import (
	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
)

func (a *app) historyCommand() *cobra.Command {
	w := bench.DefaultHistory()
	cmd := &cobra.Command{
		Use:   "history",
		Short: "Measure the disk space used per stored message",
		Long: `history splits the text of --corpus into messages, which eight users send to many conversations. It
restarts the nodes and deletes one message in each conversation, which triggers the compaction that
an old history would have had. It then reports the size of state/ and search/ per message and replica.
Raft logs are excluded, because they do not grow with the history.

With --against, a second cluster that runs another binary receives the same messages. The results
bytes_ratio and append_rate_ratio are the values for --binary divided by the values for --against.`,
		Example: "  chatbench history --spawn 3 --corpus chat.txt --against ./chatnode-0.2.0 --text",
	}
	a.workload(cmd, &w)
	fs := cmd.Flags()
	fs.StringVar(&w.Corpus, "corpus", "", "UTF-8 file of natural-language text, long enough for all messages")
	flag(fs, &w.Messages, "messages", "total number of messages in all conversations")
	flag(fs, &w.Characters, "characters", "number of characters per message")
	flag(fs, &w.Conversations, "conversations", "number of conversations")
	fs.StringVar(&w.Against, "against", "", "a second chatnode binary to compare with")
	flag(fs, &w.Wait, "wait", "maximum time to wait for the nodes to finish compaction and indexing")
	return cmd
}

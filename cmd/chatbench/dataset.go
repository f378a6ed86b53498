package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/datagen"
	"github.com/chatnode/chatnode/bench/dataset"
)

func (a *app) datasetCommand() *cobra.Command {
	set, corpus := dataset.Default(), ""
	cmd := &cobra.Command{
		Use:   "dataset DIR",
		Short: "Generate a data directory that is much larger than a node's cache",
		Long: `dataset writes the data directory of a single node, by applying commands directly to the state
machines. Most conversations are direct or small groups, and the history ends three days ago.
The default size needs about 3 GB of disk space and 2 GB of memory.

Every row is written once, to the last level of the store. With --aged, the newest messages are
instead written as on a running node: interleaved, partly edited or deleted, and with flushes, purges
and compactions. That is several times slower, and leaves tables in several levels.

Pass the directory to chatbench scale, which runs nodes on copies of it. The accounts are u0, u1 and
so on, and the group conversations are g7, g8, g9, g17 and so on.`,
		Example: "  chatbench dataset small --messages 2000000 --conversations 100000 --accounts 50000",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := set.Validate(); err != nil {
				return err
			}
			texts, err := bench.DatasetTexts(corpus, set)
			if err != nil {
				return fmt.Errorf("--corpus: %w", err)
			}
			set.EndMS = time.Now().AddDate(0, 0, -3).UnixMilli()
			return datagen.Generate(cmd.Context(), args[0], set, texts, func(step string) { fmt.Fprintln(a.stderr, step) })
		},
	}
	fs := cmd.Flags()
	flag(fs, &set.Messages, "messages", "number of messages")
	flag(fs, &set.Aged, "aged", "how many of the messages are written as on a running node")
	flag(fs, &set.Characters, "characters", "number of characters per message")
	flag(fs, &set.Conversations, "conversations", "number of conversations")
	flag(fs, &set.Accounts, "accounts", "number of accounts")
	flag(fs, &set.Groups, "groups", "number of Raft groups for conversations")
	flag(fs, &set.Years, "years", "length of the history in years")
	flag(fs, &set.Level, "level", "feature level of the data")
	fs.Uint64Var(&set.Seed, "seed", set.Seed, "random seed")
	fs.StringVar(&corpus, "corpus", "", "UTF-8 text file to cut the messages from (default: generated words)")
	return cmd
}

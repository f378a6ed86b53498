package user

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func (a *app) sendCommand() *cobra.Command {
	var (
		to, id, contentType, data string
		create, stream            bool
		members                   []string
		files                     fileSender
	)
	cmd := &cobra.Command{
		Use:   "send CONVERSATION [TEXT]",
		Short: "Send a message or files to a conversation",
		Long: `Send TEXT as a message. Without TEXT, send each line of standard input as a
separate message, in order. The command prints the sequence number of each
acknowledged message. Write @USER in the text to mention a member. With --to
USER, omit CONVERSATION to send a direct message.

If the command cannot tell whether a message was stored, for example after a
timeout, it prints a message ID. Run the same command with --id ID to retry
without creating duplicates.

With --stream, the command sends all of standard input as one message, which
readers see while it grows. The message is finished at the end of the input.

With --file, the command sends one message with the files attached and does not
read standard input. Images get a thumbnail, and location metadata is removed
from photos and videos. Repeat the command to resume an interrupted upload.`,
		Example: `  chatnode send tea "Is there tea?" --create --member bob
  chatnode send --to bob "A direct message"
  chatnode send --encrypted --to bob "An end-to-end encrypted message"
  chatnode send tea "The new pot" --file pot.jpg --file manual.pdf
  make 2>&1 | chatnode send builds
  ./answer.sh | chatnode send help --stream
  chatnode send orders "Your order has shipped" --data '{"order":17}'`,
		Args: cobra.ArbitraryArgs, // RunE reports extra arguments with a clearer message
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		s := sender{app: a, m: client.Message{To: chat.UserID(to), ContentType: contentType}, create: create, members: members, files: files, stream: stream}
		var err error
		if s.m.Data, err = dataFlag(cmd, data); err != nil {
			return err
		}
		if to == "" {
			if len(args) == 0 {
				return cli.UsageError("specify a conversation or --to USER")
			}
			if s.m.Conv, err = namedConv(cmd, args[0]); err != nil {
				return err
			}
			args = args[1:]
		}
		if len(args) > 1 {
			return cli.UsageError("too many arguments: put the message text in quotes")
		}
		if stream && (len(args) > 0 || len(files.paths) > 0 || id != "") {
			return cli.UsageError("--stream reads the message from standard input, and cannot be combined with TEXT, --file or --id")
		}
		if id != "" {
			parsed, err := chat.ParseClientID(id)
			if err != nil {
				return cli.UsageError("--id: " + err.Error())
			}
			s.m.ID = parsed
		}
		return s.run(cmd, args)
	}
	cmd.SetFlagErrorFunc(func(_ *cobra.Command, err error) error {
		if _, ok := errors.AsType[*pflag.NotExistError](err); ok {
			return fmt.Errorf(`%w (to send text that starts with -, put it after --, as in: chatnode send tea -- "-1")`, err)
		}
		return err
	})
	fs := cmd.Flags()
	fs.StringVar(&to, "to", "", toUsage)
	fs.StringVar(&id, "id", "", "message ID for safe retries: a UUID, preferably version 7 (when reading standard input, this is the first message's ID)")
	fs.StringVar(&contentType, "content-type", "", "media type of the message text, such as text/markdown (default text/plain)")
	fs.StringVar(&data, "data", "", "custom data to store with the message: a JSON object of at most 4096 bytes")
	fs.BoolVar(&stream, "stream", false, "send standard input as one message that readers see while it grows")
	fs.BoolVar(&create, "create", false, "create the conversation if it does not exist")
	fs.StringSliceVar(&members, "member", nil, memberUsage)
	fs.StringArrayVar(&files.paths, "file", nil, "file to attach (repeatable, up to 10 files)")
	fs.BoolVar(&files.shrink, "shrink", false, "scale attached JPEG photos down to 2,048 pixels, but not below 1,080 on the shorter side")
	fs.BoolVar(&files.keepLocation, "keep-location", false, "keep the GPS location in attached photos and videos (photos scaled by --shrink always lose it)")
	encryptedFlag(cmd)
	clientFlags(cmd)
	return cmd
}

package server

import (
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/service/calls/media"
	"github.com/chatnode/chatnode/service/calls/sfu"
)

// mediaCommand returns the hidden command with which a server starts its media process.
func mediaCommand() *cobra.Command {
	var listen string
	cmd := &cobra.Command{
		Use:     media.Command,
		Short:   "Forward the media of calls for the server that starts it",
		Example: "  chatnode " + media.Command + " --listen 0.0.0.0:7600",
		Hidden:  true,
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			// A terminal or systemd signals the whole group of processes, but the server decides when this one ends.
			signal.Ignore(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
			return sfu.Serve(listen, os.Stdin, os.Stdout) // the App's output is escaped for terminals
		},
	}
	cmd.Flags().StringVar(&listen, "listen", "127.0.0.1:0", "`address` of the UDP and TCP port for media")
	return cmd
}

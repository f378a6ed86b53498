package user

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/mcpserver"
)

// mcpCheckWait is how long a silent node delays the start. Assistants give up on a server that does not answer within about ten seconds.
const mcpCheckWait = 5 * time.Second

func (a *app) mcpCommand() *cobra.Command {
	var sendTo []string
	cmd := &cobra.Command{
		Use:   "mcp",
		Short: "Let an AI assistant read your conversations (MCP server)",
		Long: `Serve the Model Context Protocol (MCP) on standard input and output. Sign in
with "chatnode login", and configure your assistant to run this command. It can
then list, read and search your conversations, except for end-to-end encrypted
ones. Reading marks nothing as read, and does not show you as online.

The assistant can send messages only to the conversations in --send-to. Anyone
who can write to you can try to instruct it, so allow only conversations whose
members may see everything that you can read.`,
		Example: `  chatnode mcp
  chatnode mcp --send-to standup --send-to d~ann~bob`,
		Args: cobra.NoArgs,
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cfg := mcpserver.Config{Connect: a.mcpConnector(cmd), Timeout: requestTimeout(cmd), Version: cli.CurrentBuild().Version}
		cfg.User = chat.UserID(cli.FlagText(cmd, "user"))
		for _, id := range sendTo {
			cfg.SendTo = append(cfg.SendTo, chat.ConvID(id))
		}
		return a.serveMCP(cmd.Context(), mcpserver.New(cfg))
	}
	cmd.Flags().StringSliceVar(&sendTo, "send-to", nil, "ID of a conversation in which the assistant may send messages (repeatable or comma-separated)")
	userFlags(cmd)
	return cmd
}

// serveMCP checks the configuration, and then serves. Only a wrong --send-to prevents that, because an assistant does not start a server
// again that has exited.
func (a *app) serveMCP(ctx context.Context, server *mcpserver.Server) error {
	// The check runs in the background, because the renewal of a token cannot be canceled. Exiting during one could lose the session.
	var check sync.WaitGroup
	defer check.Wait()
	checkCtx, cancel := context.WithTimeout(ctx, mcpCheckWait)
	defer cancel()
	checked := make(chan error, 1)
	check.Go(func() { checked <- server.Check(checkCtx) })
	var err error
	select {
	case err = <-checked:
	case <-checkCtx.Done():
		err = errSilent(mcpCheckWait)
	}
	if ctx.Err() != nil { // a signal is the normal way to stop the server
		return nil
	}
	if _, mistake := errors.AsType[*mcpserver.SendToError](err); mistake {
		return err
	}
	if err != nil {
		a.PrintError(fmt.Errorf("%w\nserving without the initial check; the tools will work once this is resolved", err))
	}
	if cli.IsTerminal(a.Stdin) {
		fmt.Fprintln(a.Stderr, "chatnode: waiting for MCP requests; configure an assistant to run this command, and press Ctrl+C to stop")
	}
	return server.Serve(ctx, a.Stdin, cli.Raw(a.Stdout))
}

// mcpConnector returns the function with which each tool call finds the node and the credentials. It reads the saved session every time,
// because the user may sign in after the start, and other commands renew the session.
func (a *app) mcpConnector(cmd *cobra.Command) func(context.Context) (*backend.Client, error) {
	// Once it has worked, the default address is kept. Otherwise a sign-in to another server would move the assistant there.
	var kept atomic.Pointer[string]
	return func(ctx context.Context) (*backend.Client, error) {
		base, err := a.Address(cmd)
		if err != nil {
			return nil, err
		}
		if first := kept.Load(); first != nil && !a.HasExplicitTarget(cmd) {
			base = *first
		}
		var at adminclient.Endpoint
		tokens, err := a.tokens(cmd, base, &at)
		if err != nil {
			return nil, err
		}
		if at, err = adminclient.Find(ctx, base); err != nil {
			return nil, err
		}
		kept.CompareAndSwap(nil, &base)
		return backend.New(backend.Config{Addresses: []string{at.Base}, Token: tokens, HTTP: adminclient.HTTP})
	}
}

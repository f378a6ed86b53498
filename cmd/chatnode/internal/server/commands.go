// Package server has the commands that run a node or front-end, or inspect its configuration and data directory.
package server

import "github.com/chatnode/chatnode/cmd/chatnode/internal/cli"

// app is the receiver of this package's commands.
type app struct{ *cli.App }

// Commands declares the commands of this package.
func Commands(shared *cli.App) []cli.Command {
	a := &app{shared}
	return []cli.Command{
		{New: a.devCommand, Heading: "Server"},
		{New: a.startCommand, Heading: "Server"},
		{New: a.joinCommand, Heading: "Server"},
		{New: a.frontendCommand, Heading: "Server"},
		{New: a.configCommand, Heading: "Server"},
		{New: a.checkCommand, Heading: "Server"},
		{New: mediaCommand},
	}
}

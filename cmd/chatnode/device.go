package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/internal/textfile"
	"github.com/chatnode/chatnode/sealed"
)

// personWait is how long one device waits for somebody to get to the other.
const personWait = 10 * time.Minute

// devices is one run of a command of chatnode device.
type devices struct {
	*app
	cmd *cobra.Command
	c   *client.Client
	d   *client.Devices
}

type deviceAction func(d *devices, ctx context.Context, args []string) error

func (a *app) deviceCommand() *cobra.Command {
	sub := func(use, short string, args cobra.PositionalArgs, do deviceAction) *cobra.Command {
		cmd := &cobra.Command{Use: use, Short: short, Args: args}
		cmd.RunE = func(cmd *cobra.Command, args []string) error { return a.onDevices(cmd, args, do) }
		a.personFlags(cmd)
		return cmd
	}
	cmd := sub("device", "List and change the devices that read your private conversations", cobra.NoArgs, (*devices).list)
	cmd.Long = `Your first device reads private conversations by itself. Each further one is let in by one that does, or by a recovery
code, and then reads all that you can. New: ` + notReviewed + `.

This machine is a device for each user and address of a service, by the files in ~/.config/chatnode/devices. With
CHATNODE_DEVICE_DIR they are kept there, and serve for every address of one service.`
	cmd.Example = `  chatnode device join       # on the new device: shows a code
  chatnode device let-in     # on one that reads already: asks for that code`
	letIn := sub("let-in", "Let in a new device, by the code that it shows", cobra.NoArgs, (*devices).letIn)
	letIn.Aliases = []string{"add"}
	cmd.AddCommand(
		sub("list", "List your devices and recovery codes", cobra.NoArgs, (*devices).list),
		sub("join", "Have this device let in by another one", cobra.NoArgs, (*devices).join),
		letIn,
		sub("remove [ID…]", "Remove other devices or recovery codes; without an id, finish a removal that was stopped", cobra.ArbitraryArgs, (*devices).remove),
		sub("recovery", "Make a recovery code, and print it once", cobra.NoArgs, (*devices).recovery),
		sub("recover", "Let this device in by a recovery code, which is asked for or read from standard input", cobra.NoArgs, (*devices).recover),
		sub("start-anew", "Go on without any of your devices and recovery codes", cobra.NoArgs, (*devices).startAnew),
		sub("deny", "Tell the others that it was not you who has started anew", cobra.NoArgs, (*devices).deny),
		sub("code [USER]", "Print your code, or that of a user, to compare it with theirs", cobra.MaximumNArgs(1), (*devices).code),
		sub("accept-restore", "Go on after the operator has restored the service from a backup", cobra.NoArgs, (*devices).acceptRestore),
		sub("forget", "Delete what makes this machine a device", cobra.NoArgs, (*devices).forget),
	)
	return cmd
}

func (a *app) onDevices(cmd *cobra.Command, args []string, do deviceAction) error {
	c, err := a.person(cmd)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	ctx, cancel := context.WithTimeout(cmd.Context(), personWait)
	defer cancel()
	return do(&devices{a, cmd, c, c.Devices()}, ctx, args)
}

// shortID is how people name a device. It is no base64, which may begin like a flag.
func shortID(id sealed.DeviceID) string { return hex.EncodeToString(id[:4]) }

func deviceTitle(d sealed.Listed) string {
	if d.Recovery {
		return "A recovery code"
	}
	return tui.Name(cmp.Or(d.Name, "A device"))
}

func (d *devices) list(ctx context.Context, _ []string) error {
	st, err := d.d.Status(ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"ID", "DEVICE", "SINCE", "LET IN BY"}}
	for _, l := range st.Devices {
		name, by := deviceTitle(l), shortID(l.By)
		if l.ID == st.Own {
			name += " (this one)"
		}
		if l.By == l.ID {
			by = "-"
		}
		rows = append(rows, []string{shortID(l.ID), name, time.UnixMilli(l.TimeMS).Format(time.DateTime), by})
	}
	if !st.Ready && !st.Replaced {
		d.complain(tui.ErrLocked)
	}
	d.sayAll(deviceNews(d.ownDir(d.cmd, d.c), &st))
	return table(d.stdout, rows...)
}

func (d *devices) join(ctx context.Context, _ []string) error {
	st, err := d.d.Status(ctx)
	if err == nil && !st.Ready {
		fmt.Fprintln(d.stderr, "On a device that already reads your private conversations, run chatnode device let-in, or open Settings, Devices, Let in a device.")
		err = d.d.AskToBeLetIn(ctx, func(code string) { fmt.Fprintf(d.stdout, "Type this there: %s %s\n", code[:3], code[3:]) })
	}
	if err != nil {
		return err
	}
	return d.printf("This device reads your private conversations.\n")
}

// ask reads a line that the user types, or gives up with the context.
func (d *devices) ask(ctx context.Context, question string) (string, error) {
	fmt.Fprint(d.stderr, question)
	select {
	case l := <-d.typed(ctx):
		if !isTerminal(d.stdin) {
			fmt.Fprintln(d.stderr)
		}
		return strings.TrimSpace(l.text), l.err
	case <-ctx.Done():
		return "", errors.New("no answer was typed, and nothing has changed")
	}
}

// confirm asks before what cannot be undone.
func (d *devices) confirm(ctx context.Context, warning string) error {
	typed, err := d.ask(ctx, warning+"\nType yes to go on: ")
	if err == nil && !strings.EqualFold(typed, "yes") {
		err = errors.New("nothing has changed")
	}
	return err
}

func (d *devices) letIn(ctx context.Context, _ []string) error {
	fmt.Fprintln(d.stderr, "Waiting for the new device. There, run chatnode device join, or open a private conversation in the browser.")
	guest, err := d.d.Await(ctx)
	if err != nil {
		return err
	}
	name := tui.Name(cmp.Or(guest.Name, "The new device"))
	typed, err := d.ask(ctx, name+" shows a code. Type only what stands on a screen in front of you: ")
	if err != nil {
		return err
	}
	id, err := guest.LetIn(ctx, typed)
	if errors.Is(err, client.ErrWrongCode) {
		return errors.New("that is not the code. Nothing was let in. If the new device says otherwise, sign out there; else begin again on both")
	}
	if err != nil {
		return err
	}
	return d.printf("%s can now read your private conversations. To undo it: chatnode device remove %s\n", name, shortID(id))
}

func (d *devices) remove(ctx context.Context, names []string) error {
	st, err := d.d.Status(ctx)
	if err != nil {
		return err
	}
	var ids []sealed.DeviceID
	for _, name := range names {
		found := len(ids)
		for _, l := range st.Devices { // all that fit: a thief could draw an id that looks like another
			if strings.EqualFold(shortID(l.ID), name) && l.ID != st.Own {
				ids = append(ids, l.ID)
			}
		}
		if len(ids) == found {
			return fmt.Errorf("%q is none of your other devices: chatnode device list shows them. This one is removed on another", name)
		}
	}
	began := false
	err = d.d.Remove(ctx, ids, func(done, all int) {
		began = true
		if isTerminal(d.stderr) {
			fmt.Fprintf(d.stderr, "\rconversation %d of %d", done, all)
		}
	})
	if began && isTerminal(d.stderr) {
		fmt.Fprintln(d.stderr)
	}
	if err != nil && began {
		return fmt.Errorf("%w\nit is removed, but not all conversations know of it yet: run chatnode device remove again, without an id", err)
	}
	if err != nil {
		return err
	}
	return d.printf("Removed. It reads nothing new.\n")
}

func (d *devices) recovery(ctx context.Context, _ []string) error {
	code, err := d.d.NewRecoveryCode(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintln(d.stderr, "Keep this code away from this machine. It is shown once, and whoever has it and can sign in as you reads your private conversations.")
	return d.printf("%s\n", code)
}

func (d *devices) recover(ctx context.Context, _ []string) error {
	var code string
	var err error
	if isTerminal(d.stdin) {
		code, err = d.password(d.cmd, bufio.NewReader(d.stdin), "recovery code: ")
	} else {
		b, failed := io.ReadAll(textfile.NewReader(d.lines()))
		code, err = string(b), failed
	}
	if err == nil {
		err = d.d.Recover(ctx, code)
	}
	if err != nil {
		return err
	}
	return d.printf("This device reads your private conversations.\n")
}

func (d *devices) startAnew(ctx context.Context, _ []string) error {
	st, err := d.d.Status(ctx)
	if err != nil {
		return err
	}
	if st.Ready {
		return errors.New("this device reads your private conversations: remove those that you have lost instead, by chatnode device remove")
	}
	err = d.confirm(ctx, "Start anew only if no device and no recovery code is left. You stay in your conversations, and can read them once\n"+
		"another member lets you back in. Private notes to yourself are lost.")
	if err == nil {
		err = d.d.StartAnew(ctx)
	}
	if err != nil {
		return err
	}
	return d.printf("This is now your only device. Ask a member of each private conversation to let you back in: /letin %s\n", d.c.Welcome().User)
}

func (d *devices) deny(ctx context.Context, _ []string) error {
	if err := d.d.Deny(ctx); err != nil {
		return err
	}
	return d.printf("The others are told that it was not you. Change your password now: chatnode password\n")
}

func (d *devices) code(ctx context.Context, args []string) error {
	user := cmp.Or(chat.UserID(strings.Join(args, "")), d.c.Welcome().User)
	if !chat.ValidUserID(string(user)) {
		return usageError("a user's id has " + chat.UserIDRule)
	}
	code, err := d.d.CodeOf(ctx, user)
	if err != nil {
		return err
	}
	return d.printf("%s\n", code)
}

func (d *devices) acceptRestore(ctx context.Context, _ []string) error {
	err := d.confirm(ctx, "Go on only if the operator has told you of a restore. Members and devices that were removed since the backup are back.")
	if err == nil {
		err = d.d.AcceptRestore()
	}
	if err != nil {
		return err
	}
	return d.list(ctx, nil)
}

func (d *devices) forget(ctx context.Context, _ []string) error {
	dir := d.ownDir(d.cmd, d.c).path
	if _, err := os.Stat(dir); err != nil {
		return errors.New("this machine is none of your devices")
	}
	warning := "To read private conversations here again you will need another device or your recovery code."
	if st, err := d.d.Status(ctx); err == nil && st.Ready && !slices.ContainsFunc(st.Devices, func(l sealed.Listed) bool { return l.ID != st.Own }) {
		warning = "This is your only device, and you have no recovery code. Only other members could bring your private conversations back."
	}
	if err := d.confirm(ctx, warning); err != nil {
		return err
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	return d.printf("Forgotten. It stays in the list until another device removes it.\n")
}

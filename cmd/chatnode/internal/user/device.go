package user

import (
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
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/sealed"
)

// personWait is the timeout of a device command. It includes the time that the user needs to get to the other device.
const personWait = 10 * time.Minute

// devices holds the state of one chatnode account device subcommand.
type devices struct {
	*app
	cmd *cobra.Command
	c   *client.Client
	d   *client.Devices
}

type deviceAction func(d *devices, ctx context.Context, args []string) error

const deviceHelp = `Manage your linked devices, which can decrypt your end-to-end encrypted
conversations. Without a subcommand, list them.

Your first device is linked automatically. To link another device, approve it on
a linked device or enter a recovery code. It can then read everything that you
can read. The encryption has not been independently audited.

This machine stores its keys in ~/.config/chatnode/devices, separately for each
user and server address. Set CHATNODE_DEVICE_DIR to store them elsewhere and to
use the same keys for all addresses of one server.`

func (a *app) deviceCommand() *cobra.Command {
	sub := func(use, short string, args cobra.PositionalArgs, do deviceAction) *cobra.Command {
		cmd := &cobra.Command{Use: use, Short: short, Args: args}
		cmd.Example = "  chatnode account device " + cmd.Name()
		cmd.RunE = func(cmd *cobra.Command, args []string) error { return a.onDevices(cmd, args, do) }
		clientFlags(cmd)
		return cmd
	}
	cmd := sub("device", "Manage your linked devices for end-to-end encryption", cobra.NoArgs, (*devices).list)
	cmd.Long = deviceHelp
	cmd.Example = `  chatnode account device           # list your devices
  chatnode account device join      # on the new device: shows a code
  chatnode account device approve   # on a linked device: prompts for that code`
	remove := sub("remove [ID…]", "Remove other devices or recovery codes", cobra.ArbitraryArgs, (*devices).remove)
	remove.Long = `Remove devices or recovery codes, so that they cannot decrypt new messages.
"chatnode account device list" shows the IDs. Without an ID, finish a removal that was
interrupted.`
	remove.Example += " 5d41402a"
	recoverDevice := sub("recover", "Link this device with a recovery code", cobra.NoArgs, (*devices).recover)
	recoverDevice.Example += "\n  chatnode account device recover < recovery-code.txt"
	safetyNumber := sub("safety-number [USER]", "Print your safety number, or another user's to verify it", cobra.MaximumNArgs(1), (*devices).code)
	safetyNumber.Example += "\n  chatnode account device safety-number bob"
	cmd.AddCommand(
		remove, recoverDevice, safetyNumber,
		sub("list", "List your devices and recovery codes", cobra.NoArgs, (*devices).list),
		sub("join", "Link this device by approving it on another one", cobra.NoArgs, (*devices).join),
		sub("approve", "Approve a new device by entering the code that it shows", cobra.NoArgs, (*devices).letIn),
		sub("recovery", "Create a recovery code, which is shown only once", cobra.NoArgs, (*devices).recovery),
		sub("reset-keys", "Reset your encryption keys after losing all devices and recovery codes", cobra.NoArgs, (*devices).startAnew),
		sub("dispute-reset", "Warn other users that someone else reset your keys", cobra.NoArgs, (*devices).deny),
		sub("accept-restore", "Confirm that the server was restored from a backup", cobra.NoArgs, (*devices).acceptRestore),
		sub("forget", "Delete your encryption keys from this machine", cobra.NoArgs, (*devices).forget),
	)
	return cmd
}

func (a *app) onDevices(cmd *cobra.Command, args []string, do deviceAction) error {
	c, err := a.dial(cmd)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	ctx, cancel := context.WithTimeout(cmd.Context(), personWait)
	defer cancel()
	return do(&devices{a, cmd, c, c.Devices()}, ctx, args)
}

// shortID returns the abbreviated device ID that users see. It uses hex because base64 could start with "-" and be
// parsed as a flag.
func shortID(id sealed.DeviceID) string { return hex.EncodeToString(id[:4]) }

func deviceTitle(d sealed.Listed) string {
	if d.Recovery {
		return "A recovery code"
	}
	return tui.Name(cmp.Or(d.Name, "Unnamed device"))
}

func (d *devices) list(ctx context.Context, _ []string) error {
	st, err := d.d.Status(ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"ID", "DEVICE", "SINCE", "APPROVED BY"}}
	for _, l := range st.Devices {
		name, by := deviceTitle(l), shortID(l.By)
		if l.ID == st.Own {
			name += " (this device)"
		}
		if l.By == l.ID {
			by = "-"
		}
		rows = append(rows, []string{shortID(l.ID), name, time.UnixMilli(l.TimeMS).Format(time.DateTime), by})
	}
	if !st.Ready && !st.Replaced {
		d.PrintError(tui.ErrLocked)
	}
	d.sayAll(deviceNews(d.ownDir(d.cmd, d.c), &st))
	return cli.Table(d.Stdout, rows...)
}

func (d *devices) join(ctx context.Context, _ []string) error {
	st, err := d.d.Status(ctx)
	if err == nil && !st.Ready {
		fmt.Fprintln(d.Stderr, "On a linked device, run chatnode account device approve, or open Settings > Devices > Link a device in the web client.")
		err = d.d.AskToBeLetIn(ctx, func(code string) {
			fmt.Fprintf(d.Stdout, "Enter this code on your other device: %s %s\n", code[:3], code[3:])
		})
	}
	if err != nil {
		return err
	}
	return d.Printf("This device is linked and can read your encrypted conversations.\n")
}

// ask prints a prompt and reads one line of input. It fails if ctx ends first.
func (d *devices) ask(ctx context.Context, question string) (string, error) {
	fmt.Fprint(d.Stderr, question)
	select {
	case l := <-d.typed(ctx):
		if !cli.IsTerminal(d.Stdin) {
			fmt.Fprintln(d.Stderr)
		}
		return strings.TrimSpace(l.text), l.err
	case <-ctx.Done():
		return "", errors.New("canceled while waiting for input; nothing was changed")
	}
}

// confirm prints a warning about an irreversible action, and fails unless the user types "yes".
func (d *devices) confirm(ctx context.Context, warning string) error {
	typed, err := d.ask(ctx, warning+"\nType yes to continue: ")
	if err == nil && !strings.EqualFold(typed, "yes") {
		err = errors.New("canceled; nothing was changed")
	}
	return err
}

func (d *devices) letIn(ctx context.Context, _ []string) error {
	fmt.Fprintln(d.Stderr, "Waiting for the new device. On that device, run chatnode account device join, or open an encrypted conversation in the web client.")
	guest, err := d.d.Await(ctx)
	if err != nil {
		return err
	}
	name := tui.Name(cmp.Or(guest.Name, "The new device"))
	typed, err := d.ask(ctx, name+" shows a code. Enter it only if you can see that device's screen yourself: ")
	if err != nil {
		return err
	}
	id, err := guest.LetIn(ctx, typed)
	if errors.Is(err, client.ErrWrongCode) {
		return errors.New("incorrect code: the device was not linked. If the new device says that it was, sign out on it. " +
			"Otherwise, start again on both devices")
	}
	if err != nil {
		return err
	}
	return d.Printf("%s can now read your encrypted conversations. To undo it: chatnode account device remove %s\n", name, shortID(id))
}

func (d *devices) remove(ctx context.Context, names []string) error {
	st, err := d.d.Status(ctx)
	if err != nil {
		return err
	}
	var ids []sealed.DeviceID
	for _, name := range names {
		found := len(ids)
		for _, l := range st.Devices { // remove every match, because an attacker could generate a colliding short ID
			if strings.EqualFold(shortID(l.ID), name) && l.ID != st.Own {
				ids = append(ids, l.ID)
			}
		}
		if len(ids) == found {
			return fmt.Errorf("%q is not one of your other devices (see chatnode account device list); to remove this device, run the command on another one", name)
		}
	}
	began := false
	err = d.d.Remove(ctx, ids, func(done, all int) {
		began = true
		if cli.IsTerminal(d.Stderr) {
			fmt.Fprintf(cli.Raw(d.Stderr), "\rconversation %d of %d", done, all)
		}
	})
	if began && cli.IsTerminal(d.Stderr) {
		fmt.Fprintln(d.Stderr)
	}
	if err != nil && began {
		return fmt.Errorf("%w\nthe device was removed, but some conversations have not been updated yet: "+
			"run chatnode account device remove without an ID to finish", err)
	}
	if err != nil {
		return err
	}
	return d.Printf("Removed. A removed device or recovery code cannot decrypt new messages.\n")
}

func (d *devices) recovery(ctx context.Context, _ []string) error {
	code, err := d.d.NewRecoveryCode(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintln(d.Stderr, "Store this recovery code somewhere other than this machine. It is shown only once.\n"+
		"Anyone who has it and can sign in as you can read your encrypted conversations.")
	return d.Printf("%s\n", code)
}

func (d *devices) recover(ctx context.Context, _ []string) error {
	var code string
	var err error
	if cli.IsTerminal(d.Stdin) {
		code, err = d.password(d.cmd, "recovery code: ")
	} else {
		b, failed := io.ReadAll(d.lines())
		code, err = string(b), failed
	}
	if err == nil {
		err = d.d.Recover(ctx, code)
	}
	if err != nil {
		return err
	}
	return d.Printf("This device is linked and can read your encrypted conversations.\n")
}

func (d *devices) startAnew(ctx context.Context, _ []string) error {
	st, err := d.d.Status(ctx)
	if err != nil {
		return err
	}
	if st.Ready {
		return errors.New("this device is linked, so a key reset is not needed: remove your lost devices with chatnode account device remove")
	}
	err = d.confirm(ctx, "Reset your keys only if you have lost all your devices and recovery codes. You stay in your encrypted conversations,\n"+
		"but cannot read them until another member approves you. Your encrypted notes to yourself will be lost.")
	if err == nil {
		err = d.d.StartAnew(ctx)
	}
	if err != nil {
		return err
	}
	return d.Printf("Your keys were reset, and this is now your only device.\n"+
		"Ask a member of each encrypted conversation to approve you with /approve %s\n", d.c.Welcome().User)
}

func (d *devices) deny(ctx context.Context, _ []string) error {
	if err := d.d.Deny(ctx); err != nil {
		return err
	}
	return d.Printf("Other users will see that you dispute the key reset. Change your password now with chatnode account password.\n")
}

func (d *devices) code(ctx context.Context, args []string) error {
	user := cmp.Or(chat.UserID(strings.Join(args, "")), d.c.Welcome().User)
	if !chat.ValidUserID(string(user)) {
		return cli.UsageError("invalid user ID: a user ID has " + chat.UserIDRule)
	}
	code, err := d.d.CodeOf(ctx, user)
	if err != nil {
		return err
	}
	return d.Printf("%s\n", code)
}

func (d *devices) acceptRestore(ctx context.Context, _ []string) error {
	err := d.confirm(ctx, "Continue only if a server administrator has confirmed that the server was restored from a backup.\n"+
		"Members and devices that were removed after that backup will regain access.")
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
	if _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) {
		return errors.New("this machine has no device keys (end-to-end encryption keys) for your account")
	} else if err != nil {
		return fmt.Errorf("cannot read the device keys: %w", err)
	}
	warning := "To read encrypted conversations on this machine again, you will need another linked device or a recovery code."
	if st, err := d.d.Status(ctx); err == nil && st.Ready && !slices.ContainsFunc(st.Devices, func(l sealed.Listed) bool { return l.ID != st.Own }) {
		warning = "This is your only device, and you have no recovery code. To regain access, you would have to reset your keys and be approved by other members."
	}
	if err := d.confirm(ctx, warning); err != nil {
		return err
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	return d.Printf("The keys were deleted from this machine. This device stays in your device list until you remove it from another device.\n")
}

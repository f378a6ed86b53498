package user

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/sealed"
)

const (
	notAudited = "the encryption has not been independently audited"
	saveCode   = "Create a recovery code with chatnode account device recovery. Without one, losing all your devices locks you out of these messages."

	firstDeviceWait = 5 * time.Second
	toldFile        = "told" // key store file with the time of the latest device reported to the user
)

func encryptedFlag(cmd *cobra.Command) {
	cmd.Flags().Bool("encrypted", false, "use an end-to-end encrypted conversation; "+notAudited)
}

func wantsEncrypted(cmd *cobra.Command) bool {
	on, _ := cmd.Flags().GetBool("encrypted") // false if the command has no such flag
	return on
}

// namedConv is [convID] for a command that may have --encrypted.
func namedConv(cmd *cobra.Command, arg string) (chat.ConvID, error) {
	if !wantsEncrypted(cmd) || chat.IsPrivate(arg) {
		return convID(arg)
	}
	if id := chat.PrivateID(arg); chat.IsPrivateGroup(id) {
		return id, nil
	}
	return "", cli.UsageError(fmt.Sprintf("invalid encrypted conversation name %q: use 1 to 61 characters from A-Z a-z 0-9 - _ . : @ +", arg))
}

// directWith returns the ID of the direct conversation with a user. The ID refers to the encrypted
// conversation if --encrypted is set or the server allows only encrypted conversations.
func directWith(cmd *cobra.Command, c *client.Client, to chat.UserID) chat.ConvID {
	if me := c.Welcome().User; wantsEncrypted(cmd) || hasFeature(c, "private_only") && to != me {
		return chat.PrivateDirectID(me, to)
	}
	return chat.DirectID(c.Welcome().User, to)
}

// createAgreed creates a conversation. If the server requires a particular member in encrypted conversations, it returns
// an error that asks the user to agree. It never adds that member automatically, because a malicious server could name
// anyone.
func createAgreed(ctx context.Context, c *client.Client, n client.Conversation) (client.Created, error) {
	made, err := c.Create(ctx, n)
	must := c.Welcome().PrivateMember
	lacks := must != "" && must != c.Welcome().User && !slices.ContainsFunc(n.Members, func(m chat.Change) bool { return m.User == must })
	if chat.CodeOf(err) == chat.Forbidden && chat.IsPrivateGroup(n.Conv) && lacks && !errors.Is(err, client.ErrLocked) {
		return made, fmt.Errorf("this server requires %s to be a member of every encrypted group conversation, which lets that user read it: "+
			"to agree, add --member %[1]s", must)
	}
	return made, err
}

// mayCreate reports whether a create-if-missing command should try to create conv. If conv is encrypted, mayCreate first
// checks whether it exists. An attempt to create an existing, readable encrypted conversation can fail, for example when
// the server allows no new encrypted conversations. It returns an error if conv is unencrypted and an encrypted conversation
// has the same name, since the user probably forgot --encrypted.
func mayCreate(ctx context.Context, c *client.Client, conv chat.ConvID) (bool, error) {
	twin := chat.PrivateID(string(conv))
	if !chat.IsPrivate(conv) && !chat.IsPrivateGroup(twin) {
		return true, nil
	}
	switch _, err := c.Info(ctx, conv); {
	case chat.CodeOf(err) == chat.Forbidden && !chat.IsPrivate(conv): // a bot's API key may allow creating and sending but not reading
		return true, nil
	case chat.CodeOf(err) != chat.NotFound:
		return false, err
	}
	if !chat.IsPrivate(conv) {
		if info, _ := c.Info(ctx, twin); info.Head > 0 { // Head is set even if this device cannot decrypt the conversation
			return false, fmt.Errorf("your conversation %s is encrypted: add --encrypted, or run chatnode conversation create %[1]s to create an unencrypted one", conv)
		}
	}
	return true, nil
}

// refuseMistaken prevents sending plaintext when the user probably forgot --encrypted. This check needs a request to the
// server, so it runs only if this machine has end-to-end encryption keys.
func (a *app) refuseMistaken(cmd *cobra.Command, c *client.Client, conv chat.ConvID) error {
	if conv == "" || chat.IsPrivate(conv) || !a.ownDir(cmd, c).isDevice() {
		return nil
	}
	ctx, cancel := requestContext(cmd)
	defer cancel()
	_, err := mayCreate(ctx, c, conv)
	return err
}

// unlocked returns an error if conv is encrypted and this device is not linked. Otherwise unlocked prints any warnings
// about the user's devices.
func (a *app) unlocked(cmd *cobra.Command, c *client.Client, conv chat.ConvID) error {
	if !chat.IsPrivate(conv) {
		return nil
	}
	ctx, cancel := requestContext(cmd)
	defer cancel()
	st, err := c.Devices().Status(ctx)
	if err != nil {
		return err
	}
	if !st.Ready && !st.Replaced {
		return tui.ErrLocked
	}
	a.sayAll(deviceNews(a.ownDir(cmd, c), &st))
	return nil
}

func (a *app) sayAll(lines []string) {
	for _, line := range lines {
		fmt.Fprintln(a.Stderr, "chatnode: "+line)
	}
}

// deviceNews returns warnings about the user's devices. A newly approved device is reported only once. A key reset is
// reported every time.
func deviceNews(dir *deviceDir, st *client.DeviceStatus) (news []string) {
	if st.Replaced {
		return []string{"Your keys were reset from another device. If that was not you, run chatnode account device dispute-reset and change your password."}
	}
	own := slices.IndexFunc(st.Devices, func(d sealed.Listed) bool { return d.ID == st.Own })
	if own < 0 {
		return nil
	}
	b, _ := dir.Get(toldFile) // on failure, the devices are reported again
	toldMS, _ := strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64)
	newestMS := toldMS
	for _, d := range st.Devices[own+1:] {
		if d.TimeMS > toldMS && d.By != st.Own {
			newestMS = max(newestMS, d.TimeMS)
			news = append(news, fmt.Sprintf("%s can now read your encrypted conversations. If you did not approve it, run: chatnode account device remove %s",
				deviceTitle(d), removalOf(st, d)))
		}
	}
	if len(news) > 0 {
		_ = dir.Put(toldFile, []byte(strconv.FormatInt(newestMS, 10))) // on failure, the devices are reported again
	}
	return news
}

// removalOf returns the IDs of the devices to remove if the device d belongs to an attacker. These are d itself and the
// device that approved d, because the attacker must control that device too.
func removalOf(st *client.DeviceStatus, d sealed.Listed) string {
	if slices.ContainsFunc(st.Devices, func(by sealed.Listed) bool { return by.ID == d.By }) {
		return shortID(d.ID) + " " + shortID(d.By)
	}
	return shortID(d.ID)
}

// privacyNotes returns the security notices to show when an encrypted conversation is opened, or nil for an unencrypted
// one.
func (a *app) privacyNotes(ctx context.Context, cmd *cobra.Command, c *client.Client, conv chat.ConvID) []string {
	if !chat.IsPrivate(conv) {
		return nil
	}
	st, err := c.Devices().Status(ctx)
	if err == nil && !st.Ready && !st.Replaced {
		err = tui.ErrLocked
	}
	var p client.Privacy
	if err == nil {
		p, err = c.Privacy(ctx, conv)
	}
	if err != nil {
		return []string{humanize.Of(tui.Advise(err))}
	}
	notes := append(describePrivacy(&p, c.Welcome().PrivateMember, c.Welcome().User), deviceNews(a.ownDir(cmd, c), &st)...)
	if st.Ready && !slices.ContainsFunc(st.Devices, func(d sealed.Listed) bool { return d.Recovery }) {
		notes = append(notes, saveCode)
	}
	return notes
}

func describePrivacy(p *client.Privacy, archive, me chat.UserID) []string {
	readers := "Only members"
	if slices.ContainsFunc(p.Members, func(m chat.Change) bool { return m.User == archive }) {
		readers = "Members and " + string(archive)
	}
	notes := []string{"End-to-end encrypted. " + readers + " can read this conversation. Note that " + notAudited + "."}
	switch {
	case p.Confirm == me:
		notes = append(notes, "You have reset your keys, so the earlier messages are lost. Run /approve "+string(me)+" to send messages here again.")
	case p.Confirm != "":
		notes = append(notes, "Both of you have reset your keys, so the earlier messages are lost. Each of you must run /approve for the other.")
	case p.Outside:
		notes = append(notes, "You cannot read new messages here until another member approves you with /approve "+string(me)+".")
	}
	for _, u := range p.Ghosts {
		if u != me {
			notes = append(notes, fmt.Sprintf("The server lists %s as a member, but no member added them, so they cannot read this. "+
				"Use /remove %[1]s or /approve %[1]s.", u))
		}
	}
	for _, u := range p.Anew {
		switch {
		case u == me:
		case slices.Contains(p.Denied, u):
			notes = append(notes, fmt.Sprintf("The keys of %s were reset, but one of %[1]s's earlier devices disputes the reset. The account may be compromised.", u))
		default:
			notes = append(notes, fmt.Sprintf("%s has reset their keys. Confirm their identity, for example by phone, "+
				"before you run /approve %[1]s, which lets them read everything here.", u))
		}
	}
	for _, u := range p.Differs {
		notes = append(notes, fmt.Sprintf("The server shows you and %s different histories of this conversation. Contact them outside chatnode to compare.", u))
	}
	return notes
}

// letIn runs the slash command /approve, which gives a user access to an encrypted conversation.
func (c *slashCommands) letIn(ctx context.Context, conv chat.ConvID, users []string) (string, error) {
	if len(users) != 1 {
		return "", errMissingUser
	}
	user := chat.UserID(users[0])
	p, err := c.c.Privacy(ctx, conv)
	if err != nil {
		return "", err
	}
	if !slices.Contains(p.Ghosts, user) && !slices.Contains(p.Anew, user) {
		return "", fmt.Errorf("%s is not waiting for approval; use /add to add a new member", user)
	}
	_, err = c.c.LetIn(ctx, conv, user)
	if err != nil {
		return "", err
	}
	return string(user) + " can now read this conversation", nil
}

// privacy runs the slash command /encryption, which shows who can read an encrypted conversation.
func (c *slashCommands) privacy(ctx context.Context, conv chat.ConvID) (string, error) {
	if !chat.IsPrivate(conv) {
		return "This conversation is not end-to-end encrypted, so server administrators can read it.", nil
	}
	p, err := c.c.Privacy(ctx, conv)
	if err != nil {
		return "", err
	}
	readers := make([]string, len(p.Members)) // verified on this device, unlike the list from /who
	for i, m := range p.Members {
		readers[i] = string(m.User)
	}
	notes := describePrivacy(&p, c.c.Welcome().PrivateMember, c.c.Welcome().User)
	return strings.Join(slices.Insert(notes, 1, "Members who can read it: "+strings.Join(readers, ", ")+"."), "\n"), nil
}

// becomeFirstDevice registers this machine as the user's first device if the user has no device yet, so that other
// users can send encrypted messages to this user. Errors are ignored, because the next command that needs keys tries
// again.
func (a *app) becomeFirstDevice(ctx context.Context, base string, s client.Grant) {
	ctx, cancel := context.WithTimeout(ctx, firstDeviceWait)
	defer cancel()
	cfg := client.DefaultConfig()
	cfg.Agent = "chatnode"
	welcomed := a.asDevice(&cfg, base, s.User)
	c, err := client.Dial(ctx, []string{base}, client.StaticToken(s.Token), cfg)
	if err != nil {
		return
	}
	defer func() { _ = c.Close() }()
	welcomed(c.Welcome().User)
	if hasFeature(c, "private") {
		_, _ = c.Devices().Status(ctx)
	}
}

package fsm

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/invariant"
)

// Level is a feature level: a version of the rules by which a Raft group applies its log and
// stores its rows. The level of a Raft group changes only through [RaiseLevel], which is proposed
// once every replica supports the new level. Until then, a node can be downgraded.
type Level uint32

// The feature levels. A released level is frozen: its commands, rows and results never change.
// New commands, rows and peer messages belong to the newest level. Give a new command that level
// in tags.go, and describe the feature in [Level.Brings].
const (
	Level1      Level = 1 // released in 0.1.0
	Level2      Level = 2 // released in 0.2.0
	Level3      Level = 3 // released in 0.3.0
	Level4      Level = 4 // released in 0.4.0
	Level5      Level = 5 // released in 0.5.0
	Level6      Level = 6 // released in 0.6.0
	Level7      Level = 7 // released in 0.7.0
	Level8      Level = 8 // not released yet
	levelNewest       = Level8

	// LevelMax is the highest feature level that this binary supports.
	LevelMax = levelNewest + levelsAhead
)

// Brings returns a summary of the features that l enables, for operators who are deciding whether
// to finalize an upgrade. It returns "" if this binary does not support l.
func (l Level) Brings() string {
	switch {
	case l > LevelMax:
		return ""
	case l > levelNewest:
		return "a probe for tests of upgrades"
	case l == Level8:
		return "linking accounts to single sign-on; the sign-in history; push subscriptions that share a device; " +
			"notifications about stopped incoming webhooks, and resuming them after a restore; copying table files to new replicas and backups"
	case l == Level7:
		return "two-factor sign-in; user groups; searching all public channels; confined tokens; push options for mobile apps; " +
			"incoming webhooks that outlast password changes and expired sessions, and that admins can take over; " +
			"no guests as successors of owners; continued SSO checks of demoted administrators; " +
			"filtered conversation lists; read receipts only from members who have read; " +
			"email notices of reminders; scheduled messages that keep their order; permissions in imports; one user per push endpoint"
	case l == Level6:
		return "guests; scheduled messages and reminders; custom emoji; the workspace's name and logo; " +
			"permissions to pin messages and set the topic; last messages in the conversation list; " +
			"more than 128 nodes, 256 Raft groups and four concurrent slot moves; the list index; " +
			"password reset emails and the daily email quota that survive restarts; " +
			"revoking email addresses, invite links and incoming webhooks after a password change or removal at an identity provider"
	case l == Level5:
		return "email; several reactions per user; archived channels; the list of followed threads; channels of 100,000 members; " +
			"protection against late requests; recovery from timestamps in the future; search operators and word forms; extending an import; " +
			"stricter rules for former readers, last owners, invite links, password links and disabled accounts; complete copies in reports"
	case l == Level4:
		return "image dimensions from the server; tus upload metadata; " +
			"the application role and restricted tokens; message reports; erasing a user's messages; " +
			"the before-send webhook; Slack-compatible incoming webhooks; history import; " +
			"the change stream and cluster webhooks; " +
			"bans, timed restrictions, the list of invite links and the report queue; succession of disabled owners; " +
			"SCIM groups; searching users in the console; " +
			"custom data on messages and profiles; streamed messages; edits that change the content type; " +
			"the channel directory and default channels; changing history visibility; permissions to post, invite and mention everyone; " +
			"custom statuses and do not disturb; " +
			"link previews for corrected links; SSO sessions on several devices with Dex"
	case l == Level3:
		return "file attachments; end-to-end encrypted conversations; drafts; following threads; link previews; single sign-on and SCIM; " +
			"adding Raft groups and moving slots; automatic TLS between nodes; single-use join tokens; the audit log; " +
			"unread counts that exclude deleted messages; invitations that end when their creator loses the right to invite; " +
			"no lifetime limits on edits and on rejoining; reactions with any emoji"
	case l == Level2:
		return "user IDs from identity providers, up to 120 characters; accounts; conversation lists with unread counts"
	case l == Level1:
		return "conversations"
	}
	return ""
}

// Require returns an error with the code [chat.Invalid] if l is below the level that a feature needs. The feature is a singular noun
// phrase, such as "erasing a user".
func (l Level) Require(need Level, op, feature string) error {
	return l.RequireAs(chat.Invalid, need, op, feature)
}

// RequireAs is like [Level.Require], for requests that were released with another error code.
func (l Level) RequireAs(code chat.Code, need Level, op, feature string) error {
	if l >= need {
		return nil
	}
	return chat.E(op, code, need.RequiredBy(feature), nil).WithReason(chat.ReasonUpgradeRequired)
}

// RequiredBy returns the message of [Level.Require], for protocols that have their own error format.
func (l Level) RequiredBy(feature string) string {
	return fmt.Sprintf("%s requires feature level %d; an operator can enable it with chatnode upgrade --finalize", feature, l)
}

// Allow returns an error if the encoded command requires a higher feature level than l. The error
// has the retryable code [chat.Busy], because the level may already have been raised on other nodes.
func (l Level) Allow(cmd []byte) error {
	if l >= LevelMax {
		return nil // this binary cannot encode a command of a higher level
	}
	if need := Needs(cmd); need > l {
		return l.tooLow(need)
	}
	return nil
}

const levelRetry = time.Second

func (l Level) tooLow(need Level) error {
	return &chat.Error{
		Op: "propose", Code: chat.Busy, Reason: chat.ReasonUpgradeRequired, RetryAfter: levelRetry,
		Msg: fmt.Sprintf("this operation requires feature level %d, but the cluster is at level %d; run \"chatnode upgrade\" for the next step", need, l),
	}
}

// levelOrder returns the byte order of the row that stores a Raft group's feature level. Raft
// group 0 has used a different order from the others since the first release.
func levelOrder(group uint32) binary.ByteOrder {
	if group == 0 {
		return binary.LittleEndian
	}
	return binary.BigEndian
}

func levelKey(group uint32) []byte { return append(AppendPrefix(nil, group, AreaGroup), 'L') }

// ReadLevel returns the stored feature level of a Raft group, or Level1 if none is stored. A level
// above [LevelMax] is an error, because even known commands may behave differently at that level.
func ReadLevel(r Reader, group uint32) (Level, error) {
	key := levelKey(group)
	val, ok, err := r.Get(key)
	if err != nil || !ok {
		return Level1, err
	}
	body, err := VerifyChecksum(key, val)
	if err != nil {
		return 0, err
	}
	if len(body) != 4 {
		return 0, chat.E("read level", chat.Corrupt, "the stored feature level is malformed", nil)
	}
	level := Level(levelOrder(group).Uint32(body))
	if level < Level1 || level > LevelMax {
		return 0, invariant.Broken("the stored state has a feature level that this version does not support", "level", level, "known", LevelMax)
	}
	return level, nil
}

// WriteLevel stores the feature level of a Raft group.
func WriteLevel(w Writer, group uint32, level Level) error {
	key, val := levelKey(group), make([]byte, 4)
	levelOrder(group).PutUint32(val, uint32(level))
	return w.Set(key, AppendChecksum(key, val))
}

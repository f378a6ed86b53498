package chat

// ReportersMax is the maximum number of reports that a [ReportCase] lists. Further reports are only counted.
const ReportersMax = 20

// ReportAction is something that a moderator does to resolve the reports about a message.
type ReportAction string

// The values of a [ReportAction]. They are stored on disk.
const (
	ActionDismiss        ReportAction = "dismiss"         // take no action
	ActionRevokeLink     ReportAction = "revoke_link"     // revoke the invite link with which the sender joined the conversation
	ActionBan            ReportAction = "ban"             // ban the sender from the conversation
	ActionDeleteMessage  ReportAction = "delete_message"  // delete the reported message
	ActionDeleteAll      ReportAction = "delete_all"      // delete all of the sender's messages in the conversation
	ActionDisableAccount ReportAction = "disable_account" // disable the sender's account
)

// ReportActions returns all actions, in the order in which the server performs them.
func ReportActions() []ReportAction {
	return []ReportAction{ActionDismiss, ActionRevokeLink, ActionBan, ActionDeleteMessage, ActionDeleteAll, ActionDisableAccount}
}

// ReportCase is one item of the report queue: a reported message with all its reports. Reports that arrive after a case was resolved
// open a new case.
type ReportCase struct {
	ID     Seq    `json:"id"`     // the sequence number of the case's first report in the conversation that stores the reports
	Conv   ConvID `json:"conv"`   // the conversation of the reported message
	Seq    Seq    `json:"seq"`    // the sequence number of the reported message
	Sender UserID `json:"sender"` // the sender of the reported message
	Count  int    `json:"count"`  // the number of users who reported the message

	// Title is the current title of the conversation. It is empty if the conversation has none, has been deleted or is unavailable.
	Title string `json:"title,omitempty"`

	// Message is the copy of the message in the earliest report, without a reason. It is nil if all reports have been deleted.
	Message *Report `json:"message,omitempty"`
	// EditedText is the text of the message in the latest report, if it differs from the text in Message.
	EditedText string `json:"edited_text,omitempty"`
	// EditedData is the custom data of the message in the latest report, if it differs from the data in Message.
	EditedData Data `json:"edited_data,omitempty"`
	// EditedButtons are the buttons of the message in the latest report, if they differ from the buttons in Message.
	EditedButtons []Button `json:"edited_buttons,omitempty"`

	Reports    []CaseReport `json:"reports"`              // the latest report of each of the first [ReportersMax] reporters
	Resolution *Resolution  `json:"resolution,omitempty"` // nil while the case is open
}

// CaseReport is one user's report in a [ReportCase].
type CaseReport struct {
	User   UserID `json:"user"`             // the reporter
	TimeMS int64  `json:"time"`             // the time of the report, in Unix milliseconds
	Reason string `json:"reason,omitempty"` // the reporter's explanation
}

// Resolution records how a [ReportCase] was resolved.
type Resolution struct {
	By      UserID         `json:"by"`      // the moderator
	TimeMS  int64          `json:"time"`    // in Unix milliseconds
	Actions []ReportAction `json:"actions"` // what the moderator did
}

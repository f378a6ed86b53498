package rows

// KindAuthor is the kind of the rows that list the senders of entries for which [NeedsNoMembership] is true. The rest of the key is the
// sender. The row without a sender states that the list is complete, because the conversation was created at feature level 5 or later.
const KindAuthor byte = 0x38

// NeedsNoMembership reports whether an entry has one of the server's reserved devices, such as that of the application role or an import.
// Only then can its sender lack a member row.
func NeedsNoMembership(e *View) bool { return len(e.Device) > 0 && e.Device[0] == '!' }

package user

import (
	"fmt"
	"strings"
)

// slashOverview is the output of /help. On an 80x24 terminal, the full-screen client can show 47 columns and 20 lines
// of this text. The same size limit applies to each of [slashTopics].
const slashOverview = `Type a message and press Enter to send it.

/reply TEXT     reply to the latest message
/react EMOJI    react to the latest message
/edit TEXT      edit your latest message
/delete         delete your latest message
/attach FILE    send a file
/search WORDS   search your conversations
/who            list members and who is online
/add USER…      add members
/quit           exit (or press Ctrl-D)

To act on another message, put its number
first, as in /react #17 👍

For all commands, type /help TOPIC. Topics:
messages, threads, files, people, search,
encryption`

// slashTopics holds the output of /help TOPIC. Together, the topics list every slash command.
var slashTopics = []struct{ name, text string }{
	{"messages", `Messages:
  /reply TEXT     reply to a message
  /react EMOJI    add a reaction to a message
  /unreact EMOJI  remove it (default: latest)
  /reactions      list who reacted
  /edit TEXT      edit your message
  /delete         delete your message
  /nopreview      remove your link preview
  /pin, /unpin    pin or unpin a message
  /pins           list pinned messages
  /forward TO…    forward a message to up to
                  five conversations or @users
  /save-message   add to Saved messages
  //TEXT          send text that starts with /`},
	{"threads", `Threads and notifications:
  /thread-reply TEXT  reply in the thread only
  /thread             show a message's thread
  /threads            list followed threads
  /follow             follow a thread
  /unfollow           unfollow a thread
  /replies            list unread replies in
                      threads that you follow
  /mentions           list mentions of you in
                      all conversations
  /notify LEVEL       set notifications to all,
                      mentions, none or default
  /notify 1h          mute for this duration`},
	{"files", `Files:
  /attach FILE [TEXT]  send a file or a URL
  /download [DIR]      download the latest file
  /open                open the latest file in
                       a browser`},
	{"people", `People:
  /who            list members and who is
                  online
  /members WORDS  search members by name
  /people WORDS   search all users by name, ID
                  or email address
  /whois USER     show a user's profile and
                  groups in common
  /add USER…      add members
  /remove USER…   remove members`},
	{"search", `Search:
  /search WORDS   search all conversations; in
                  an encrypted conversation,
                  search only that one, locally
  Filters: "a phrase", from:USER, before:DATE,
  after:DATE`},
	{"encryption", `Encryption and integrity:
  /encryption     show who can read this
                  conversation
  /approve USER   give access to a user who
                  reset their keys, or whom no
                  member added
  /verify         check that the history has
                  not been altered since you
                  opened the conversation`},
}

// slashHelp returns the help for a topic, or the overview if topic is empty.
func slashHelp(topic string) (string, error) {
	if topic == "" {
		return slashOverview, nil
	}
	var names []string
	for _, t := range slashTopics {
		if t.name == topic {
			return t.text, nil
		}
		names = append(names, t.name)
	}
	return "", fmt.Errorf("unknown help topic %q: choose one of %s", topic, strings.Join(names, ", "))
}

// allSlashHelp returns all topics, for chatnode chat --help.
func allSlashHelp() string {
	var b strings.Builder
	for _, t := range slashTopics {
		b.WriteString(t.text + "\n\n")
	}
	return b.String() + "Type /help to see these commands in the client, and /quit to exit."
}

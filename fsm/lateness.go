package fsm

import "fmt"

// Lateness classifies a command for package fsm/late. To choose one, ask what happens if a copy of the command is applied a minute late,
// after every other command that writes the same rows.
//
// Commands that write the same state must name the same subject. A subject names no personal data other than the user whom it is about,
// because its hash outlives the deletion of that user and would confirm a guess.
type Lateness struct {
	Retries Retries // 0 if the command needs no protection

	subjects []string
	variable bool // the command is an [Overwriter]
	wrapped  int  // the number of the field that holds another command
}

// Retries says how the retries of a command are recognized.
type Retries uint8

// The ways to recognize a retry.
const (
	ByCommand Retries = 1 + iota // the command has a client ID or a version
	ByRouter                     // by an ID that the router chooses. For steps that a request may take back and repeat, and for large results
	ByKey                        // by the client's idempotency key, or as ByRouter if there is none
)

// The reasons why a command needs no protection.
var (
	adds      Lateness // it only adds something, and recognizes its retries by an ID
	versioned Lateness // it has no effect unless the version, step or position that it names is current
	advances  Lateness // it only moves a position forward, or records work that is safe to repeat
	final     Lateness // no later command can reverse it
	local     Lateness // the leader proposes it to its own Raft log, or the router creates it
)

// once classifies a command that overwrites nothing, but must not be applied twice.
var once = Lateness{Retries: ByRouter}

// overwrites classifies a command that always overwrites the same subject.
func overwrites(r Retries, subject string) Lateness {
	return Lateness{Retries: r, subjects: []string{subject}}
}

// overwritesSubjects classifies an [Overwriter].
func overwritesSubjects(r Retries) Lateness { return Lateness{Retries: r, variable: true} }

// wraps classifies a wrapper like the command in the given field.
func wraps(field int) Lateness { return Lateness{wrapped: field} }

// Lateness returns the classification of a command.
func (t Tag) Lateness() Lateness { return t.declared().late }

// Subjects returns what c overwrites. Subjects are unique among those of one routing key.
func (l Lateness) Subjects(c Command) []string {
	if o, ok := c.(Overwriter); ok && l.variable {
		return o.Subjects()
	}
	return l.subjects
}

// Overwriter is a command whose fields determine what it overwrites.
type Overwriter interface{ Subjects() []string }

// SubjectOf returns the one subject of the given kind that has these names.
func SubjectOf(kind string, names ...any) []string { return []string{fmt.Sprintln(kind, names)} }

// SometimesHarmless is a command of which some forms need no protection.
type SometimesHarmless interface{ Harmless() bool }

// Varying is a command that differs between the attempts of one request. Identity returns it without the fields that differ.
type Varying interface{ Identity() Command }

// Package dataset describes and copies the data directories that chatbench dataset generates. The users and conversations of a data set
// follow from its [Set], so a benchmark can address them without reading the directory.
package dataset

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
)

// Node is the ID of the node that a data set belongs to.
const Node = "n1"

const manifestFile = "dataset.json"

// Set describes a data set.
type Set struct {
	Messages      int    `json:"messages"`
	Aged          int    `json:"aged,omitempty"` // how many of the messages were written like those of a running node
	Characters    int    `json:"characters"`     // per message
	Conversations int    `json:"conversations"`
	Accounts      int    `json:"accounts"`
	Groups        int    `json:"groups"` // Raft groups
	Years         int    `json:"years"`  // of history
	Level         int    `json:"level"`  // feature level
	Seed          uint64 `json:"seed"`
	EndMS         int64  `json:"end_ms"`  // no message is newer than this Unix time
	Cluster       string `json:"cluster"` // its ID, which push.resume needs, because the cluster counts as restored
}

// Default returns the size that the published figures use. Its feature level is that of 0.9.0, so that this release can be the baseline.
func Default() Set {
	return Set{Messages: 20_000_000, Characters: 100, Conversations: 1_000_000, Accounts: 500_000, Groups: 8, Years: 5, Level: 9, Seed: 1}
}

// Validate reports every fault at once.
func (s Set) Validate() error {
	var errs valid.Errors
	errs.Within("accounts", s.Accounts, 200, 20_000_000)
	errs.Within("conversations", s.Conversations, 2000, 50*min(max(s.Accounts, 200), 1_000_000))
	errs.Within("messages", s.Messages, max(s.Conversations, 1), math.MaxInt32)
	errs.Within("aged", s.Aged, 0, max(s.Messages-s.Conversations, 0))
	errs.Within("characters", s.Characters, 1, 1000)
	errs.Within("years", s.Years, 1, 20)
	return errs.Err()
}

// User returns the ID of an account. Accounts with low numbers are in the most conversations, and account 0 is the administrator.
func User(i int) chat.UserID { return chat.UserID("u" + strconv.Itoa(i)) }

// These two additional users are in exactly 50 and 500 conversations.
const (
	UserIn50  chat.UserID = "in50"
	UserIn500 chat.UserID = "in500"
)

// Conversation returns the ID and the members of conversation i. The first member created it. Seven conversations in ten are direct.
func (s Set) Conversation(i int) (id chat.ConvID, kind chat.Kind, members []chat.UserID) {
	if i%10 < 7 {
		a, b := User(i%s.Accounts), User((i+1+i/s.Accounts)%s.Accounts) // the distance differs in each round, so no pair repeats
		return chat.DirectID(a, b), chat.Direct, []chat.UserID{a, b}
	}
	rnd := rand.New(rand.NewPCG(s.Seed, uint64(i)))
	for size := min(2+int(math.Exp(rnd.ExpFloat64()/1.2+0.3)), 90); len(members) < size; {
		r := rnd.Float64()
		if u := User(int(r * r * float64(s.Accounts))); !slices.Contains(members, u) {
			members = append(members, u)
		}
	}
	switch nth := i/10*3 + i%10 - 7; {
	case nth < 500:
		members = append(members, UserIn500)
	case nth < 550:
		members = append(members, UserIn50)
	}
	return chat.ConvID("g" + strconv.Itoa(i)), chat.Group, members
}

// Write records the description in a data set's directory, which marks the data set as complete.
func (s Set) Write(dir string) error {
	b, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, manifestFile), append(b, '\n'), 0o600)
}

// Read returns the description of the data set in dir.
func Read(dir string) (s Set, err error) {
	b, err := os.ReadFile(filepath.Join(dir, manifestFile))
	if err == nil {
		err = json.Unmarshal(b, &s)
	}
	if err == nil {
		err = s.Validate()
	}
	if err != nil {
		return s, fmt.Errorf("%s is not a data set; generate one with chatbench dataset: %w", dir, err)
	}
	return s, nil
}

// Copy copies a data set to a new directory, on which a node may run. Tables are immutable, so they are hard-linked if both directories
// are in one file system.
func Copy(from, to string) error {
	source := os.DirFS(from)
	original, err := os.Stat(from)
	if err != nil {
		return err
	}
	dir, err := filepath.Abs(to)
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if parent, missing := os.Stat(dir); missing == nil && os.SameFile(parent, original) {
			err = fmt.Errorf("cannot copy the data set %s into itself: choose a directory outside it", from)
		}
	}
	if err != nil {
		return err
	}
	return fs.WalkDir(source, ".", func(name string, entry fs.DirEntry, err error) error {
		path := filepath.Join(to, name)
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			return os.Mkdir(path, 0o700)
		case filepath.Ext(name) == ".sst" && os.Link(filepath.Join(from, name), path) == nil:
			return nil
		}
		b, err := fs.ReadFile(source, name)
		if err != nil {
			return err
		}
		return os.WriteFile(path, b, 0o600)
	})
}

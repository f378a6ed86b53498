package client

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
)

// Errors from private (end-to-end encrypted) conversations. Test for them with [errors.Is].
var (
	// ErrLocked means that this device needs approval. See [Devices.AskToBeLetIn] and [Devices.Recover].
	ErrLocked = errors.New("this device is not approved or was removed; approve it from another device or enter a recovery code")
	// ErrOutside means that another member must readmit the user to the conversation with [Client.LetIn].
	ErrOutside = errors.New("another member must readmit you to the conversation")
	// ErrUnconfirmed means that both users of a direct conversation have reset their keys, and this user has not yet readmitted the other
	// with [Client.LetIn]. It also matches [ErrOutside].
	ErrUnconfirmed = fmt.Errorf("%w, and you must readmit them, because both of you have reset your keys", ErrOutside)
	// ErrNoKeys means that another user has never set up a device for encryption. See [Devices.Status].
	ErrNoKeys = errors.New("the user has no encryption keys and must first sign in with an up-to-date client")
	// ErrWrongCode means that a device approval code or a recovery code is not correct.
	ErrWrongCode = errors.New("the code is incorrect")
	// ErrRolledBack means that the server is missing member or device changes that this device has already seen.
	// See [Devices.AcceptRestore].
	ErrRolledBack = errors.New("the server was restored from a backup, or its data was tampered with; ask the operator")
)

// Limits on the cached state of private conversations. When a limit is reached, the client discards the cached state
// and rebuilds it.
const (
	roomsMax = 4096
	usersMax = 100_000
)

// refreshAfter is how long a sender relies on its cached copies of the members' key logs (the signed records of their
// devices and keys).
const refreshAfter = 5 * time.Minute

// keyring is the client's cache of encryption state. The cache is derived from the key store and the key logs (the
// signed records of devices and keys), so it can be discarded at any time.
//
// Its methods fetch from the server without holding a lock, and merge the results under mu. An unavailable
// conversation therefore does not block the others.
type keyring struct {
	c       *Client
	user    chat.UserID
	cluster string
	turn    chan struct{} // capacity 1; held while prepare updates the user's own key log

	// mu guards the fields below and the state of every conversation (type room). Code that holds mu may access the key
	// store, but must never use the network.
	mu      sync.Mutex
	spoilt  error          // set when a log was rolled back; the keyring must no longer be used
	device  *sealed.Device // this device's signing keys; nil until it is approved
	checked time.Time      // when prepare last succeeded
	users   map[chat.UserID]*sealed.UserLog
	rooms   map[chat.ConvID]*room
	known   knownStates
}

// room is the client's state for one private conversation.
type room struct {
	*keyring
	id   chat.ConvID
	keys *sealed.Conv

	through chat.Seq  // the field `keys` includes all key and membership entries up to this sequence number
	fresh   time.Time // when the members' key logs were last read
	mending bool
	roots   roots
	senders map[chat.Seq]chat.UserID // senders of recent messages, for checking edits
	emoji   map[reactionTag]string
	differs map[chat.UserID]bool // users who saw a different history than this device did
	own     map[chat.ClientID]ownChange
}

// keyring returns the client's cache of encryption state, and creates a new cache if the current one is missing or no
// longer usable.
func (c *Client) keyring(op string) (*keyring, error) {
	if c.cfg.Keys == nil {
		return nil, fault(op, chat.Forbidden, "encrypted conversations require a key store for this device: set Config.Keys", nil)
	}
	hello := c.Welcome()
	for {
		k := c.ring.Load()
		if k != nil && k.cluster == hello.Cluster && k.usable() {
			return k, nil
		}
		known, err := readKnown(c.cfg.Keys)
		if err != nil {
			return nil, err
		}
		c.ring.CompareAndSwap(k, &keyring{
			c: c, user: hello.User, cluster: hello.Cluster, turn: make(chan struct{}, 1), known: known,
			users: make(map[chat.UserID]*sealed.UserLog), rooms: make(map[chat.ConvID]*room),
		})
	}
}

func (k *keyring) usable() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.spoilt == nil && len(k.rooms) < roomsMax && len(k.users) < usersMax
}

// locked calls the function `do` while holding k.mu, unless the cached encryption state in k is no longer usable.
func (k *keyring) locked(do func() error) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.spoilt != nil {
		return k.spoilt
	}
	return do()
}

// log implements [sealed.Logs]. The caller must hold k.mu.
func (k *keyring) log(user chat.UserID) *sealed.UserLog {
	l := k.users[user]
	if l == nil {
		user = chat.UserID(clone(string(user)))
		l = sealed.NewUserLog(user)
		k.users[user] = l
	}
	return l
}

// room returns the state of a private conversation, after preparing the device's own keys.
func (c *Client) room(ctx context.Context, op string, conv chat.ConvID) (*room, error) {
	if !chat.ValidConvID(conv) {
		return nil, fault(op, chat.Invalid, "missing or invalid conversation ID", nil)
	}
	k, err := c.keyring(op)
	if err != nil {
		return nil, err
	}
	if err := k.prepare(ctx, false); err != nil {
		return nil, err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.rooms[conv] == nil {
		conv = chat.ConvID(clone(string(conv)))
		k.rooms[conv] = &room{
			keyring: k, id: conv, keys: sealed.NewConv(conv), roots: roots{at: make(map[chat.Seq]chat.Hash)},
			senders: make(map[chat.Seq]chat.UserID), emoji: make(map[reactionTag]string), differs: make(map[chat.UserID]bool),
			own: make(map[chat.ClientID]ownChange),
		}
	}
	return k.rooms[conv], nil
}

// opens reports whether the client decrypts the entries of conv. Without a key store, the client returns them still
// encrypted.
func (c *Client) opens(conv chat.ConvID) bool { return c.cfg.Keys != nil && chat.IsPrivate(conv) }

// backgroundLocked runs the function `work` in a goroutine whose context is canceled when the client stops. If the
// client has already stopped, backgroundLocked returns the reason for the stop instead. The caller must hold c.mu.
func (c *Client) backgroundLocked(work func(context.Context)) error {
	if c.failed == nil {
		c.working.Go(func() {
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			c.working.Go(func() {
				select {
				case <-c.over:
					cancel()
				case <-ctx.Done():
				}
			})
			work(ctx)
		})
	}
	return c.failed
}

func (c *Client) background(work func(context.Context)) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.backgroundLocked(work)
}

// nowMS returns the server's time, because the device's clock may be wrong by days.
func (c *Client) nowMS() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ids.clock.now(time.Now())
}

// remember puts a value into a cache that is emptied when it is full.
func remember[K comparable, V any](cache map[K]V, key K, value V) {
	const cacheMax = 4096
	if len(cache) >= cacheMax {
		clear(cache)
	}
	cache[key] = value
}

func lockedError(op string) error {
	return fault(op, chat.Forbidden, "cannot use encrypted conversations", ErrLocked)
}

// refusedBy converts an error from package sealed to an error of this package.
func refusedBy(op string, err error) error {
	if missing, ok := errors.AsType[*sealed.MissingError](err); ok {
		return fault(op, chat.NotFound, string(missing.User)+" cannot join encrypted conversations yet", ErrNoKeys)
	}
	switch reason, _ := errors.AsType[sealed.Reason](err); reason {
	case "":
		return err
	case sealed.ErrRole:
		return fault(op, chat.Forbidden, "your role in this conversation does not allow this action", nil)
	case sealed.ErrDevice:
		return fault(op, chat.Forbidden, "this device has no access to the conversation", ErrOutside)
	case sealed.ErrFull:
		return fault(op, chat.MemberLimit, "limit reached: an encrypted conversation can have at most 500 members, and a user at most 32 devices", nil)
	}
	return fault(op, chat.Invalid, "the change was not sent because other devices would reject it as invalid", err)
}

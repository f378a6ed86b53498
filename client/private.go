package client

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
)

// Causes of errors in private conversations, for errors.Is.
var (
	ErrLocked    = errors.New("this device is not approved or was removed; approve it from another device or enter a recovery code")
	ErrOutside   = errors.New("another member must readmit you to the conversation")
	ErrNoKeys    = errors.New("the user has no encryption keys and must first sign in with an up-to-date client")
	ErrWrongCode = errors.New("the code is incorrect")
	// ErrRolledBack says that the service lacks changes of members or devices that this device has seen. See [Devices.AcceptRestore].
	ErrRolledBack = errors.New("the server was restored from a backup, or its data was tampered with; ask the operator")
)

// Limits of what a client remembers of private conversations. Beyond, it begins again.
const (
	roomsMax = 4096
	usersMax = 100_000
)

// refreshAfter is for how long a writer goes by the devices of members as he has read them.
const refreshAfter = 5 * time.Minute

// keyring is all that a client knows of keys. It follows from the logs and the store, so it may be dropped at any time.
//
// Its methods read from the service without a lock, and merge what is new under mu. So one conversation that does not
// answer holds up no other.
type keyring struct {
	c       *Client
	user    chat.UserID
	cluster string
	turn    chan struct{} // capacity 1: held while the own log is brought in order

	// mu guards all below, and the rooms. The store is used under it, the network never.
	mu      sync.Mutex
	spoilt  error          // a log has gone back: nothing here may be used any more
	device  *sealed.Device // that signs; nil while this one is not let in
	checked time.Time      // when the own log was last in order
	users   map[chat.UserID]*sealed.UserLog
	rooms   map[chat.ConvID]*room
	known   knownStates
}

// room is what a client knows of one private conversation.
type room struct {
	*keyring
	id   chat.ConvID
	keys *sealed.Conv

	through chat.Seq  // all keys and changes of members up to here are in keys
	fresh   time.Time // when the logs of the members were read
	mending bool
	roots   roots
	senders map[chat.Seq]chat.UserID // of recent messages
	emoji   map[reactionTag]string
	differs map[chat.UserID]bool // who was shown another history
	own     map[chat.ClientID]ownChange
}

// keyring gives the present one.
func (c *Client) keyring(op string) (*keyring, error) {
	if c.cfg.Keys == nil {
		return nil, fault(op, chat.Forbidden, "private conversations require a key store for this device: set Config.Keys", nil)
	}
	hello := c.Welcome()
	if !slices.Contains(hello.Features, "sealed") {
		return nil, fault(op, chat.UnsupportedVer, "this server does not support private conversations yet: ask the operator to finalize the cluster upgrade", nil)
	}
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

// locked runs do under the lock.
func (k *keyring) locked(do func() error) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.spoilt != nil {
		return k.spoilt
	}
	return do()
}

// log is a [sealed.Logs]. It is called under the lock.
func (k *keyring) log(user chat.UserID) *sealed.UserLog {
	l := k.users[user]
	if l == nil {
		user = chat.UserID(clone(string(user)))
		l = sealed.NewUserLog(user)
		k.users[user] = l
	}
	return l
}

// room gives a private conversation, with the device's own keys in order.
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

// opens reports whether the client decrypts what it reads of a conversation. Without keys it hands the entries on as they are.
func (c *Client) opens(conv chat.ConvID) bool { return c.cfg.Keys != nil && chat.IsPrivate(conv) }

// backgroundLocked runs work on a goroutine that ends with the client, unless that is over. It is called under the client's lock.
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

// nowMS is the service's time: that of the device may be wrong by days.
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
	return fault(op, chat.Forbidden, "cannot use private conversations", ErrLocked)
}

// refusedBy turns what package sealed refuses to make into an error of this package.
func refusedBy(op string, err error) error {
	if missing, ok := errors.AsType[*sealed.MissingError](err); ok {
		return fault(op, chat.NotFound, string(missing.User)+" cannot join private conversations yet", ErrNoKeys)
	}
	switch reason, _ := errors.AsType[sealed.Reason](err); reason {
	case "":
		return err
	case sealed.ErrRole:
		return fault(op, chat.Forbidden, "your role in this conversation does not allow this action", nil)
	case sealed.ErrDevice:
		return fault(op, chat.Forbidden, "this device has no access to the conversation", ErrOutside)
	case sealed.ErrFull:
		return fault(op, chat.MemberLimit, "limit reached: a private conversation can have at most 500 members, and a user at most 32 devices", nil)
	}
	return fault(op, chat.Invalid, "the change was not sent because other devices would reject it as invalid", err)
}

package user

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// A roster is the set of users that one identity provider has provisioned through SCIM. The whole roster is stored in the Raft
// group that owns the slot of the roster's name. One command can therefore enforce uniqueness, and one read can page through
// the roster (ADR 0061).

// Limits of a roster, the set of users that one identity provider has provisioned through SCIM.
const (
	RecordsMax      = 1_000_000
	RecordBytesMax  = 32 << 10 // size of an encoded record
	recordsPerBlock = 256      // record numbers per count row; the counts locate a page without scanning the records
)

// The kinds of rows that follow a roster's key prefix. The value of a search term's row is the number of the record that the
// term finds.
const (
	rosterHead   byte = 0x01
	rosterRecord byte = 0x02 // ‖ number u64
	rosterTerm   byte = 0x03 // ‖ 16 bytes of the term's sha256 ‖ number u64
	rosterBlock  byte = 0x04 // ‖ number / recordsPerBlock u64
	rosterOrder  byte = 0x05 // ‖ user
	rosterUnique byte = 0x06 // ‖ 16 bytes of the term's sha256
)

// Standing is the state that an identity provider wants an account to have.
type Standing struct {
	User    chat.UserID
	Active  bool
	Name    string
	Address string
	Guest   bool // feature level 6

	Identity chat.UserID // set if User is an account to which this identity is linked; feature level 8
}

// ProviderID is like [Account.ProviderID].
func (s *Standing) ProviderID() chat.UserID { return cmp.Or(s.Identity, s.User) }

// SetAccount changes User, and keeps the [Standing.ProviderID].
func (s *Standing) SetAccount(u chat.UserID) {
	s.Identity = s.ProviderID()
	s.User = u
	if s.Identity == u {
		s.Identity = ""
	}
}

// Walk implements [fsm.Walker].
func (s *Standing) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &s.User)
	fsm.Bool(f, 2, &s.Active)
	fsm.Text(f, 3, &s.Name)
	fsm.Text(f, 4, &s.Address)
	fsm.Bool(f, 5, &s.Guest)
	fsm.Text(f, 6, &s.Identity)
}

// Record is one user that an identity provider has provisioned through SCIM, as stored in that provider's roster.
type Record struct {
	ID chat.ClientID // permanent, even if User changes
	Standing
	Key      string   // unique within the roster; look it up with [KeyTerm]
	Terms    []string // additional search terms, which need not be unique
	Resource []byte   // the SCIM resource that the provider sent

	// The state machine sets these fields.
	Number    uint64 // assigned sequentially within the roster
	CreatedMS int64
	Stamp     uint64 // version: the time of the last change in milliseconds, increased if needed to be unique
}

// Walk implements [fsm.Walker].
func (l *Record) Walk(f *fsm.Codec) {
	fsm.ID(f, 1, &l.ID)
	fsm.One(f, 2, &l.Standing)
	fsm.Text(f, 3, &l.Key)
	fsm.Texts(f, 4, &l.Terms, 0)
	fsm.Bytes(f, 5, &l.Resource)
	fsm.Uint(f, 6, &l.Number, math.MaxUint64)
	fsm.Uint(f, 7, &l.CreatedMS, math.MaxInt64)
	fsm.Uint(f, 8, &l.Stamp, math.MaxInt64)
}

// IDTerm returns the search term that finds the [Record] of a SCIM-provisioned user by the record's ID.
func IDTerm(id chat.ClientID) string { return "\x00i" + string(id[:]) }

// KeyTerm returns the search term that finds the [Record] of a SCIM-provisioned user by the record's Key field.
func KeyTerm(key string) string { return "\x00k" + key }

// EmailTerm returns the search term that finds the records of the SCIM-provisioned users who have an email address.
func EmailTerm(address string) string { return "e" + lowerForKey(address) }

func userTerm(u chat.UserID) string { return "\x00u" + string(u) }

// RosterName returns the name of the roster of the identity provider whose user IDs have the given prefix.
func RosterName(prefix string) string { return "roster " + prefix }

// RostersOf returns the rosters that can have a record of a user, even if their provider is no longer configured. A provider's prefix is
// empty or ends with its only colon.
func RostersOf(u chat.UserID) []string {
	return slices.Compact([]string{RosterName(""), RosterName(string(ProviderPrefix(u)))})
}

// RecordOf returns the query for the [Record] of a user.
func RecordOf(u chat.UserID) RosterQuery { return RosterQuery{Term: userTerm(u), Limit: 1} }

// isUnique reports whether a search term identifies a single SCIM record by its ID, key or user. The index rows of these terms
// are read by exact key, so commands never need a scan. A scan would traverse all of the identity provider's rows in the
// store's write buffer.
func isUnique(term string) bool { return strings.HasPrefix(term, "\x00") }

func (l *Record) allTerms() []string {
	return append([]string{IDTerm(l.ID), KeyTerm(l.Key), userTerm(l.User)}, l.Terms...)
}

// Order is a pending update that SCIM provisioning must still apply to an account. The account may be stored in a different
// Raft group than the roster.
type Order struct {
	Standing
	Stamp uint64
	Gone  bool // the roster no longer has a record for the user
}

// Walk implements [fsm.Walker].
func (o *Order) Walk(f *fsm.Codec) {
	fsm.One(f, 1, &o.Standing)
	fsm.Uint(f, 2, &o.Stamp, math.MaxInt64)
	fsm.Bool(f, 3, &o.Gone)
}

// SetRecord adds, replaces or removes the [Record] of a user who was provisioned through SCIM. Its result is a [RosterChange].
type SetRecord struct {
	Roster string
	Record Record // Record.Stamp must be the stamp that the caller read, or 0 for a new record
	Remove bool   // if set, only Record.ID is used
}

// Walk implements [fsm.Walker].
func (c *SetRecord) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Roster)
	fsm.One(f, 2, &c.Record)
	fsm.Bool(f, 3, &c.Remove)
}

// Tag implements [fsm.Command].
func (SetRecord) Tag() fsm.Tag { return fsm.TagSetRecord }

// Subjects implements [fsm.Overwriter].
func (c SetRecord) Subjects() []string { return fsm.SubjectOf("record", c.Record.ID) }

// AppendBody implements [fsm.Command].
func (c SetRecord) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// RosterChange is the result of a [SetRecord] command.
type RosterChange struct {
	Stamp  uint64
	Former chat.UserID // the record's previous user, if the record no longer refers to that user
}

// Walk implements [fsm.Walker].
func (r *RosterChange) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &r.Stamp, math.MaxInt64)
	fsm.Text(f, 2, &r.Former)
}

// Orders returns the account updates that result from the command c, in the order in which they must be applied.
func (r RosterChange) Orders(c *SetRecord) (all []Order) {
	if r.Former != "" {
		all = append(all, Order{Standing: Standing{User: r.Former}, Stamp: r.Stamp, Gone: true})
	}
	if !c.Remove {
		all = append(all, Order{Standing: c.Record.Standing, Stamp: r.Stamp})
	}
	return all
}

// EndOrder deletes an [Order] after it has been applied to the account. A newer order for the same account is kept.
type EndOrder struct {
	Roster string
	User   chat.UserID
	Stamp  uint64
}

// Walk implements [fsm.Walker].
func (c *EndOrder) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Roster)
	fsm.Text(f, 2, &c.User)
	fsm.Uint(f, 3, &c.Stamp, math.MaxInt64)
}

// Tag implements [fsm.Command].
func (EndOrder) Tag() fsm.Tag { return fsm.TagEndOrder }

// AppendBody implements [fsm.Command].
func (c EndOrder) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// rosterCounts is the row with the totals of a roster, the set of users that one identity provider has provisioned through
// SCIM.
type rosterCounts struct{ records, number, stamp, groups uint64 }

// Walk implements [fsm.Walker].
func (h *rosterCounts) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &h.records, RecordsMax)
	fsm.Uint(f, 2, &h.number, math.MaxUint64)
	fsm.Uint(f, 3, &h.stamp, math.MaxInt64)
	fsm.Uint(f, 4, &h.groups, GroupsMax)
}

// roster reads the rows of one roster, the set of users that one identity provider has provisioned through SCIM.
type roster struct {
	r     fsm.Reader
	place []byte
}

func rosterOf(r fsm.Reader, group uint32, name string) roster {
	return roster{r, placeKey(group, fsm.AreaRoster, name)}
}

func (ro roster) key(kind byte, rest ...byte) []byte {
	return slices.Concat(ro.place, []byte{kind}, rest)
}

func (ro roster) numbered(kind byte, n uint64) []byte {
	return binary.BigEndian.AppendUint64(ro.key(kind), n)
}

func (ro roster) termKey(term string, number uint64) []byte {
	sum := sha256.Sum256([]byte(term))
	if isUnique(term) {
		return ro.key(rosterUnique, sum[:16]...)
	}
	return binary.BigEndian.AppendUint64(ro.key(rosterTerm, sum[:16]...), number)
}

func numberOf(key []byte) uint64 { return binary.BigEndian.Uint64(key[len(key)-8:]) }

// numbers returns the numbers of the SCIM user records that match a search term, starting after the record number `after`.
func (ro roster) numbers(term string, after uint64, most int) (all []uint64, err error) {
	if isUnique(term) {
		n, err := findCount(ro.r, ro.termKey(term, 0))
		if n > after {
			all = append(all, n)
		}
		return all, err
	}
	err = ro.r.Scan(ro.termKey(term, after+1), ro.termKey(term, math.MaxUint64), false, func(k, v []byte) (bool, error) {
		_, err := fsm.VerifyChecksum(k, v)
		all = append(all, numberOf(k))
		return len(all) < most, err
	})
	return all, err
}

// first returns the oldest SCIM user record that matches a search term.
func (ro roster) first(term string) (l Record, ok bool, err error) {
	found, err := ro.numbers(term, 0, 1)
	if err != nil || len(found) == 0 {
		return l, false, err
	}
	return find[Record](ro.r, ro.numbered(rosterRecord, found[0]))
}

func setRecord(tx *fsm.Tx, c SetRecord) (fsm.Result, error) {
	ro, l := rosterOf(tx.W, tx.Group, c.Roster), c.Record
	old, had, err := ro.first(IDTerm(l.ID))
	if err != nil {
		return fsm.Result{}, err
	}
	counts, _, err := find[rosterCounts](tx.W, ro.key(rosterHead))
	switch {
	case err != nil:
		return fsm.Result{}, err
	case !had && (c.Remove || l.Stamp != 0):
		return fsm.Refuse(chat.NotFound, "the provisioned user does not exist"), nil
	case c.Remove:
	case l.ID.IsZero() || l.Key == "" || !chat.ValidUserID(string(l.User)) || slices.ContainsFunc(l.Terms, isUnique):
		return fsm.Refuse(chat.Invalid, "the provisioned user record is malformed"), nil
	case len(fsm.Write(nil, l)) > RecordBytesMax:
		return overLimit("the provisioned user record is too large: the limit is %d bytes", RecordBytesMax), nil
	case had && l.Stamp != old.Stamp:
		return fsm.Refuse(chat.Conflict, "the provisioned user was changed by another request: try again"), nil
	case !had && counts.records == RecordsMax:
		return overLimit("an identity provider can provision at most %d users", RecordsMax), nil
	default:
		if res, err := ro.refuseTaken(&l); err != nil || res.Refused() {
			return res, err
		}
	}
	// Derive the version stamp from the current time. Accounts reject SCIM updates with an older stamp, so the stamp must keep
	// increasing even after an older backup has been restored.
	counts.stamp = max(counts.stamp+1, uint64(tx.TimeMS))
	done := RosterChange{Stamp: counts.stamp}
	l.Number, l.CreatedMS, l.Stamp = old.Number, old.CreatedMS, counts.stamp
	if had {
		err = ro.drop(tx.W, &old, &counts)
	} else {
		counts.number++
		l.Number, l.CreatedMS = counts.number, int64(counts.stamp)
	}
	moved := had && (c.Remove || old.User != l.User)
	if moved && (c.Remove || old.ProviderID() != l.ProviderID()) { // linking and unlinking deprovision nobody
		done.Former = old.User
	}
	if c.Remove {
		row := ro.numbered(rosterRecord, l.Number)
		tx.Erase(row, row)
	} else {
		err = cmp.Or(err, ro.add(tx.W, &l, &counts))
	}
	if err == nil && moved && counts.groups > 0 {
		if c.Remove {
			l.User = ""
		}
		err = groupEditor{ro, tx.W, &counts}.followRecord(l.ID, l.User)
	}
	for _, o := range done.Orders(&c) {
		err = cmp.Or(err, set(tx.W, ro.key(rosterOrder, []byte(o.User)...), fsm.Write(nil, o)))
	}
	return fsm.Result{Data: fsm.Write(nil, done)}, cmp.Or(err, set(tx.W, ro.key(rosterHead), fsm.Write(nil, counts)))
}

// refuseTaken rejects a SCIM user record whose key or user ID already belongs to another record.
func (ro roster) refuseTaken(l *Record) (fsm.Result, error) {
	for _, unique := range [][2]string{{KeyTerm(l.Key), "this user name"}, {userTerm(l.User), "the user ID " + string(l.User)}} {
		other, ok, err := ro.first(unique[0])
		if err != nil {
			return fsm.Result{}, err
		}
		if ok && other.ID != l.ID {
			return fsm.Refuse(chat.Exists, unique[1]+" already belongs to the provisioned user with ID "+other.ID.String()), nil
		}
	}
	return fsm.Result{}, nil
}

func (ro roster) add(w fsm.Writer, l *Record, counts *rosterCounts) error {
	counts.records++
	err := set(w, ro.numbered(rosterRecord, l.Number), fsm.Write(nil, *l))
	for _, term := range l.allTerms() {
		err = cmp.Or(err, set(w, ro.termKey(term, l.Number), fsm.Write(nil, count{l.Number})))
	}
	block := ro.numbered(rosterBlock, l.Number/recordsPerBlock)
	n, unread := findCount(w, block)
	return cmp.Or(err, unread, set(w, block, fsm.Write(nil, count{n + 1})))
}

func (ro roster) drop(w fsm.Writer, l *Record, counts *rosterCounts) error {
	counts.records--
	err := w.Delete(ro.numbered(rosterRecord, l.Number))
	for _, term := range l.allTerms() {
		err = cmp.Or(err, w.Delete(ro.termKey(term, l.Number)))
	}
	block := ro.numbered(rosterBlock, l.Number/recordsPerBlock)
	n, unread := findCount(w, block)
	if n <= 1 {
		return cmp.Or(err, unread, w.Delete(block))
	}
	return cmp.Or(err, set(w, block, fsm.Write(nil, count{n - 1})))
}

func endOrder(tx *fsm.Tx, c EndOrder) (fsm.Result, error) {
	key := rosterOf(tx.W, tx.Group, c.Roster).key(rosterOrder, []byte(c.User)...)
	o, ok, err := find[Order](tx.W, key)
	if err != nil || !ok || o.Stamp != c.Stamp {
		return fsm.Result{}, err
	}
	if o.Gone { // earlier orders contained the user's name and email address
		tx.Erase(key, key)
	}
	return fsm.Result{}, tx.W.Delete(key)
}

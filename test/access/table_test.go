package access

import (
	"strings"
	"testing"
)

// What everybody may do with a conversation of six entries. A cell holds ok, or the entries
// that come, or the code of the refusal. Where there is no conversation, everybody is a
// stranger to it.
//
//   - back: a writer who was removed by entry 3 and added again by entry 5
//   - former: a writer who was removed by entry 3
//   - visitor: somebody who never was a member of an open channel
const everywhere = `
                 owner          admin          writer         reader         back           former    stranger  visitor

history          1-6            1-6            1-6            1-6            1-3,5-6        3-3       not_found 1-6
long poll        nothing        nothing        nothing        nothing        nothing        nothing   not_found nothing
subscribe        1-6            1-6            1-6            1-6            1-3,5-6        not_found not_found 1-6
info             ok             ok             ok             ok             ok             not_found not_found ok
list members     ok             ok             ok             ok             ok             not_found not_found ok
proof            ok             ok             ok             ok             ok             invalid   not_found ok
proof of 6       ok             ok             ok             ok             ok             invalid   not_found ok

send             ok             ok             ok             forbidden      ok             not_found not_found forbidden
messages         1-6            1-6            1-6            1-6            1-3,5-6        3-3       not_found 1-6
edit             ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
react            ok             ok             ok             forbidden      ok             not_found not_found forbidden
add emoji        ok             ok             ok             forbidden      ok             not_found not_found forbidden
remove emoji     ok             ok             ok             ok             ok             invalid   not_found forbidden
erase            ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
who reacted      ok             ok             ok             ok             ok             not_found not_found ok
no preview       ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
forward 6        ok             ok             ok             forbidden      ok             not_found not_found forbidden
thread of 6      6-6            6-6            6-6            6-6            6-6            invalid   not_found 6-6
pins             nothing        nothing        nothing        nothing        nothing        nothing   not_found nothing
pin for all      ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
unpin            invalid        invalid        forbidden      forbidden      forbidden      not_found not_found forbidden
upload           ok             ok             ok             forbidden      ok             not_found not_found forbidden
report           ok             ok             ok             ok             ok             not_found not_found ok
erase all        ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden

timeline         1-6            1-6            1-6            1-6            1-3,5-6        3-3       not_found 1-6
answers          nothing        nothing        nothing        nothing        nothing        nothing   not_found nothing
reacted          nothing        nothing        nothing        nothing        nothing        nothing   not_found nothing
answer 6         ok             ok             ok             forbidden      ok             not_found not_found forbidden
following 6      ok             ok             ok             ok             ok             invalid   not_found ok
follow 6         ok             ok             ok             ok             ok             not_found not_found forbidden
see 6            ok             ok             ok             ok             ok             not_found not_found forbidden
unfollow 6       ok             ok             ok             ok             ok             not_found not_found forbidden
read threads     ok             ok             ok             ok             ok             not_found not_found forbidden
read reacted     ok             ok             ok             ok             ok             not_found not_found forbidden
only mentions    ok             ok             ok             ok             ok             ok        not_found not_found

read to 6        ok             ok             ok             ok             ok             ok        ok        ok
see who read     ok             ok             ok             ok             ok             not_found not_found forbidden
pin              ok             ok             ok             ok             ok             ok        not_found not_found
mute             ok             ok             ok             ok             ok             ok        not_found not_found
block            invalid        invalid        invalid        invalid        invalid        invalid   invalid   invalid

add a reader     ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
add an admin     ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
add a member     already_member already_member already_member already_member already_member not_found not_found forbidden
remove a writer  ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
remove an admin  ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
remove a former  not_member     not_member     not_member     not_member     not_member     not_found not_found forbidden
change a role    ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
hand over        ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
leave            last_owner     ok             ok             ok             ok             not_found not_found forbidden

ban a writer     ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
ban an admin     ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
unban            invalid        invalid        forbidden      forbidden      forbidden      not_found not_found forbidden
restrict         ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
restrict admin   forbidden      forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
unrestrict       invalid        invalid        forbidden      forbidden      forbidden      not_found not_found forbidden
list bans        ok             ok             forbidden      forbidden      forbidden      forbidden not_found forbidden
link of a user   ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
revoke a link    ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden

rename           ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
set the topic    ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
slow down        ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
set a picture    ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
no picture       ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
invite           ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
add a webhook    ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
list webhooks    ok             ok             forbidden      forbidden      forbidden      forbidden not_found forbidden
delete           ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
show history     ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
share history    ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
members invite   ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
members use all  ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
set data         ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
join             already_member already_member already_member already_member already_member not_found not_found forbidden
accept           already_member already_member already_member already_member already_member ok        ok        ok
accept a guess   already_member already_member already_member already_member already_member not_found not_found not_found
`

const groups = everywhere + `
call everyone    ok             ok             ok             forbidden      ok             not_found not_found forbidden
list             invalid        invalid        forbidden      forbidden      forbidden      not_found not_found forbidden
open             invalid        invalid        forbidden      forbidden      forbidden      not_found not_found forbidden
`

const channels = everywhere + `
call everyone    ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
open             ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
list             ok             forbidden      forbidden      forbidden      forbidden      not_found not_found forbidden
close            ok             ok             forbidden      forbidden      forbidden      not_found not_found forbidden
`

// The history of a public channel is not hidden, so its admins reveal nothing.
var openChannels = strings.NewReplacer(
	"open             ok             forbidden", "open ok ok", "list             ok             forbidden", "list ok ok",
).Replace(channels)

// A group in which members may invite, and in which the writer wes is restricted.
const restrictedGroups = `
                 writer

info             ok
send             forbidden
forward 6        forbidden
answer 6         forbidden
call everyone    forbidden
react            forbidden
add emoji        forbidden
upload           forbidden
invite           forbidden
add a reader     forbidden
report           ok
leave            ok
`

// A channel in the directory in which members may invite and use @all.
const listedChannels = `
                 admin          writer         reader         former         visitor

history          1-6            1-6            1-6            1-6            1-6
join             already_member already_member already_member ok             ok
send             ok             ok             forbidden      forbidden      forbidden
call everyone    ok             ok             forbidden      forbidden      forbidden
invite           ok             ok             forbidden      forbidden      forbidden
add a reader     ok             ok             forbidden      forbidden      forbidden
add an admin     forbidden      forbidden      forbidden      forbidden      forbidden
remove a writer  ok             forbidden      forbidden      forbidden      forbidden
close            ok             forbidden      forbidden      forbidden      forbidden
`

// A group in which only admins may use @all, and whose history is visible to new members from entry 2 on.
const sharedGroups = `
                 admin          writer         back           former         stranger

history          1-6            1-6            1-6            3-3            not_found
subscribe        1-6            1-6            1-6            not_found      not_found
call everyone    ok             forbidden      forbidden      not_found      not_found
hide history     ok             forbidden      forbidden      not_found      not_found
`

// The same with a direct conversation. The blocker takes no messages of the blocked one.
const directs = `
                 peer          blocker       blocked       stranger

history          1-6           1-6           1-6           not_found
long poll        nothing       nothing       nothing       not_found
subscribe        1-6           1-6           1-6           not_found
info             ok            ok            ok            not_found
proof            ok            ok            ok            not_found
send             ok            ok            forbidden     not_found
messages         1-6           1-6           1-6           not_found
react            ok            ok            forbidden     not_found
thread of 6      6-6           6-6           6-6           not_found
pins             nothing       nothing       nothing       not_found
pin for all      ok            ok            forbidden     not_found
report           ok            ok            ok            not_found
erase all        forbidden     forbidden     forbidden     not_found
read to 6        ok            ok            ok            ok
see who read     ok            ok            ok            not_found
pin              ok            ok            ok            not_found
mute             ok            ok            ok            not_found
add a reader     fixed_members fixed_members fixed_members not_found
remove a writer  fixed_members fixed_members fixed_members not_found
change a role    fixed_members fixed_members fixed_members not_found
leave            fixed_members fixed_members fixed_members not_found
rename           invalid       invalid       invalid       not_found
show history     invalid       invalid       invalid       not_found
set data         ok            ok            forbidden     not_found
set a picture    invalid       invalid       invalid       not_found
invite           fixed_members fixed_members fixed_members not_found
add a webhook    invalid       invalid       invalid       not_found
delete           invalid       invalid       invalid       not_found
accept           already_member already_member already_member not_found
block            ok            ok            ok            not_found
`

// row is what each role gets for one verb.
type row struct {
	verb string
	want map[string]string
}

// parse reads a table: words, separated by blanks, under a line that names the roles.
func parse(t *testing.T, table string) (roles []string, rows []row) {
	t.Helper()
	for line := range strings.Lines(table) {
		cells := strings.Fields(line)
		switch {
		case len(cells) == 0:
			continue
		case roles == nil:
			roles = cells
			continue
		case len(cells) <= len(roles):
			t.Fatalf("too few cells in %q", line)
		}
		r := row{verb: strings.Join(cells[:len(cells)-len(roles)], " "), want: map[string]string{}}
		for i, role := range roles {
			r.want[role] = cells[len(cells)-len(roles)+i]
		}
		rows = append(rows, r)
	}
	return roles, rows
}

package described

// The scripts build on each other. [world.run] explains their syntax.

const signUp = `
	op GET admin/users
	op GET admin/conversations
	op GET admin/audit
	invite = op POST admin/invitations {"ttl_seconds":3600}
	ann = - POST register {"user":"ann","password":"$password","name":"Ann","device_name":"Laptop","invitation":"${invite.invitation}"}
	ann GET feed
	ann POST conversations {"conv":"room","kind":"channel","title":"Room","policy":"all","data":{"a":[1,null]}}
	app = op POST admin/app-token`

const lists = `
	- GET sign-in
	- GET frontends
	ann GET me
	ann GET password
	ann GET sessions
	ann GET profile
	ann GET settings
	ann GET contacts
	ann GET addresses
	ann GET do-not-disturb
	ann GET devices/${ann.device}/push
	ann GET account/files
	ann GET users/ann
	ann GET users?ids=bob,bot,ida
	ann GET users/bob/conversations
	ann GET people?q=bo
	ann GET presence?users=ann,bob
	ann GET presence?users=ann,bob&do_not_disturb=true
	ann GET threads
	ann GET feed
	ann GET feed?limit=1
	ann GET feed?unread=true&kind=group&convs=room&data=%7B%7D
	ann GET feed?name=room&channel_archived=true
	ann GET feed?entries=3&sealed=true
	ann GET drafts
	ann GET scheduled
	ann GET search?q=tea
	ann GET search?q=tea&limit=1
	ann GET search?q=teas+-has:file&operators=true&languages=en
	ann GET mentions
	ann GET channels
	ann GET $room
	ann GET $room/entries?limit=200
	ann GET $room/messages
	ann GET $room/timeline
	ann GET $room/answers
	ann GET $room/reacted
	ann GET $room/pins
	ann GET $room/members
	ann GET $room/members?q=nobody
	ann GET $room/marks
	ann GET $room/proof?seq=1
	ann GET $room/proof?from_size=1
	ann GET $room/invitations
	ann GET $room/incoming
	ann GET $room/restrictions
	app GET me
	app GET $room
	op GET admin/status
	op GET admin/series
	op GET admin/events
	op GET admin/audit
	op GET admin/files
	op GET admin/certs
	op GET admin/join-tokens
	op GET admin/users
	op GET admin/users?limit=1
	op GET admin/users/sessions?user=ann
	op GET admin/conversations
	op GET admin/conversations?limit=1
	op GET admin/conversations/room
	op GET admin/channels
	op GET admin/reports
	op GET admin/reports?state=resolved
	op GET admin/changes
	op GET admin/webhooks
	op GET admin/scim/groups`

const accounts = `
	- GET openapi.json
	op POST admin/changes/enable
	start = app POST changes {}
	op PUT admin/webhooks/all {"url":"$site/all","types":["message"],"lanes":2}
	link = ann POST $room/invitations {"uses":5,"expires":$later,"guest":false}
	- POST invitation {"join":"room/${link.code}"}
	bob = - POST register {"user":"bob","password":"$password","name":"Bob","join":"room/${link.code}"}
	sue POST $room/accept {"code":"${link.code}"}
	op POST admin/users {"user":"eve","ticket":true}
	op GET admin/users/sessions?user=eve
	ticket = op POST admin/users/reset {"user":"eve","ticket":true}
	eve = - POST ticket {"ticket":"${ticket.ticket}","new_password":"$password"}
	eve = - POST refresh {"refresh_token":"${eve.refresh_token}"}
	op POST admin/users {"user":"bot","bot":true,"key_name":"ci","scopes":["read"]}
	op GET admin/users/sessions?user=bot
	op POST admin/users {"user":"root","password":"$password","admin":true}
	- POST admin/observe {"user":"root","password":"$password"}
	root = - POST login {"user":"root","password":"$password"}
	root GET me
	- POST login {"user":"ann","password":"$password","device":"phone"}
	ann PUT profile {"name":"Ann","about":"Tea"}
	ann PUT profile/data {"data":{"team":"a"}}
	ann PUT profile/status {"emoji":"🍵","text":"Away","expires_ms":$later}
	bob PUT profile/status {"text":"Here"}
	ann PUT do-not-disturb {"until_ms":$later,"schedule":{"zone":"UTC","days":[1],"start":"22:00","end":"07:00"}}
	ann PUT settings/theme {"dark":true}
	ann PUT settings/list [1,null]
	ann PUT contacts/bob {"name":"Bobby"}
	ann PUT addresses/ann@example.org
	ann PUT devices/${ann.device}/push {"kind":"hook","endpoint":"$tls/push","secret":"$password","notices":true,"locale":"de"}`

const preview = `ann POST previews {"url":"$site/"}`

const messages = `
	ann PATCH $room {"topic":"Tea","open":true,"listed":true,"retention_ms":8640000000,"invite":"members"}
	op POST admin/channels/listed {"conv":"room","listed":true}
	op POST admin/channels/default {"conv":"room","default":true}
	eve POST $room/join
	ann POST $room/members {"changes":[{"user":"bot","role":"reader"}]}
	ann POST $room/members {"changes":[{"user":"bob","role":"admin"}]}
	m = ann POST $room/messages {"text":"tea $site/","preview":"$site/","data":{"n":1},"content_type":"text/markdown"}
	ann GET $room/messages/${m.seq}/reactions
	ann GET $room/messages/${m.seq}/thread
	bob GET $room/messages/${m.seq}/follow
	reply = bob POST $room/messages {"text":"tea @ann","target":${m.seq},"only":"thread","mentions":["ann"]}
	sue POST $room/messages {"text":"more tea","target":${m.seq}}
	bob PATCH $room/messages/${reply.seq} {"text":"green tea @ann","mentions":["ann"]}
	bob POST $room/messages {"text":"@all","everyone":"all"}
	ann POST $room/typing
	offer = ann POST $room/messages {"text":"Milk?","buttons":[{"label":"Yes","value":"y","style":"primary"}]}
	bob POST $room/messages {"text":"Yes","click":"y","target":${offer.seq}}
	ann PATCH $room/messages/${offer.seq} {"text":"Sugar?","buttons":[{"label":"No","value":"n"}]}
	poll = ann POST $room/messages {"text":"When?","poll":{"options":["Now","Later"]}}
	bob PUT $room/messages/${poll.seq}/reaction {"text":"1️⃣"}
	ann POST $room/messages/${poll.seq}/close
	bob POST $room/messages {"text":"@bot /brew green","mentions":["bot"]}
	bot PUT profile/commands {"commands":[{"name":"brew","usage":"[tea]","about":"Makes tea"}]}
	ann GET users/bot
	bob GET $room/messages?current=true
	bob GET $room/entries?current=true
	bob PUT $room/messages/${m.seq}/reaction {"text":"👍"}
	ann PUT $room/messages/${m.seq}/reaction {"text":"👍"}
	ann PUT $room/messages/${m.seq}/pin
	ann PUT $room/messages/${m.seq}/seen
	ann PUT $room/messages/${m.seq}/follow
	ann GET $room/messages/${m.seq}/follow
	ann GET $room/messages/${m.seq}/reactions?limit=1
	ann GET $room/messages/${m.seq}/thread
	ann POST $room/answers/read {"read":${reply.seq},"target":${m.seq}}
	ann POST $room/reacted/read {"read":${reply.seq},"target":${m.seq}}
	bob POST marks {"marks":[{"conv":"room","read":${m.seq}}]}
	direct = ann POST conversations {"kind":"direct","to":"bob"}
	ann POST conversations/${direct.conv}/messages {"forward":{"conv":"room","seq":${m.seq}}}
	bob GET conversations/${direct.conv}
	ann PATCH feed/room {"pinned":true,"notify":"mentions","muted_until":$later}
	draft = ann PUT drafts/room {"text":"later","reply":${m.seq}}
	reminder = ann POST scheduled {"kind":"reminder","conv":"room","target":${m.seq},"due_ms":$later}
	ann PUT scheduled/${reminder.id} {"kind":"message","conv":"room","text":"later","due_ms":$later,"version":1}
	ann GET scheduled/${reminder.id}
	ann GET $room/events
	ann GET $room/live
	ann GET $room/live/older?floor=100
	ann GET live
	ann GET live/older?floor=9000000000000
	ann GET $room/entries?after=1000
	ann GET search?q=tea until green`

const attachments = `
	- OPTIONS files/room
	- OPTIONS files/room/${upload.file}
	ann DELETE files/room/${upload.file}
	ann POST $room/messages {"attachments":[{"file":"${file.file}","name":"tea.png","alt":"Tea"}]}
	bob GET files/room/${file.file}
	bob HEAD files/room/${file.file}
	bob GET files/room/${file.file}/preview
	bob POST files/room/${file.file}/link
	bob PUT files/cookie
	bob DELETE files/cookie
	bob GET users/ann/picture
	bob GET $room/picture
	- POST invitation {"join":"room/${link.code}"}
	op POST admin/users/import {"users":[{"user":"ida","origin":"slack:1","name":"Ida"},{"user":"ann","origin":"slack:2"}]}
	op POST admin/users/import {"users":[{"user":"ida","origin":"slack:1"}],"dry_run":true}
	op POST admin/users/import {"users":[{"user":"ida","origin":"slack:1","name":"Ida B","email":"ida@example.org","as_of":1,"latest":true}]}
	op POST admin/users/import {"users":[{"user":"ann","origin":"slack:2","alias":true}]}
	op POST admin/users/import {"users":[{"user":"ida","origin":"slack:1","picture":{"id":"1"}}],"dry_run":true}
	op GET admin/users/import
	op POST admin/users/link {"user":"ida"}
	op POST admin/import/old {"source":"s","entries":[{"type":"create","time":1,"sender":"ida","kind":"group","members":[{"user":"ann","role":"writer"}]}]}`

const integrations = `
	op POST admin/import/old {"source":"s","after":1,"last":true,"entries":[{"type":"message","time":2,"sender":"ida","text":"old tea"}]}
	ann GET conversations/old/entries until !import
	op POST admin/import/old {"source":"s","after":2,"extend":true,"as_of":3,"entries":[{"type":"message","time":1,"sender":"ida","text":"late","ref":1}]}
	op POST admin/import/old {"source":"s","after":3,"extend":true,"entries":[{"type":"settings","time":1,"sender":"ida","title":"Old","set":["title"]}]}
	op GET admin/import
	op GET admin/import/old?after=0
	app POST $room/messages {"text":"tea from the application"}
	hook = ann POST $room/incoming {"name":"Alerts"}
	- POST ${hook.path} {"text":"tea from a webhook","username":"Kettle"}
	scim POST /scim/v2/Groups {"schemas":["urn:ietf:params:scim:schemas:core:2.0:Group"],"displayName":"Staff","members":[{"value":"${user.id}"}]}
	staff = op GET admin/scim/groups until Staff
	op POST admin/scim/map {"group":"${staff.groups.0.id}","conv":"old"}
	ann GET conversations/old/entries until !scim
	op POST admin/user-groups {"handle":"staff","scim_group":"Staff"}
	op GET admin/user-groups
	op GET admin/user-groups/staff
	op PATCH admin/user-groups/staff {"name":"Our staff","scim_group":"","anyone_can_mention":true,"add":["ann","nobody"],"remove":["bob"]}
	ann GET user-groups
	ann GET user-groups/staff
	ann GET $room/user-groups/staff
	op DELETE admin/user-groups/staff
	op POST admin/webhooks/all/rotate-secret {"overlap":"1h"}
	op POST admin/webhooks/all/resume {}
	op GET admin/export?conv=room`

const moderation = `
	spam = eve POST $room/messages {"text":"spam","data":{"a":1}}
	bob POST $room/messages/${spam.seq}/report {"reason":"Spam"}
	eve PATCH $room/messages/${spam.seq} {"text":"ham","data":{"a":2}}
	ann POST $room/messages/${spam.seq}/report {}
	cases = op GET admin/reports until Spam
	op POST admin/reports/resolve {"id":${cases.reports.0.id},"actions":["delete_message"],"reason":"Spam"}
	eve POST $room/messages {"text":"more spam"}
	ann PUT $room/restrictions/eve {"duration_ms":3600000,"reason":"Spam"}
	eve GET $room
	ann GET $room/restrictions
	ann DELETE $room/restrictions/eve
	ann PUT $room/bans/eve {"reason":"Spam"}
	app POST $room/erase {"user":"eve"}
	ann GET $room/entries until !erase
	eve GET feed`

// frames holds the fields of one request in each line.
const frames = `
	"type":"hello","sealed":true
	"type":"subscribe","conv":"room","from":1,"marks":true
	"type":"history","conv":"room","limit":200
	"type":"history","conv":"room","view":"messages"
	"type":"history","conv":"old"
	"type":"info","conv":"room"
	"type":"proof","conv":"room","seq":2
	"type":"thread","conv":"room","target":${m.seq}
	"type":"reactions","conv":"room","target":${m.seq}
	"type":"feed","entries":3
	"type":"search","text":"tea"
	"type":"drafts","follow_scheduled":true
	"type":"preview","url":"$site/"
	"type":"watch","users":["ann","bob"]`

const removals = `
	ann DELETE $room/bans/eve
	ann DELETE $room/messages/${m.seq}/preview
	ann DELETE $room/messages/${m.seq}/pin
	ann DELETE $room/messages/${m.seq}/follow
	ann DELETE $room/messages/${m.seq}
	ann DELETE $room/picture
	ann POST $room/incoming/${hook.id}/takeover
	ann GET account/incoming
	ann DELETE $room/incoming/${hook.id}
	links = ann GET $room/invitations
	ann DELETE $room/invitations/${links.invitations.0.id}
	ann DELETE profile/picture
	ann DELETE settings/theme
	ann DELETE contacts/bob
	ann DELETE addresses/ann@example.org
	ann DELETE devices/${ann.device}/push
	ann DELETE sessions/phone
	ann PUT profile/status {}
	ann PUT profile/data {"data":{}}
	ann PUT do-not-disturb {}
	ann PUT drafts/room {"base":${draft.drafts.0.version}}
	ann DELETE scheduled/${reminder.id}
	ann DELETE conversations/$team
	root POST password {"password":"$password","new_password":"another $password"}
	sue POST logout {"refresh_token":"${sue.refresh_token}"}
	eve POST unregister {"password":"$password"}
	op POST admin/scim/unmap {"group":"${staff.groups.0.id}","conv":"old"}
	op POST admin/users/sessions/end {"user":"bob","device":"${bob.device}"}
	op POST admin/users/admin {"user":"bob","roles":["backup"]}
	op POST admin/users/guest {"user":"bob","guest":false}
	op POST admin/users/disable {"user":"bob","disabled":true}
	op POST admin/users/delete {"user":"ida","erase":true}
	app POST changes {"cursor":"${start.cursor}","current":true} until "entries"
	op DELETE admin/webhooks/all
	op POST admin/changes/disable`

const groups = `
	op GET admin/debug?part=settings.json
	backup = op GET admin/backup
	op GET admin/backup?position=true
	op GET admin/backup/1
	op POST admin/backup/1 {"avoid":"n9"}
	op GET admin/backup/log/1?after=0&term=0&bytes=1000
	op POST admin/backup/progress {"cluster":"${backup.cluster}","archive":"a","indexes":[1,1],"saved":true,"full":true}
	op POST admin/upgrade {"level":${backup.level}}
	op POST admin/transfer {"group":1,"to":"n1"}
	op POST admin/groups/prefer-zone {"off":true}
	op POST admin/groups/move {"slot":0,"to":2}
	op POST admin/groups/pause
	op POST admin/groups/add {"count":1}
	op POST admin/groups/isolate {"conv":"room"}
	op POST admin/groups/balance
	op GET admin/status
	op POST admin/groups/release {"conv":"room"}
	op POST admin/groups/cancel
	op POST admin/groups/resume`

const cluster = `
	op GET admin/status until "f1"
	op GET admin/series
	op GET admin/events
	- GET frontends
	op POST admin/join-tokens/create {"hash":"$hash","ttl_seconds":3600,"node":"n3"}
	tokens = op GET admin/join-tokens
	op POST admin/join-tokens/revoke {"id":"${tokens.tokens.0.id}"}
	op POST admin/join-token {"hash":"$hash"}
	op POST admin/email/test {"to":"ann@example.org","locale":"de"}
	op POST admin/workspace {"name":"Acme","logo":"$logo"}
	- GET workspace
	- GET workspace/logo
	op POST admin/emoji {"name":"shipit","image":"$logo"}
	op GET emoji?names=shipit
	op GET emoji/shipit
	op POST admin/emoji/remove {"name":"shipit"}
	op POST admin/certs/enable
	op POST admin/certs/rotate-ca
	op GET admin/certs
	op POST admin/remove {"node":"n2"}
	op GET admin/status
	op POST admin/drain {"off":true}`

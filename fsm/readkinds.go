package fsm

// The values of [ReadHeader.Kind]. Nodes of different releases exchange them, so a number is never changed or reused.
// Package fsm/conv/reads serves a kind unless its comment names another package.
const (
	QueryEach            = 0 // shard/router
	QueryPage            = 1
	_                    = 2 // retired, but release 0.1.0 still interprets it
	QueryInfo            = 3
	QueryProof           = 4
	_                    = 5 // retired, but release 0.1.0 still interprets it
	_                    = 6 // retired, but release 0.1.0 still interprets it
	QueryMeta            = 7 // fsm/meta
	QueryFeed            = 8
	QueryMarks           = 9
	QueryMessages        = 10
	QueryTimeline        = 11
	QueryUser            = 12 // fsm/user
	QuerySearch          = 13 // service/search
	QuerySource          = 14
	QueryInvitation      = 15
	QueryAccesses        = 16
	QuerySharing         = 17
	QueryThread          = 18
	QueryPins            = 19
	QueryUnread          = 20
	QueryFollowing       = 21
	QueryReactors        = 22
	QueryFailedSignIns   = 23 // service/account
	QueryMembers         = 24
	QueryCommon          = 25
	QueryCircle          = 26
	QueryHeld            = 27
	QueryUserSearch      = 28 // service/account/usersearch
	QueryFile            = 30
	QueryGallery         = 31
	QueryFileUsage       = 32
	QueryPicture         = 33
	QueryFates           = 34
	QueryKeys            = 35
	QueryConversations   = 47
	QueryErasure         = 48
	QuerySent            = 49
	QueryDirectory       = 58 // service/channels
	QueryChannel         = 59
	QueryRestrictions    = 65
	QueryInviteLinks     = 66
	QueryDuties          = 67
	QueryRanking         = 68
	QueryMentioners      = 69
	QueryCases           = 70
	QueryRestrictedIn    = 71
	QueryWebhook         = 72
	QueryWebhooks        = 73
	QueryGrants          = 83
	QueryAccounts        = 84 // service/account/usersearch
	QueryRoster          = 90
	QueryRoles           = 91
	QueryMemberKeys      = 92
	QueryBlocked         = 93
	QueryMissed          = 97
	QueryImports         = 105
	QueryImportLog       = 106
	QueryChanges         = 220 // fsm/changes
	QueryChangeEnds      = 221 // fsm/changes
	QueryChangeBacklog   = 222 // fsm/changes
	QueryClusterWebhooks = 223 // fsm/webhook
)

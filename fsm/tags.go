package fsm

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/chatnode/chatnode/chat"
)

// Tag identifies the type of a command. It is the command's field number in the protobuf oneof that wraps every command. The
// command structs are defined in the packages of the state machines that apply them.
type Tag uint32

// The tags of all commands.
const (
	TagAppend        Tag = 1
	TagCreate        Tag = 2
	TagChangeMembers Tag = 3
	TagMarks         Tag = 4
	TagSetMark       Tag = 5
	TagPost          Tag = 6
	TagAct           Tag = 7
	TagAlter         Tag = 8
	TagTrim          Tag = 9
	TagReclaim       Tag = 240
	TagInvite        Tag = 10
	TagAccept        Tag = 11
	TagPin           Tag = 12
	TagDelete        Tag = 13
	TagCompose       Tag = 14
	TagSetPreview    Tag = 17
	TagFollow        Tag = 15
	TagRevise        Tag = 18
	TagCapitals      Tag = 19
	TagMoveFile      Tag = 21
	TagForgetObject  Tag = 22
	TagSetPicture    Tag = 23
	TagKey           Tag = 30
	TagCreatePrivate Tag = 31
	TagMarkThread    Tag = 40
	TagSetNotify     Tag = 41
	TagVacate        Tag = 42

	TagAlterWithPermissions  Tag = 43
	TagCreateWithPermissions Tag = 44
	TagCapitalsLevel4        Tag = 45
	TagReplacePreview        Tag = 46

	TagWithRightsLevel5 Tag = 84
	TagCapitalsLevel5   Tag = 85
	TagAlterLevel5      Tag = 86
	TagCreateLevel5     Tag = 87
	TagImportLevel5     Tag = 88
	TagReact            Tag = 89

	TagWithRightsLevel6 Tag = 94
	TagCapitalsLevel6   Tag = 95
	TagAlterLevel6      Tag = 96
	TagCreateLevel6     Tag = 97

	TagWithRights Tag = 47
	TagEraseAll   Tag = 48
	TagEraseBatch Tag = 49
	TagEraseUser  Tag = 50
	TagReport     Tag = 51

	TagRestrict       Tag = 65
	TagRetire         Tag = 66
	TagResolveCase    Tag = 67
	TagAppendLevel4   Tag = 54
	TagEditLevel4     Tag = 55
	TagSetProfileData Tag = 366

	TagSetAvailability Tag = 390

	TagSetEmoji Tag = 520

	TagEmailDue        Tag = 400
	TagEmailed         Tag = 401
	TagEmailCursor     Tag = 402
	TagSetEmailNotices Tag = 403

	TagQueueEmail     Tag = 430
	TagDequeueEmail   Tag = 431
	TagSaveEmailUsage Tag = 432

	TagSetWorkspace Tag = 510

	TagSaveScheduled   Tag = 470
	TagCancelScheduled Tag = 471
	TagClaimScheduled  Tag = 472
	TagSettleScheduled Tag = 473

	TagUseListIndex    Tag = 130
	TagTrackLists      Tag = 250
	TagSettleLists     Tag = 251
	TagRestLists       Tag = 252
	TagUpdateListIndex Tag = 440

	TagAddAlias     Tag = 404
	TagFollowExport Tag = 405
	TagJoin         Tag = 58
	TagSetDefault   Tag = 59
	TagOnboarded    Tag = 367

	TagDropRestriction Tag = 68

	TagReject        Tag = 72
	TagCreateWebhook Tag = 73
	TagRevokeWebhook Tag = 74
	TagPostWebhook   Tag = 75
	TagImport        Tag = 78
	TagImportAccount Tag = 385

	TagTakeOverWebhook Tag = 76

	TagProbe Tag = 99 // used only by upgrade tests and never part of a release; see conv.Probe

	TagBootstrap    Tag = 100
	TagJoinNode     Tag = 101
	TagUpdateNode   Tag = 102
	TagSetNodeState Tag = 103
	TagRemoveNode   Tag = 104
	TagSetReplicas  Tag = 105
	TagSetToken     Tag = 106
	TagClaimAdmin   Tag = 107
	TagAudit        Tag = 108
	TagCreateToken  Tag = 109
	TagRevokeToken  Tag = 110
	TagAddAuthority Tag = 111
	TagAdvanceTrust Tag = 115

	TagBeginMove    Tag = 120
	TagAbortMove    Tag = 121
	TagSwitchMove   Tag = 122
	TagEndMove      Tag = 123
	TagPauseMoves   Tag = 124
	TagAddGroups    Tag = 126
	TagReserveGroup Tag = 127
	TagReleaseGroup Tag = 128
	TagSteerBalance Tag = 129

	TagRaiseLevel Tag = 200
	TagBackfill   Tag = 201
	TagPushCursor Tag = 202

	TagAttempt        Tag = 230
	TagForgetRequests Tag = 231

	TagBeginSlots    Tag = 210
	TagAdvanceSlots  Tag = 211
	TagImportRows    Tag = 212
	TagActivateSlots Tag = 213
	TagDropRows      Tag = 214

	TagIndexSenders    Tag = 247
	TagBackfillAuthors Tag = 248

	TagEnableChanges Tag = 220
	TagTrimChanges   Tag = 221
	TagPutWebhook    Tag = 380
	TagDeleteWebhook Tag = 381
	TagRotateWebhook Tag = 382
	TagResumeWebhook Tag = 383
	TagSaveWebhook   Tag = 384

	TagRegister       Tag = 300
	TagChangeAccount  Tag = 301
	TagSetProfile     Tag = 302
	TagSetSetting     Tag = 303
	TagOpenSession    Tag = 304
	TagRenewSession   Tag = 305
	TagEndSession     Tag = 306
	TagSetContact     Tag = 307
	TagDeleteUser     Tag = 308
	TagMakeTicket     Tag = 309
	TagTouch          Tag = 310
	TagSetTarget      Tag = 311
	TagDue            Tag = 312
	TagBulkDue        Tag = 392
	TagPushed         Tag = 313
	TagSetHandle      Tag = 314
	TagHookCursor     Tag = 315
	TagClaimHandle    Tag = 320
	TagFreeHandle     Tag = 321
	TagSetUserPicture Tag = 340
	TagSaveDraft      Tag = 326
	TagSetRecord      Tag = 360
	TagEndOrder       Tag = 361
	TagSetActive      Tag = 362

	TagEraseAccount Tag = 363
	TagSyncMembers  Tag = 83
	TagChangeGroup  Tag = 370
	TagMapGroup     Tag = 371
	TagEndSync      Tag = 372

	TagAddAddress    Tag = 393
	TagVerifyAddress Tag = 394
	TagResetPassword Tag = 395

	TagSetIdentity      Tag = 350
	TagMakeLinkedTicket Tag = 351
	TagBeginCheck       Tag = 352
	TagEndCheck         Tag = 353
	TagEndLinked        Tag = 354
	TagSupersedeLink    Tag = 355
	TagSetDisabled      Tag = 391
	TagLinksRevoked     Tag = 415
)

// commands lists every command with its feature level and its scope, which determines how the command is routed. If a tag is
// missing here, or has no level or no scope, [Split] rejects the tag as unknown, and so no other code accepts it. Every command must
// also be classified in package fsm/late.
var commands = [...]struct {
	since Level // the feature level that introduced the command
	about scope // how the command is routed to a Raft group
}{
	TagAppend:        {Level1, keyed},
	TagCreate:        {Level1, keyed},
	TagChangeMembers: {Level1, keyed},
	TagMarks:         {Level2, keyed},
	TagSetMark:       {Level2, keyed},
	TagPost:          {Level2, keyed},
	TagAct:           {Level2, keyed},
	TagAlter:         {Level2, keyed},
	TagTrim:          {Level2, keyed},
	TagReclaim:       {Level5, keyed},
	TagReact:         {Level5, keyed},
	TagInvite:        {Level2, keyed},
	TagAccept:        {Level2, keyed},
	TagPin:           {Level2, keyed},
	TagDelete:        {Level2, keyed},
	TagCompose:       {Level3, keyed},
	TagSetPreview:    {Level3, keyed},
	TagFollow:        {Level3, keyed},
	TagRevise:        {Level3, keyed},
	TagCapitals:      {Level3, keyed},
	TagMoveFile:      {Level3, wholeGroup},
	TagForgetObject:  {Level3, wholeGroup},
	TagSetPicture:    {Level3, keyed},
	TagKey:           {Level3, keyed},
	TagCreatePrivate: {Level3, keyed},
	TagMarkThread:    {Level3, keyed},
	TagSetNotify:     {Level3, keyed},
	TagVacate:        {Level3, keyed},
	TagProbe:         {(levelNewest + 1) * levelsAhead, keyed},

	TagAlterWithPermissions:  {Level4, keyed},
	TagCreateWithPermissions: {Level4, keyed},
	TagCapitalsLevel4:        {Level4, keyed},
	TagReplacePreview:        {Level4, keyed},

	TagWithRightsLevel5: {Level5, keyed},
	TagCapitalsLevel5:   {Level5, keyed},
	TagImportLevel5:     {Level5, keyed},
	TagAlterLevel5:      {Level5, keyed},
	TagCreateLevel5:     {Level5, keyed},

	TagWithRights:   {Level4, keyed},
	TagEraseAll:     {Level4, keyed},
	TagEraseBatch:   {Level4, keyed},
	TagEraseUser:    {Level4, keyed},
	TagReport:       {Level4, keyed},
	TagEraseAccount: {Level4, keyed},

	TagRestrict:       {Level4, keyed},
	TagRetire:         {Level4, keyed},
	TagResolveCase:    {Level4, keyed},
	TagAppendLevel4:   {Level4, keyed},
	TagEditLevel4:     {Level4, keyed},
	TagSetProfileData: {Level4, keyed},

	TagSetAvailability: {Level4, keyed},

	TagSetEmoji: {Level6, keyed},

	TagEmailDue:        {Level5, keyed},
	TagEmailed:         {Level5, keyed},
	TagEmailCursor:     {Level5, wholeGroup},
	TagSetEmailNotices: {Level5, keyed},

	TagWithRightsLevel6: {Level6, keyed},
	TagCapitalsLevel6:   {Level6, keyed},
	TagAlterLevel6:      {Level6, keyed},
	TagCreateLevel6:     {Level6, keyed},

	TagQueueEmail:     {Level6, keyed},
	TagDequeueEmail:   {Level6, keyed},
	TagSaveEmailUsage: {Level6, keyed},

	TagSetWorkspace: {Level6, keyed},

	TagSaveScheduled:   {Level6, keyed},
	TagCancelScheduled: {Level6, keyed},
	TagClaimScheduled:  {Level6, keyed},
	TagSettleScheduled: {Level6, keyed},

	TagUseListIndex:    {Level6, wholeGroup},
	TagTrackLists:      {Level6, wholeGroup},
	TagSettleLists:     {Level6, wholeGroup},
	TagRestLists:       {Level6, wholeGroup},
	TagUpdateListIndex: {Level6, wholeGroup},

	TagAddAlias:     {Level5, keyed},
	TagFollowExport: {Level5, keyed},
	TagJoin:         {Level4, keyed},
	TagSetDefault:   {Level4, keyed},
	TagOnboarded:    {Level4, keyed},

	TagDropRestriction: {Level4, keyed},

	TagReject:        {Level4, keyed},
	TagCreateWebhook: {Level4, keyed},
	TagRevokeWebhook: {Level4, keyed},
	TagPostWebhook:   {Level4, keyed},
	TagImport:        {Level4, keyed},
	TagImportAccount: {Level4, keyed},

	TagTakeOverWebhook: {Level7, keyed},

	TagBootstrap:    {Level1, wholeGroup},
	TagJoinNode:     {Level1, wholeGroup},
	TagUpdateNode:   {Level1, wholeGroup},
	TagSetNodeState: {Level1, wholeGroup},
	TagRemoveNode:   {Level1, wholeGroup},
	TagSetReplicas:  {Level1, wholeGroup},
	TagSetToken:     {Level1, wholeGroup},
	TagClaimAdmin:   {Level2, wholeGroup},
	TagAudit:        {Level3, wholeGroup},
	TagCreateToken:  {Level3, wholeGroup},
	TagRevokeToken:  {Level3, wholeGroup},
	TagAddAuthority: {Level3, wholeGroup},
	TagAdvanceTrust: {Level3, wholeGroup},

	TagBeginMove:    {Level3, wholeGroup},
	TagAbortMove:    {Level3, wholeGroup},
	TagSwitchMove:   {Level3, wholeGroup},
	TagEndMove:      {Level3, wholeGroup},
	TagPauseMoves:   {Level3, wholeGroup},
	TagAddGroups:    {Level3, wholeGroup},
	TagReserveGroup: {Level3, wholeGroup},
	TagReleaseGroup: {Level3, wholeGroup},
	TagSteerBalance: {Level3, wholeGroup},

	TagRaiseLevel: {Level1, wholeGroup},
	TagBackfill:   {Level2, wholeGroup},
	TagPushCursor: {Level2, wholeGroup},

	TagAttempt:        {Level5, wholeGroup}, // [KeyOf] returns the routing key of the command inside it
	TagForgetRequests: {Level5, wholeGroup},

	TagBeginSlots:    {Level3, wholeGroup},
	TagAdvanceSlots:  {Level3, wholeGroup},
	TagImportRows:    {Level3, wholeGroup},
	TagActivateSlots: {Level3, wholeGroup},
	TagDropRows:      {Level3, wholeGroup},

	TagIndexSenders:    {Level5, keyed},
	TagBackfillAuthors: {Level5, wholeGroup},

	TagEnableChanges: {Level4, wholeGroup},
	TagTrimChanges:   {Level4, wholeGroup},
	TagPutWebhook:    {Level4, keyed},
	TagDeleteWebhook: {Level4, keyed},
	TagRotateWebhook: {Level4, keyed},
	TagResumeWebhook: {Level4, keyed},
	TagSaveWebhook:   {Level4, keyed},

	TagRegister:       {Level2, keyed},
	TagChangeAccount:  {Level2, keyed},
	TagSetProfile:     {Level2, keyed},
	TagSetSetting:     {Level2, keyed},
	TagOpenSession:    {Level2, keyed},
	TagRenewSession:   {Level2, keyed},
	TagEndSession:     {Level2, keyed},
	TagSetContact:     {Level2, keyed},
	TagDeleteUser:     {Level2, keyed},
	TagMakeTicket:     {Level2, keyed},
	TagSetHandle:      {Level2, keyed},
	TagTouch:          {Level2, keyed},
	TagSetTarget:      {Level2, keyed},
	TagDue:            {Level2, keyed},
	TagBulkDue:        {Level5, keyed},
	TagPushed:         {Level2, keyed},
	TagHookCursor:     {Level2, keyed},
	TagClaimHandle:    {Level2, keyed},
	TagFreeHandle:     {Level2, keyed},
	TagSetUserPicture: {Level3, keyed},
	TagSaveDraft:      {Level3, keyed},
	TagSetRecord:      {Level3, keyed},
	TagEndOrder:       {Level3, keyed},
	TagSetActive:      {Level3, keyed},
	TagSetDisabled:    {Level5, keyed},

	TagSyncMembers: {Level4, keyed},
	TagChangeGroup: {Level4, keyed},
	TagMapGroup:    {Level4, keyed},
	TagEndSync:     {Level4, keyed},

	TagAddAddress:    {Level5, keyed},
	TagVerifyAddress: {Level5, keyed},
	TagResetPassword: {Level5, keyed},

	TagSetIdentity:      {Level3, keyed},
	TagMakeLinkedTicket: {Level3, keyed},
	TagBeginCheck:       {Level3, keyed},
	TagEndCheck:         {Level3, keyed},
	TagEndLinked:        {Level3, keyed},
	TagSupersedeLink:    {Level4, keyed},
	TagLinksRevoked:     {Level6, keyed},
}

// scope determines how a command is routed to a Raft group.
type scope uint8

const (
	keyed      scope = 1 // field 1 of the command is a conversation or user ID, whose slot determines the Raft group
	wholeGroup scope = 2 // the command has no routing key and applies to the Raft group that it is sent to
)

// LevelOf returns the feature level that introduced a command tag, or 0 if this binary does not know the tag.
func LevelOf(tag Tag) Level {
	if tag >= Tag(len(commands)) || commands[tag].about == 0 {
		return 0
	}
	return commands[tag].since
}

// Keyed reports whether field 1 of the command is the conversation or user ID that routes it.
func (t Tag) Keyed() bool { return LevelOf(t) != 0 && commands[t].about == keyed }

// Creates reports whether the command creates an unencrypted conversation, or one with settings.
func (t Tag) Creates() bool {
	return t == TagCreate || t == TagCreateWithPermissions || t == TagCreateLevel5 || t == TagCreateLevel6
}

// KeyOf returns the routing key of an encoded command: the conversation or user ID that determines the command's Raft group. A
// command that applies to a whole Raft group has no routing key, and isKeyed is then false.
func KeyOf(cmd []byte) (key string, isKeyed bool, err error) {
	tag, body, err := Split(cmd)
	if tag == TagAttempt {
		c, err := readAttempt(body)
		if err != nil {
			return "", false, err
		}
		return KeyOf(c.Command)
	}
	if err != nil || commands[tag].about == wholeGroup {
		return "", false, err
	}
	f := ReadFields(body)
	if !f.Next() || f.Num != 1 || f.varint {
		return "", false, malformed("the conversation or user ID that routes the command is missing")
	}
	return string(f.val), true, nil
}

// Split splits an encoded command into its tag and its body. The returned body shares memory with cmd.
func Split(cmd []byte) (tag Tag, body []byte, err error) {
	if len(cmd) > CommandBytesMax {
		return 0, nil, chat.E(opDecode, chat.TooLarge, "the command is too large: the limit is 1 MiB", nil)
	}
	v, n := consumeVarint(cmd)
	if n <= 0 || v&7 != uint64(protowire.BytesType) || v>>3 == 0 || v>>3 > uint64(protowire.MaxValidNumber) {
		return 0, nil, malformed("the command tag is invalid")
	}
	size, m := consumeVarint(cmd[n:])
	if m <= 0 || size != uint64(len(cmd)-n-m) {
		return 0, nil, malformed("the declared length is invalid or does not match the size of the command")
	}
	if tag = Tag(v >> 3); LevelOf(tag) == 0 {
		return 0, nil, UnknownTag(tag)
	}
	return tag, cmd[n+m:], nil
}

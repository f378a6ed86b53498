package api

import (
	"net/http"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/wire"
)

const (
	getHead     = "GET HEAD"
	convPath    = "/v1/conversations/:conv"
	messagePath = convPath + "/messages/:seq"
)

// routes declares every route of this package, with the callers that it accepts. The admin routes are in node/admin/routes.go.
func (s *Server) routes() {
	s.custom(getHead, "/v1/openapi.json", authz.Anyone, serveOpenAPI)
	s.conversationRoutes()
	s.messageRoutes()
	s.listRoutes()
	if s.deps.Calls != nil {
		s.callRoutes()
	}
	if s.deps.Accounts != nil {
		s.accountRoutes()
		s.peopleRoutes()
	}
	if s.deps.SSO != nil {
		s.ssoRoutes()
	}
	if s.deps.Files != nil {
		s.fileRoutes(newFileAPI(s))
	}
}

func (s *Server) conversationRoutes() {
	s.route("POST", "/v1/conversations", authz.Frame(wire.Create), s.write(wire.Create))
	s.route(getHead, convPath, authz.Frame(wire.Info), s.info, "consistency", "min_seq")
	s.route("PATCH", convPath, authz.Frame(wire.Alter), s.write(wire.Alter))
	s.route("DELETE", convPath, authz.Frame(wire.Delete), s.write(wire.Delete))
	s.route("POST", convPath+"/members", authz.Frame(wire.Members), s.write(wire.Members))
	s.route("POST", convPath+"/keys", authz.Frame(wire.Key), s.write(wire.Key))
	s.route(getHead, convPath+"/invitations", authz.Frame(wire.Invite), s.inviteLinks, "user")
	s.route("POST", convPath+"/invitations", authz.Frame(wire.Invite), s.write(wire.Invite))
	s.route("DELETE", convPath+"/invitations/:invitation", authz.Frame(wire.Invite), s.revokeInviteLink)
	s.route("POST", convPath+"/accept", authz.Frame(wire.Accept), s.write(wire.Accept))
	s.route("POST", joinPath, authz.Manage(authz.Denied), s.write(wire.Accept))
	s.route("PUT", convPath+"/bans/:user", authz.Manage(authz.Denied), s.restrict(true, false))
	s.route("DELETE", convPath+"/bans/:user", authz.Manage(authz.Denied), s.restrict(true, true))
	s.route("PUT", convPath+"/restrictions/:user", authz.Manage(authz.Denied), s.restrict(false, false))
	s.route("DELETE", convPath+"/restrictions/:user", authz.Manage(authz.Denied), s.restrict(false, true))
	s.route(getHead, convPath+"/restrictions", authz.Read(authz.Reads), s.restrictions, "user", "after")
	s.route("POST", convPath+"/erase", authz.Manage(authz.Denied), withBody(s.eraseAll))
	s.route("POST", convPath+"/incoming", authz.Manage(authz.Denied).And(auth.Send), withSecret(withBody(s.createIncoming))) // the URL sends messages
	s.route("POST", convPath+"/incoming/:webhook/takeover", authz.Manage(authz.Denied).And(auth.Send), s.takeOverIncoming)
	s.route(getHead, "/v1/account/incoming", authz.Manage(authz.Allowed), s.ownIncoming)
	s.route(getHead, convPath+"/incoming", authz.Manage(authz.Denied), s.listIncoming)
	s.route("DELETE", convPath+"/incoming/:webhook", authz.Manage(authz.Denied), s.revokeIncoming)
	s.custom("POST", incomingRoute, authz.Anyone, s.steps(s.postIncoming))
	s.custom(getHead, convPath+"/picture", authz.Frame(wire.Info), s.withCookie(s.convPicture, "v"))
	s.route("PUT DELETE", convPath+"/picture", authz.Frame(wire.Alter), s.setConvPicture)
}

func (s *Server) messageRoutes() {
	view := []string{"before", "after", "around", "time", "limit", "view", "consistency", "min_seq", "current"}
	s.route(getHead, convPath+"/entries", authz.Frame(wire.History), s.entries,
		"before", "after", "around", "time", "limit", "wait", "consistency", "min_seq", "current")
	s.route(getHead, convPath+"/messages", authz.Frame(wire.History), s.view(wire.ViewMessages), view...)
	s.route(getHead, convPath+"/timeline", authz.Frame(wire.History), s.view(wire.ViewTimeline), view...)
	s.route(getHead, convPath+"/answers", authz.Frame(wire.History), s.view(wire.ViewAnswers), view...)
	s.route(getHead, convPath+"/reacted", authz.Frame(wire.History), s.view(wire.ViewReacted), view...)
	s.route(getHead, convPath+"/pins", authz.Frame(wire.History), s.view(wire.ViewPinned), view...)
	s.route("GET", convPath+"/events", authz.Frame(wire.Subscribe), s.events, "after", "live")
	s.route("GET", convPath+"/live", authz.Frame(wire.Subscribe), withLiveViews(s.liveTimeline), "thread", "cursor")
	s.route(getHead, convPath+"/live/older", authz.Frame(wire.History), withLiveViews(s.olderPosts), "thread", "floor")
	s.route("GET", "/v1/live", authz.Frame(wire.FeedType), withLiveViews(s.liveList), "cursor")
	s.route(getHead, "/v1/live/older", authz.Frame(wire.FeedType), withLiveViews(s.olderRows), "floor")
	s.route(getHead, convPath+"/proof", authz.Frame(wire.Proof), s.proof, "seq", "from_size", "size", "consistency", "min_seq")
	s.route(getHead, convPath+"/marks", authz.Read(authz.Reads), s.readers)
	s.route("POST", convPath+"/answers/read", authz.Frame(wire.MarkThread), s.markRead(wire.MarkThread))
	s.route("POST", convPath+"/reacted/read", authz.Frame(wire.MarkReactions), s.markRead(wire.MarkReactions))
	s.route("POST", convPath+"/typing", authz.Send(authz.Reads), s.typing)
	s.route("POST", convPath+"/messages", authz.Frame(wire.Send), s.write(wire.Send))
	s.route("PATCH", messagePath, authz.Frame(wire.Edit), s.write(wire.Edit))
	s.route("DELETE", messagePath, authz.Frame(wire.Erase), s.write(wire.Erase))
	s.route("PUT", messagePath+"/reaction", authz.Frame(wire.React), s.write(wire.React))
	s.route(getHead, messagePath+"/reactions", authz.Frame(wire.Reactions), s.reactions, "text", "limit", "page")
	s.route("DELETE", messagePath+"/preview", authz.Frame(wire.DropPreview), s.write(wire.DropPreview))
	s.route("POST", messagePath+"/close", authz.Frame(wire.ClosePoll), s.write(wire.ClosePoll))
	s.route("PUT", messagePath+"/pin", authz.Frame(wire.Pin), s.write(wire.Pin))
	s.route("DELETE", messagePath+"/pin", authz.Frame(wire.Pin), s.write(wire.Unpin))
	s.route(getHead, messagePath+"/thread", authz.Frame(wire.History), s.view(wire.ViewThread), view...)
	s.route(getHead, messagePath+"/follow", authz.Frame(wire.Follow), s.followState)
	s.route("PUT", messagePath+"/follow", authz.Frame(wire.Follow), s.follow)
	s.route("DELETE", messagePath+"/follow", authz.Frame(wire.Follow), s.unfollow)
	s.route("PUT", messagePath+"/seen", authz.Frame(wire.MarkSeen), s.markSeen)
	s.route("POST", messagePath+"/report", authz.Read(authz.Reads), withBody(s.report)) // a user who can only read must be able to report
}

// callRoutes declares the routes of voice and video calls, in which a participant both sends and receives.
func (s *Server) callRoutes() {
	participant := authz.Send(authz.Reads).And(auth.Read)
	s.route("POST", convPath+"/call", participant, withBody(s.joinCall))
	s.route("POST", convPath+"/call/leave", participant, withBody(s.leaveCall))
	s.route("POST", convPath+"/call/offer", participant, withSecret(withBody(s.offerCall)))
}

// listRoutes declares the routes that span conversations.
func (s *Server) listRoutes() {
	s.route(getHead, "/v1/drafts", authz.Frame(wire.Drafts), s.drafts, "since")
	s.route("PUT", "/v1/drafts/:conv", authz.Frame(wire.Draft), s.saveDraft)
	s.route(getHead, "/v1/scheduled", authz.Read(authz.Allowed), s.listScheduled, "after")
	s.route("POST", "/v1/scheduled", authz.Send(authz.Allowed), withBody(s.createScheduled)) // a message is checked like any other when it is due
	s.route(getHead, "/v1/scheduled/:id", authz.Read(authz.Allowed), s.getScheduled)
	s.route("PUT", "/v1/scheduled/:id", authz.Send(authz.Allowed), withBody(s.replaceScheduled))
	s.route("DELETE", "/v1/scheduled/:id", authz.Send(authz.Allowed), s.cancelScheduled)
	s.route(getHead, "/v1/presence", authz.Frame(wire.Watch), s.presence, "users", "conv", "do_not_disturb")
	s.route("POST", "/v1/keys", authz.Frame(wire.Keys), s.keys)
	s.route(getHead, "/v1/channels", authz.Read(authz.Denied), s.findChannels, "q", "limit", "page", "archived")
	s.route(getHead, "/v1/feed", authz.Frame(wire.FeedType), s.feed, "token", "before", "limit", "first", "entries", "wait", "sealed", "last",
		"unread", "kind", "data", "convs", "name", "channel_archived")
	s.route("PATCH", "/v1/feed/:conv", authz.Frame(wire.Set), s.changeRow)
	s.route("POST", "/v1/marks", authz.Frame(wire.MarkType), s.marks)
	s.route(getHead, "/v1/search", authz.Frame(wire.Search), s.search,
		"q", "prefix", "operators", "public", "languages", "conv", "from", "before", "after", "zone", "limit", "page")
	s.route(getHead, "/v1/mentions", authz.Frame(wire.Search), s.mentions, "conv", "limit", "page")
	s.route(getHead, "/v1/threads", authz.Read(authz.Filtered), s.threads, "limit", "page")
	s.route("POST", "/v1/previews", authz.Frame(wire.Preview), s.preview)
	s.route("POST", "/v1/changes", authz.Application, s.readChanges)
}

// accountRoutes declares the routes for signing in and for the caller's own data.
func (s *Server) accountRoutes() {
	s.route("POST", "/v1/register", authz.Anyone, withBody(s.register))
	s.route("POST", "/v1/login", authz.Anyone, withSecret(withBody(s.login)))
	s.route("POST", "/v1/login/challenge", authz.Anyone, withSecret(withBody(s.loginChallenge)))
	s.route("POST", "/v1/ticket", authz.Anyone, withSecret(withBody(s.ticket)))
	s.route("POST", "/v1/refresh", authz.Anyone, withBody(s.refresh))
	s.route("POST", "/v1/logout", authz.Anyone, s.logout)
	s.route("POST", "/v1/invitation", authz.Anyone, withBody(s.invitation))
	s.route("POST", "/v1/email/reset", authz.Anyone, withBody(s.requestReset))
	s.route("POST", "/v1/email/link", authz.Anyone, withBody(s.describeLink))
	s.route(getHead, "/v1/workspace", authz.Anyone, s.workspace) // the sign-in page shows the name and the logo
	s.route(getHead, logoPath, authz.Anyone, s.logo, "v")
	s.custom("GET HEAD POST", push.UnsubscribePath+":token", authz.Anyone, s.steps(s.unsubscribe)) // logs, metrics and traces contain only this pattern
	s.custom("GET HEAD POST", account.VisitorConfirmPath, authz.Anyone, s.steps(s.confirmVisitorAddress), "locale")

	s.route(getHead, "/v1/me", authz.SignedIn(authz.Allowed), s.me)
	s.route("POST", "/v1/unregister", authz.Account(authz.Allowed), withBody(s.unregister))
	s.route(getHead, "/v1/password", authz.Account(authz.Allowed), s.hasPassword)
	s.route("POST", "/v1/password", authz.Account(authz.Allowed), withBody(s.password))
	s.route(getHead, "/v1/two-factor", authz.Account(authz.Allowed), s.factorStatus)
	s.route("POST", "/v1/two-factor/challenge", authz.Account(authz.Allowed), withSecret(withBody(s.sessionChallenge)))
	s.route("POST", "/v1/two-factor/confirm", authz.Account(authz.Allowed), withBody(s.confirmSession))
	s.route("POST", "/v1/two-factor/factors", authz.Account(authz.Allowed), withSecret(withBody(s.addFactor)))
	s.route("DELETE", "/v1/two-factor/factors/:id", authz.Account(authz.Allowed), s.removeFactor)
	s.route("POST", "/v1/two-factor/recovery-codes", authz.Account(authz.Allowed), withSecret(s.replaceRecoveryCodes))
	s.route(getHead, "/v1/addresses", authz.Account(authz.Allowed), s.handles)
	s.route("PUT", "/v1/addresses/:address", authz.Account(authz.Denied), s.addHandle) // it reports whether another user has the address
	s.route("DELETE", "/v1/addresses/:address", authz.Account(authz.Allowed), s.removeHandle)
	s.route(getHead, "/v1/email/addresses", authz.Account(authz.Allowed), s.addressList)
	s.route("POST", "/v1/email/verification", authz.Account(authz.Allowed), withBody(s.requestVerification))
	s.route("POST", "/v1/email/confirm", authz.Account(authz.Allowed), withBody(s.confirmAddress))
	s.route(getHead, "/v1/sessions", authz.Account(authz.Allowed), s.sessions)
	s.route("DELETE", "/v1/sessions/:device", authz.Account(authz.Allowed), s.endSession)
	s.route(getHead, "/v1/devices/:device/push", authz.Read(authz.Allowed), withSecret(s.pushTarget))
	s.route("PUT", "/v1/devices/:device/push", authz.Push(authz.Allowed).And(auth.Read), withBody(s.setPushTarget)) // it receives messages
	s.route("DELETE", "/v1/devices/:device/push", authz.Push(authz.Allowed), s.removePushTarget)
	s.route(getHead, "/v1/profile", authz.Read(authz.Allowed), s.profile)
	s.route("PUT", "/v1/profile", authz.Profile(authz.Allowed), withBody(s.setProfile))
	s.route("PUT", "/v1/profile/data", authz.Profile(authz.Allowed), withBody(s.setProfileData))
	s.route("PUT", "/v1/profile/commands", authz.Profile(authz.Allowed), withBody(s.setCommands))
	s.route("PUT", "/v1/profile/status", authz.Profile(authz.Allowed), withBody(s.setStatus))
	s.route("PUT DELETE", "/v1/profile/picture", authz.Profile(authz.Allowed), s.setOwnPicture)
	s.route(getHead, "/v1/do-not-disturb", authz.Read(authz.Allowed), s.doNotDisturb)
	s.route("PUT", "/v1/do-not-disturb", authz.Profile(authz.Allowed), withBody(s.setDoNotDisturb))
	s.route(getHead, "/v1/email-notices", authz.Read(authz.Allowed), s.emailNotices)
	s.route("PUT", "/v1/email-notices", authz.Profile(authz.Allowed), withBody(s.setEmailNotices))
	s.route(getHead, convPath+"/email", authz.Read(authz.Reads).And(auth.Email), s.visitorAddress)
	s.route("POST", convPath+"/email", authz.Read(authz.Reads).And(auth.Email), withBody(s.requestVisitorAddress))
	s.route(getHead, EmojiPath, authz.Read(authz.Allowed), s.emoji, "names", "page")
	s.custom(getHead, EmojiPath+"/:emoji", authz.Read(authz.Allowed), s.withCookie(s.emojiImage, "v"))
	s.route(getHead, "/v1/settings", authz.Read(authz.Allowed), withSecret(s.settings)) // settings may contain secrets
	s.route("PUT", "/v1/settings/:name", authz.Profile(authz.Allowed), s.setSetting)
	s.route("DELETE", "/v1/settings/:name", authz.Profile(authz.Allowed), s.removeSetting)
	s.route(getHead, "/v1/contacts", authz.Read(authz.Allowed), s.contacts, "after")
	s.route("PUT", "/v1/contacts/:user", authz.Profile(authz.Allowed), withBody(s.setContact))
	s.route("DELETE", "/v1/contacts/:user", authz.Profile(authz.Allowed), s.removeContact)
}

// peopleRoutes declares the routes about other users.
func (s *Server) peopleRoutes() {
	s.route(getHead, "/v1/users", authz.Read(authz.Filtered), s.profiles, "ids")
	s.route(getHead, "/v1/users/:user", authz.Read(authz.Filtered), s.profile)
	s.route(getHead, "/v1/users/:user/conversations", authz.Read(authz.Allowed), s.inCommon) // only those that the caller is a member of
	s.route(getHead, "/v1/people", authz.Read(authz.Reads), s.findPeople, "q", "conv", "limit")
	s.route(getHead, convPath+"/members", authz.Frame(wire.Info), s.findMembers, "q", "page", "offset", "limit")
	s.route(getHead, "/v1/user-groups", authz.Read(authz.Filtered), s.userGroups)
	s.route(getHead, "/v1/user-groups/:handle", authz.Read(authz.Denied), s.userGroup)
	s.route(getHead, convPath+"/user-groups/:handle", authz.Read(authz.Denied), s.userGroupReach)
	s.route("POST", "/v1/email/invitation", authz.Frame(wire.Invite), withBody(s.mailInvitation))
	s.custom(getHead, "/v1/users/:user/picture", authz.Read(authz.Filtered), s.withCookie(s.userPicture, "v"))
}

// ssoRoutes declares the single sign-on routes. Those that providers call accept unknown query parameters, because providers add their own.
func (s *Server) ssoRoutes() {
	const of = sso.Path + ":provider"
	s.route(getHead, "/v1/sign-in", authz.Anyone, func(c *call) error { return c.json(http.StatusOK, s.deps.SSO.Methods()) })
	s.custom("GET", of, authz.Anyone, s.steps((*call).readPath, s.beginSignIn))
	s.custom("GET POST", of+"/callback", authz.Anyone, s.steps((*call).readPath, s.finishSignIn))
	s.custom("POST", of+"/device", authz.Anyone, s.steps((*call).readPath, readQuery(nil), s.beginDevice))
	s.custom("POST", of+"/ticket", authz.Anyone, s.steps((*call).readPath, readQuery(nil), withBody(s.redeem)))
	s.route("POST", of+"/link", authz.Account(authz.Allowed), withBody(s.linkIdentity))
	s.custom("POST", of+"/logout", authz.Anyone, s.steps((*call).readPath, s.logoutByProvider))
}

func (s *Server) fileRoutes(f *fileAPI) {
	const conv, file = "/v1/files/:conv", "/v1/files/:conv/:file"
	s.custom("OPTIONS", conv, authz.Anyone, tus(f.options))
	s.custom("POST", conv, authz.Send(authz.Reads), tus(s.handle(f.create)))
	s.custom("OPTIONS", file, authz.Anyone, tus(f.options))
	s.custom("PATCH POST DELETE", file, authz.Send(authz.Reads), tus(s.handle(f.dispatch)))
	s.route("PUT", file+"/preview", authz.Send(authz.Reads), f.setPreview)
	s.custom("GET", file, authz.Read(authz.Reads), f.withLink(f.download))
	s.custom("HEAD", file, authz.Read(authz.Reads), f.head())
	s.custom(getHead, file+"/preview", authz.Read(authz.Reads), f.withLink(f.preview))
	s.route("POST", file+"/link", authz.Read(authz.Reads), withSecret(f.link))
	s.route("PUT", "/v1/files/cookie", authz.Read(authz.Allowed), f.setCookie)
	s.route("DELETE", "/v1/files/cookie", authz.Anyone, f.removeCookie)
	s.route(getHead, "/v1/account/files", authz.Read(authz.Allowed), f.ownUsage)
	s.route(getHead, "/v1/admin/files", authz.Role(auth.RoleRead), f.usage)
}

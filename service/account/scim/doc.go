// Package scim implements SCIM 2.0 provisioning (RFC 7643 and RFC 7644), with which an identity provider creates, renames and
// disables users, and maintains groups. It translates requests into changes to an [account.Roster]. It is stateless, so any node or
// front-end can serve any request.
//
// Invariants:
//
//	S1  A user ID consists of the issuer's prefix and one SCIM attribute, just as single sign-on forms it from one
//	    claim.
//	S2  A 2xx response to a change of a user means that the change has been applied to the account. A change of a group reaches its
//	    conversations later.
//	S3  Unknown and read-only attributes are ignored, and so are invalid or conflicting ones when a user is being disabled. A
//	    provider sends all changes to a user in one request, so a rejection would leave the account of a user who has left the organization
//	    active.
//	S4  Passwords in requests are never stored.
//	S5  After a 2xx response to a PUT or PATCH of a group, every removal has been stored, and whatever was skipped has been logged. After a
//	    400 or 409 response, nothing has changed.
//	S6  A missing, mistyped or misspelled value never means "all", and a misspelling of active, members or filter is not ignored as an
//	    unknown attribute. Such a request is rejected, unless it disables a user.
//	S7  Only a userType other than Guest makes a guest a member. A missing userType or a new user ID does not.
package scim

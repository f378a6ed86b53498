// Package scim lets an identity provider make, rename and disable people by SCIM 2.0 (RFC 7643, RFC 7644). It turns requests
// into changes of an [account.Roster], and keeps nothing itself, so any node or front-end can answer any request.
//
// Invariants:
//
//	S1  A person's user id is the issuer's prefix and one attribute, as sign-in forms it from one claim.
//	S2  An answer of 2xx to a change means that the account has followed it.
//	S3  What is unknown or read-only in a request is passed over, and a user id is not asked of somebody who is being
//	    disabled: a provider sends all changes of a person at once, and one refusal would leave a leaver active.
//	S4  A password is never kept.
package scim

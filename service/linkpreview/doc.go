// Package linkpreview reads what web pages say about themselves, for the previews of links in messages.
//
// Users choose the addresses, so:
//
//	P1  Every connection, also after a redirect, goes through the guard of hooks, to a port of the web, and never through a proxy.
//	P2  A page costs at most [pageBytesMax] after unpacking, and [fetchTime]. Users and the node have limits of their own.
//	P3  A site learns nothing about the user, and the user learns nothing about why there is no preview: an address that the
//	    guard refuses looks like a page without a title.
//	P4  Links and previews stay in memory, for one user and a few minutes. They are never logged.
package linkpreview

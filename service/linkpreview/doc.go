// Package linkpreview generates link previews for messages. It fetches web pages and reads their title and Open Graph metadata.
//
// Users choose the URLs, so the package guards against server-side request forgery (SSRF) and abuse:
//
//	P1  Every connection, including after a redirect, passes the same address check as webhooks, uses a standard web
//	    port, and never goes through a proxy.
//	P2  A page is limited to [pageBytesMax] after decompression, and to [fetchTime]. Each user and each node has further limits.
//	P3  A site learns nothing about the user, and the user does not learn why there is no preview: a blocked address
//	    looks the same as a page without a title.
//	P4  Links and previews are kept in memory, per user, for a few minutes. They are never logged.
//
// The server generates link previews. If clients supplied the previews, a user could attach any headline to any link. If the preview is not
// ready, the message is appended immediately and the preview follows as an edit. If the node crashes before it appends that edit, the
// preview is lost unless the client retries the message.
//
// Previews contain only text, because an image would have to be stored on the server, or every reader would have to load the image from the
// linked site. Previews are never fetched through a proxy, because a proxy would bypass the check for private network addresses.
package linkpreview

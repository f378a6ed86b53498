package network

import "regexp"

var localAddress = regexp.MustCompile(`\S+:\d+->`)

// Fault returns the text of an error without the local addresses that it names. They differ for each connection, so only this text tells
// whether a failure repeats the previous one.
func Fault(err error) string { return localAddress.ReplaceAllString(err.Error(), "") }

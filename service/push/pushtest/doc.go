// Package pushtest plays the services that bring notices to devices, as they document themselves: it
// checks who sends, decrypts what is for a browser, keeps a journal, and can be told to fail.
package pushtest

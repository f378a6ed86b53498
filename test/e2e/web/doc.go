// Package web tests the web client in a browser, against real nodes. It contains only tests.
package web

// Package push tests push notifications with real nodes and a local push service. It contains only tests.
package push

// Package mcp tests "chatnode mcp" with the official MCP client, the real binary and a real node. It contains only tests.
package mcp

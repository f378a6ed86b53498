// Package imports runs chatnode import against real nodes. It contains only tests.
package imports

//go:build !linux

package target

import "errors"

func (*Node) mountDisk() error { return errors.New("disk faults require Linux") }

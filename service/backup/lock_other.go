//go:build !unix

package backup

import "os"

// lockFile does nothing on this platform. The operator must ensure that only one backup writes to a tar file at a time.
func lockFile(*os.File) error { return nil }

func unlockFile(*os.File) error { return nil }

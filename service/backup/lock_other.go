//go:build !unix

package backup

import "os"

// lockFile takes no lock: on this system it is for the operator to run one backup into a tar file at a time.
func lockFile(*os.File) error { return nil }

func unlockFile(*os.File) error { return nil }

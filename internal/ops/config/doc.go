// Package config loads a configuration struct from command-line flags, environment variables, a configuration file and
// defaults, in that order of precedence.
//
// The package only maps these sources to the struct's fields. The package that defines the struct decides which
// settings exist and validates their values.
//
// Invariants:
//
//	F1  Each key has one name with three spellings: log.level in a file, --log-level as a flag and
//	    CHATNODE_LOG_LEVEL in the environment. The struct tag `flag` can override the flag's name.
//	F2  An unknown key is an error in a file, but only a warning in the environment, because container
//	    platforms inject their own variables.
//	F3  Secrets have no flag, because any user who can list processes can read the flags of those
//	    processes.
//	F4  Durations, booleans and sizes (the keys that end in _bytes) have the syntax of package units in every source.
package config

#!/bin/sh
# Runs the go command in the project's build configuration. Development builds, tests, benchmarks and releases all use it,
# so they run the same machine code and share one build cache. ADR 0131 has the reasons.
#
#   scripts/go.sh test ./fsm/conv
#
# The configuration is passed in the environment, so it also applies to the builds that a test starts.
set -eu

# Stack traces and profiles do not need DWARF. Collecting garbage less often speeds up the compiler and the linker without changing their output.
# The user's flags come last, so they win: GOFLAGS=-toolexec= builds with less memory.
GOFLAGS="-trimpath -gcflags=all=-dwarf=false -ldflags=-w '-toolexec=env GOGC=off GOMEMLIMIT=1GiB' $("${GO:-go}" env GOFLAGS)"
CGO_ENABLED=0
case " $* " in
*" -race "*) CGO_ENABLED=1 ;; # the race detector needs cgo
esac
export GOFLAGS CGO_ENABLED
exec "${GO:-go}" "$@"

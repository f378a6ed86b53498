version: "2"
run:
  build-tags: [e2e]
linters:
  default: none
  enable:
    - bodyclose
    - durationcheck
    - errcheck
    - errorlint
    - fatcontext
    - forbidigo
    - funlen
    - gochecknoinits
    - govet
    - ineffassign
    - misspell
    - modernize
    - nakedret
    - nilerr
    - nolintlint
    - revive
    - sloglint
    - staticcheck
    - thelper
    - unconvert
    - unparam
    - unused
    - usetesting
    - wastedassign
  settings:
    funlen: {lines: 90, statements: -1, ignore-comments: true}
    modernize: {disable: [embedlit]} # a literal may name its embedded struct; omitting that is a matter of taste
    nolintlint: {require-explanation: true, require-specific: true}
    sloglint: {static-msg: true, no-global: all, key-naming-case: snake}
    errcheck:
      exclude-functions: # writers that cannot fail, or whose failure shows on the next real step
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (*os.File).Close
        - (net.Conn).Close
        - (net.Listener).Close
        - (io.Closer).Close
        - (io.ReadCloser).Close
    forbidigo:
      forbid:
        - {pattern: '^time\.(Now|Since|After|Sleep)$', msg: "replayed code takes its time from fsm.Stamp"}
    gocritic: # only for new code, so scripts/lint.sh enables it
      disable-all: true
      enabled-checks: [evalOrder, ruleguard]
      settings:
        ruleguard: {rules: '${config-path}/scripts/lintrules/rules.go', failOn: all}
    revive:
      rules:
        - {name: blank-imports}
        - {name: context-as-argument}
        - {name: dot-imports}
        - {name: error-return}
        - {name: error-strings}
        - {name: errorf}
        - {name: exported, arguments: [disableStutteringCheck]}
        - {name: increment-decrement}
        - {name: range}
        - {name: receiver-naming}
        - {name: time-naming}
        - {name: unexported-return}
        - {name: unreachable-code}
        - {name: var-declaration}
  exclusions:
    generated: strict
    rules:
      - {path-except: '^(fsm|wire|merkle|chat|shard/[^/]+\.go)', text: 'time\.', linters: [forbidigo]}
      # Old members of a cluster still fill the fields that new ones call deprecated.
      - {path: '^shard/raftgroup/', text: 'SA1019.*hashicorp/raft', linters: [staticcheck]}
      # Operators have X25519 keys, and Debian's age-keygen creates no others.
      - {text: 'SA1019: filippo\.io/age\.(ParseRecipients|GenerateX25519Identity) ', linters: [staticcheck]}
      - {path: '_test\.go$', linters: [funlen, errcheck, forbidigo, unparam, bodyclose]}
      - {path: '^test/', linters: [errcheck, forbidigo, unparam]}
      - {path: '^test/compat/', source: '(eachRelease|extendedReleases)\(t, func', linters: [thelper]} # subtests, not helpers
      - {path: '^shard/router/', source: 'virtually\(t, func', linters: [thelper]} # likewise
      - {path: '^test/simulated/', source: 'func\((t|_) \*testing.T, c \*cluster\)', linters: [thelper]} # likewise
      - {path: '^test/e2e/calls/calls_linux_test', linters: [thelper]} # likewise
      - {path: '^service/backup/', source: 'each(Key|Layout)\(t, func', linters: [thelper]} # likewise
formatters:
  enable: [gofmt]

version: 2

updates:
  # bench/peers depends on the main module, so they must be updated together.
  - package-ecosystem: gomod
    directories: [/, /bench/peers]
    schedule: {interval: weekly}
    groups:
      go:
        patterns: ["*"]
        # The server relies on the internals of these libraries, so each update needs its own review.
        exclude-patterns: [github.com/cockroachdb/pebble*, github.com/hashicorp/raft*]

  - package-ecosystem: gomod
    directories: [/scripts/govulncheck, /scripts/tools, /test/e2e/generated/testdata]
    schedule: {interval: monthly}
    allow:
      - dependency-type: direct
      # go.mod marks tools as indirect dependencies.
      - {dependency-name: github.com/golangci/golangci-lint/v2, dependency-type: all}
      - {dependency-name: github.com/oapi-codegen/oapi-codegen/v2, dependency-type: all}
      - {dependency-name: golang.org/x/vuln, dependency-type: all}
    groups:
      tools: {patterns: ["*"]}

  - package-ecosystem: npm
    directories:
      - /client/ts
      - /examples/marketplace
      - /site
      - /test/e2e/examples/testdata/project
      - /test/e2e/sso/testdata/provider
      - /web
    schedule: {interval: weekly}
    groups:
      npm: {update-types: [minor, patch]}

  # Each Expo release dictates the versions of React and React Native.
  - package-ecosystem: npm
    directories: [/examples/expo, /test/e2e/web/testdata/native]
    schedule: {interval: monthly}
    groups:
      expo: {patterns: ["*"]}

  - package-ecosystem: pip
    directories: [/client/python, /scripts]
    schedule: {interval: monthly}
    groups:
      python: {patterns: ["*"]}

  - package-ecosystem: maven
    directory: /client/kotlin
    schedule: {interval: monthly}
    groups:
      kotlin: {patterns: ["*"]}

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/setup]
    schedule: {interval: monthly}
    groups:
      actions: {patterns: ["*"]}

  - package-ecosystem: docker
    directory: /
    schedule: {interval: monthly}

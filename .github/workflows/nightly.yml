name: Nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:
  workflow_call: # for the release workflow

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  extended:
    runs-on: ubuntu-24.04
    timeout-minutes: 270
    container:
      image: golang:1.27-bookworm
      # The tests create network namespaces, cgroups, FUSE mounts and loop devices. New loop devices appear only in the host's /dev.
      options: --privileged --init --cgroupns=host --volume /dev:/dev
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the compatibility tests build earlier releases
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: scripts/install-test-deps.sh extended
        env: {DEBIAN_FRONTEND: noninteractive}
      - run: make check-extended
        env: {CHATNODE_REQUIRE_TOOLS: "1"}
        timeout-minutes: 240
      - if: failure()
        run: tar -czf test-results.tar.gz test-results # artifacts do not allow every file name
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: extended-results
          path: test-results.tar.gz
          retention-days: 14

  simulate:
    runs-on: ubuntu-24.04
    timeout-minutes: 135
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - uses: actions/setup-go@v6
        with: {go-version: "1.27", check-latest: true}
      # Each run gets new seeds, and a re-run repeats them.
      - run: make simulate SEEDS=100 FIRST=$((1000000 + GITHUB_RUN_NUMBER * 100))
        timeout-minutes: 120
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: simulator-timelines
          path: test-results/simulate
          retention-days: 14

  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 165
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - uses: actions/setup-go@v6
        with: {go-version: "1.27", check-latest: true}
      - run: make fuzz
        timeout-minutes: 150
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: fuzz-inputs
          path: "**/testdata/fuzz"
          retention-days: 14

  vulncheck:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - uses: actions/setup-go@v6
        with: {go-version: "1.27", check-latest: true}
      - run: make vulncheck

  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - run: docker compose up --build --wait
      - run: docker compose exec -T node1 chatnode user add ann >/dev/null
      - run: docker compose down
      - run: docker compose up --wait
      - run: curl --fail --retry 10 --retry-all-errors http://localhost:7400/readyz
      - run: docker compose exec -T node2 chatnode user list | grep -w ann
      - if: failure()
        run: docker compose logs

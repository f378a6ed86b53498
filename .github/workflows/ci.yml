name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # for the nightly workflow

permissions:
  contents: read

concurrency:
  group: ci-${{ github.workflow }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  check:
    name: ${{ matrix.target }}
    strategy:
      fail-fast: false
      matrix:
        target: [lint, test, test-services, test-integration, test-web, test-system]
    runs-on: ubuntu-24.04
    timeout-minutes: 105
    container:
      image: golang:1.27-bookworm
      # The tests create network namespaces, cgroups, FUSE mounts and loop devices. New loop devices appear only in the host's /dev.
      options: --privileged --init --cgroupns=host --volume /dev:/dev
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the compatibility tests and the linter need earlier releases
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          cache-name: ${{ matrix.target }}
      - run: .ci/run ${{ matrix.target }}
        timeout-minutes: 90 # allows for a cold cache, and leaves time to upload the results
      - if: failure()
        run: tar -czf test-results.tar.gz test-results # artifacts do not allow every file name
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.target }}-results
          path: test-results.tar.gz
          retention-days: 14

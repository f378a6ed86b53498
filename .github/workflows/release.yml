name: Release

on:
  push:
    tags: ["v*"]
  # A pushed tag runs the workflows of its own commit, and releases up to 0.7.0 do not have this one.
  workflow_dispatch:
    inputs:
      tag:
        description: The tag of a release, such as v0.7.0
        required: true

permissions:
  contents: read

concurrency: release-${{ inputs.tag || github.ref_name }}

env:
  TAG: ${{ inputs.tag || github.ref_name }}

jobs:
  test:
    if: github.event_name == 'push' # a manual start only packages an old release, and would test the default branch
    uses: ./.github/workflows/nightly.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container: golang:1.27-bookworm
    steps:
      - uses: actions/checkout@v6
        with:
          # Only later commits record a release in test/compat/released.txt. The packages still contain the tagged commit.
          ref: ${{ github.event.repository.default_branch }}
          fetch-depth: 0 # includes the tags
          persist-credentials: false
      - run: chown -R root:root "$GITHUB_WORKSPACE" # git rejects a repository that the runner's user owns
      - run: apt-get update && apt-get install -y --no-install-recommends umoci skopeo ca-certificates
        env: {DEBIAN_FRONTEND: noninteractive}
      - run: make release # reads TAG
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: dist/
          if-no-files-found: error

  # A separate job, so that the build never has a token that can write.
  draft:
    needs: [test, build]
    if: ${{ !cancelled() && needs.build.result == 'success' && contains(fromJSON('["success", "skipped"]'), needs.test.result) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - name: Attach the files to a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          cd "${TAG#v}"
          sha256sum --check SHA256SUMS
          gh release create "$TAG" ./* --draft --verify-tag --title "chatnode ${TAG#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/HEAD/CHANGELOG.md)."

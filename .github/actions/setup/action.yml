name: Set up the test container
description: Adds what scripts/install-test-deps.sh cannot get from Debian 12, and restores the build cache.

inputs:
  cache-name:
    description: Separates the caches of the jobs of a matrix, which compile different packages. The default is the job's ID.
    required: false

runs:
  using: composite
  steps:
    # The runner's user owns both directories. Git rejects such a repository, and Firefox rejects such a home directory.
    - run: chown -R root:root "$GITHUB_WORKSPACE" "$HOME"
      shell: bash
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    - uses: actions/setup-python@v6
      with:
        python-version-file: .python-version
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - uses: stCarolas/setup-maven@v5
      with:
        maven-version: 3.10.3
    - uses: mamba-org/setup-micromamba@v2 # for rclone, Mailpit and Dart
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - id: go
      run: echo "version=$(go env GOVERSION)" >>"$GITHUB_OUTPUT"
      shell: bash
    - uses: actions/cache@v5
      with:
        key: ${{ inputs.cache-name || github.job }}-${{ steps.go.outputs.version }}-${{ hashFiles('**/go.sum', 'scripts/go.sh') }}
        path: |
          /go/pkg/mod
          ~/.cache/go-build
          ~/.cache/chatnode
          /var/cache/chatnode-nobody
          ~/.m2/repository

name: Test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [quick, slow, static, real]
    runs-on: ubuntu-24.04
    # .ci/run needs Debian 12, root and cgroups.
    container:
      image: node:26-bookworm
      # The node's overlay file systems cannot be on that of the container.
      options: --privileged --volume /tmp
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # golangci-lint compares the Go package with an earlier commit.
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: ~/.cache/stalewatch
          key: tools-${{ hashFiles('tools/**', 'scripts/ci/build-tools.sh', 'scripts/install-kubernetes.sh', 'test/real/harness/versions.ts') }}
          restore-keys: tools-
      - run: scripts/ci/nest-cgroup.sh
      - run: git config --global --add safe.directory "$PWD" && .ci/run "$PART"
        env:
          PART: ${{ matrix.part }}

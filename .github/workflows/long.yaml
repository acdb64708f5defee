# Runs each suite of test/long on a machine of its own. A release requires it.
name: Long tests
on:
  schedule:
    - cron: "17 2 * * 1"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  tools:
    runs-on: ubuntu-24.04
    container: node:24-bookworm
    timeout-minutes: 120
    outputs:
      cache-key: ${{ steps.plan.outputs.cache-key }}
      suites: ${{ steps.plan.outputs.suites }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: plan
        name: List the suites
        run: |
          suites="$(node -p 'JSON.stringify(fs.globSync("test/long/*.test.ts").map((file) => path.basename(file, ".test.ts")).sort())')"
          printf 'suites=%s\ncache-key=%s\n' "$suites" "$CACHE_KEY" >>"$GITHUB_OUTPUT"
        env:
          CACHE_KEY: all-tools-${{ hashFiles('tools/**', 'scripts/ci/build-tools.sh', 'scripts/install-kubernetes.sh', 'test/real/harness/versions.ts') }}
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
          key: ${{ steps.plan.outputs.cache-key }}
          restore-keys: all-tools-
      - run: scripts/ci/install-packages.sh --all && scripts/ci/build-tools.sh --all

  suite:
    name: ${{ matrix.suite }}
    needs: tools
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.tools.outputs.suites) }}
    runs-on: ubuntu-24.04
    # Some suites need root, namespaces and cgroups.
    container:
      image: node:24-bookworm
      # The node's overlay file systems cannot be on that of the container.
      options: --privileged --volume /tmp
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # side-by-side takes earlier releases from the history.
          fetch-depth: ${{ matrix.suite == 'side-by-side' && '0' || '1' }}
      # Installs the older versions of Kubernetes.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache/restore@v4
        with:
          path: ~/.cache/stalewatch
          key: ${{ needs.tools.outputs.cache-key }}
          fail-on-cache-miss: true
      - run: scripts/ci/nest-cgroup.sh
      - run: git config --global --add safe.directory "$PWD" && scripts/ci/install-packages.sh --all && npm ci
      - run: PATH="$PATH:$HOME/.cache/stalewatch/bin" npm run test:long -- "test/long/$SUITE.test.ts"
        env:
          SUITE: ${{ matrix.suite }}
          STALEWATCH_REQUIRE_REAL: "1"

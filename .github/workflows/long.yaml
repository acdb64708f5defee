# Runs the long suites on a schedule and before a release. The lanes timed and patient each get a machine, and so does each suite of the lane alone.
name: Long tests
on:
  # Twice a week, because GitHub drops the cached tools after seven days without use.
  schedule:
    - cron: "17 2 * * 1,4"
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
    container: node:26-bookworm
    timeout-minutes: 120
    outputs:
      cache-key: ${{ steps.plan.outputs.cache-key }}
      runs: ${{ steps.plan.outputs.runs }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: plan
        name: List the lanes and suites
        run: |
          runs=("test:long -- timed" "test:long -- patient")
          for file in test/long/alone/*.test.ts; do runs+=("test:long -- $file"); done
          list="$(node -p 'JSON.stringify(process.argv.slice(1))' "${runs[@]}")"
          printf 'runs=%s\ncache-key=%s\n' "$list" "$CACHE_KEY" >>"$GITHUB_OUTPUT"
        env:
          # Several tools are built with the Go package.
          CACHE_KEY: all-tools-${{ hashFiles('tools/**', 'go/**', 'scripts/ci/build-tools.sh', 'scripts/install-kubernetes.sh', 'test/real/harness/versions.ts') }}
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
      # Go asks Git for the revision, and Git distrusts a checkout that belongs to another user.
      - run: git config --global --add safe.directory "$PWD"
      - run: scripts/ci/install-packages.sh --all && scripts/ci/build-tools.sh --all

  run:
    name: ${{ matrix.run }}
    needs: tools
    strategy:
      fail-fast: false
      matrix:
        run: ${{ fromJSON(needs.tools.outputs.runs) }}
    runs-on: ubuntu-24.04
    # Some suites need root, namespaces and cgroups.
    container:
      image: node:26-bookworm
      # The node's overlay file systems cannot be on that of the container.
      options: --privileged --volume /tmp
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # side-by-side takes earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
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
      - run: PATH="$PATH:$HOME/.cache/stalewatch/bin" xargs npm run <<<"$RUN"
        env:
          RUN: ${{ matrix.run }}
          STALEWATCH_REQUIRE_REAL: "1"

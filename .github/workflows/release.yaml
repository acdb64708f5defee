# Publishes the executables, the image, the chart, the npm package and the Go module for a tag. See docs/maintaining.md.
name: Release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions:
  contents: read
concurrency: release-${{ github.ref }}
env:
  REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
  REGISTRY: ${{ vars.REGISTRY }}
jobs:
  test:
    uses: ./.github/workflows/test.yaml

  long:
    uses: ./.github/workflows/long.yaml

  # The publish job builds the executable for Linux on amd64, and leaves out any of these platforms that fails.
  optional-executable:
    continue-on-error: true
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci --ignore-scripts
      - run: npm run release -- executable release --repository "$REPOSITORY" --registry "$REGISTRY"
      - run: release/stalewatch demo --for 3m >demo.log && grep "export KUBECONFIG" demo.log
      - uses: actions/upload-artifact@v4
        with:
          name: executable-${{ matrix.runner }}
          path: release/*.tar.gz
          if-no-files-found: error
          overwrite: true

  publish:
    needs: [test, long, optional-executable]
    if: ${{ !cancelled() && needs.test.result == 'success' && needs.long.result == 'success' }}
    runs-on: ubuntu-24.04
    environment: release
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
      id-token: write
      attestations: write
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      - uses: azure/setup-helm@v4
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: go install github.com/google/go-containerregistry/cmd/crane@v0.21.6
      - uses: sigstore/cosign-installer@v4.0.0
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - uses: actions/download-artifact@v5
        with:
          pattern: executable-*
          merge-multiple: true
          path: ${{ runner.temp }}/release
      - run: npm ci --ignore-scripts # this job can sign and publish
      - name: Build the release's files
        run: npm run release -- build "$RUNNER_TEMP/release" --repository "$REPOSITORY" --registry "$REGISTRY"
      - uses: docker/login-action@v3
        with:
          registry: ${{ vars.REGISTRY }}
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - uses: actions/attest-build-provenance@v3
        with:
          subject-path: ${{ runner.temp }}/release/*
      - name: Publish what is not yet published
        run: |
          gh auth setup-git # to push the Go module's tag
          npm run release -- publish "$RUNNER_TEMP/release" --repository "$REPOSITORY" --registry "$REGISTRY"
        env:
          GH_TOKEN: ${{ github.token }}

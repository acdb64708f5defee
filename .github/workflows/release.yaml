# Publishes the executables, the image, the chart and the package for a tag. See docs/maintaining.md.
name: Release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions:
  contents: read
concurrency: release-${{ github.ref }}
jobs:
  test:
    uses: ./.github/workflows/test.yaml

  long:
    uses: ./.github/workflows/long.yaml

  executable:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          package-manager-cache: false
      - run: npm ci --ignore-scripts && npm run executable && release/stalewatch demo --for 3m >demo.log && grep "export KUBECONFIG" demo.log
      - uses: actions/upload-artifact@v4
        with:
          name: executable-${{ matrix.runner }}
          path: release/*.tar.gz
          if-no-files-found: error
          overwrite: true

  publish:
    needs: [test, long, executable]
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
          node-version: 24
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
      - name: Create the files of the release
        run: |
          image="${REGISTRY:?set this variable of the repository}/${GITHUB_REPOSITORY,,}"
          echo "IMAGE=$image" >>"$GITHUB_ENV"
          npm ci --ignore-scripts # this job can sign and publish
          # npm accepts provenance only for a package that names its repository.
          npm pkg set "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
          scripts/release-files.sh "$GITHUB_REF_NAME" "$image" "$RUNNER_TEMP/release"
          node scripts/release/manifests.ts "$RUNNER_TEMP/release" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
        env:
          REGISTRY: ${{ vars.REGISTRY }}
      - uses: docker/login-action@v3
        with:
          registry: ${{ vars.REGISTRY }}
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - uses: actions/attest-build-provenance@v3
        with:
          subject-path: ${{ runner.temp }}/release/*
      - name: Publish what is not yet published
        run: scripts/release/publish.sh "$GITHUB_REF_NAME" "$GITHUB_SHA" "$IMAGE" "$RUNNER_TEMP/release"
        env:
          GH_TOKEN: ${{ github.token }}

# Publishes the executables, the image, the chart and the package for a tag. See CONTRIBUTING.md.
name: Release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions:
  contents: read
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
          printf 'IMAGE=%s\nVERSION=%s\n' "$image" "${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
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
      - id: image
        uses: docker/build-push-action@v6
        with:
          context: .
          platforms: linux/amd64,linux/arm64
          build-args: COMMIT=${{ github.sha }}
          tags: ${{ env.IMAGE }}:${{ env.VERSION }}
          provenance: mode=max
          sbom: true
          push: true
      - name: Sign the image, and publish and sign the chart
        run: |
          cosign sign --yes "$IMAGE@$DIGEST"
          helm push "$RUNNER_TEMP/release/stalewatch-chart-$VERSION.tgz" "oci://$IMAGE/charts" 2>&1 | tee "$RUNNER_TEMP/pushed"
          cosign sign --yes "$IMAGE/charts/stalewatch@$(grep -o 'sha256:[0-9a-f]*' "$RUNNER_TEMP/pushed")"
        env:
          DIGEST: ${{ steps.image.outputs.digest }}
      - uses: actions/attest-build-provenance@v3
        with:
          subject-path: ${{ runner.temp }}/release/*
      - name: Publish the package and the release
        run: |
          npm publish --provenance --access public "$RUNNER_TEMP/release/stalewatch-$VERSION.tgz"
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." "$RUNNER_TEMP"/release/*
        env:
          GH_TOKEN: ${{ github.token }}

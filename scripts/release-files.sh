#!/usr/bin/env bash
# Writes the package, the chart, the plain manifests and the SBOM of a release into a folder. Publishes nothing.
set -euo pipefail
usage="usage: scripts/release-files.sh TAG IMAGE_REPOSITORY DIR"
tag=${1:?$usage} image=${2:?$usage} out=${3:?$usage}
version=$(node -p 'require("./package.json").version')
if [ "$tag" != "v$version" ]; then
  echo "error: tag $tag does not match version $version of package.json: change one of them" >&2
  exit 1
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$out"

cp -r charts/stalewatch "$work"
sed "s|^  repository: stalewatch\$|  repository: $image|" charts/stalewatch/values.yaml >"$work/stalewatch/values.yaml"
helm package "$work/stalewatch" --version "$version" --app-version "$version" --destination "$work"
mv "$work/stalewatch-$version.tgz" "$out/stalewatch-chart-$version.tgz"
sed -E "s|image: \"?stalewatch:.*|image: $image:$version|" deploy/stalewatch.yaml >"$out/stalewatch.yaml"
cp deploy/servicemonitor.yaml "$out"
helm template "$out/stalewatch-chart-$version.tgz" >"$work/rendered.yaml"
for file in "$work/rendered.yaml" "$out/stalewatch.yaml"; do
  grep -qF "$image:$version" "$file" || { echo "error: $file does not use the image $image:$version" >&2 && exit 1; }
done

npm pack --pack-destination "$out"
# Includes development dependencies, because the bundled commands contain some of them.
npm sbom --sbom-format spdx --package-lock-only >"$out/stalewatch-$version.spdx.json"

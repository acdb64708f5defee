#!/usr/bin/env bash
# Publishes the image, the chart, the package and the files in DIR. It skips what an earlier run has published, so no tag moves.
# Needs crane, cosign, docker, gh, helm and npm, with their credentials.
set -euo pipefail
usage="usage: scripts/release/publish.sh TAG COMMIT IMAGE_REPOSITORY DIR"
tag=${1:?$usage} commit=${2:?$usage} image=${3:?$usage} files=${4:?$usage}
version=${tag#v}
errors=$(mktemp)
trap 'rm -f "$errors"' EXIT

fail() {
  echo "error: $1" >&2
  exit 1
}

# look_up ABSENT COMMAND...: prints the output of the command, or nothing if its error matches ABSENT. An outage must not look like absence.
look_up() {
  local output
  if output=$("${@:2}" 2>"$errors"); then
    echo "$output"
  elif ! grep -qE "$1" "$errors"; then
    fail "${*:2} has failed: $(cat "$errors")"
  fi
}

# A registry can deny a request for a repository that does not exist yet.
digest_of() {
  look_up 'MANIFEST_UNKNOWN|NAME_UNKNOWN|DENIED|404 Not Found' crane digest "$1:$version"
}

# publish_once REPOSITORY COMMAND...: runs the command unless the registry has this version.
publish_once() {
  local digest
  digest=$(digest_of "$1")
  if [ -n "$digest" ]; then echo "$1:$version is already published"; else "${@:2}"; fi
}

sign() {
  local digest
  digest=$(crane digest "$1:$version")
  cosign sign --yes "$1@$digest"
}

on_npm=$(look_up E404 npm view stalewatch versions --json)
[ -n "$on_npm" ] || fail "stalewatch is not on npm, so it has no trusted publisher: create it as docs/maintaining.md describes"

revision=org.opencontainers.image.revision
publish_once "$image" docker buildx build --push --tag "$image:$version" --platform linux/amd64,linux/arm64 \
  --build-arg "COMMIT=$commit" --label "$revision=$commit" --provenance mode=max --sbom true .
built_from=$(crane config "$image:$version" | node -p "JSON.parse(fs.readFileSync(0)).config.Labels?.['$revision']")
[ "$built_from" = "$commit" ] || fail "$image:$version is from the commit $built_from, not $commit: release a new version"
sign "$image"

publish_once "$image/charts/stalewatch" helm push "$files/stalewatch-chart-$version.tgz" "oci://$image/charts"
sign "$image/charts/stalewatch"

if grep -qF "\"$version\"" <<<"$on_npm"; then
  echo "stalewatch@$version is already published"
else
  npm publish --provenance --access public "$files/stalewatch-$version.tgz"
fi

# The release stays a draft until it has all files.
is_draft=$(look_up 'release not found' gh release view "$tag" --json isDraft --jq .isDraft)
[ -n "$is_draft" ] || gh release create "$tag" --draft --verify-tag --notes "See CHANGELOG.md."
if [ "$is_draft" = false ]; then
  echo "the release $tag is already published"
else
  gh release upload "$tag" --clobber "$files"/*
  gh release edit "$tag" --draft=false
fi

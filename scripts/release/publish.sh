#!/usr/bin/env bash
# The publish step of release.ts. It skips whatever an earlier run published, so no tag ever moves.
# Needs crane, cosign, docker, gh, git, helm and npm, with their credentials. With REHEARSAL_NPM_REGISTRY, it leaves out what only
# works on GitHub: the Docker build, the signatures, npm's provenance and the GitHub release.
set -euo pipefail
usage="usage: scripts/release/publish.sh TAG COMMIT REPOSITORY_URL IMAGE_REPOSITORY SOURCE_DIR DIR [REHEARSAL_NPM_REGISTRY]"
tag=${1:?$usage} commit=${2:?$usage} repository=${3:?$usage} image=${4:?$usage} source=${5:?$usage} files=${6:?$usage} rehearsal=${7:-}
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
    fail "${*:2} failed: $(cat "$errors")"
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
  [ -z "$rehearsal" ] || return 0
  local digest
  digest=$(crane digest "$1:$version")
  cosign sign --yes "$1@$digest"
}

# Prints the commit that a tag has in the repository, or nothing. For an annotated tag, the commit is on the last line.
find_commit() {
  git ls-remote "$repository" "refs/tags/$1" "refs/tags/$1^{}" | tail -n 1 | cut -f 1
}

revision=org.opencontainers.image.revision
if [ -n "$rehearsal" ]; then
  push_image=(node "$source/scripts/release/image.ts" "$image:$version")
  plain_http=true
  npm_flags=("--registry=$rehearsal" "--//$(cut -d / -f 3 <<<"$rehearsal")/:_authToken=rehearsal")
else
  push_image=(docker buildx build --push --tag "$image:$version" --platform "linux/amd64,linux/arm64"
    --build-arg "COMMIT=$commit" --label "$revision=$commit" --provenance mode=max --sbom true "$source")
  plain_http=false
  npm_flags=(--provenance)
fi

# Check everything that we can before publishing anything.
tagged=$(find_commit "$tag")
[ "$tagged" = "$commit" ] || fail "package.json has version $version, but $repository has no $tag tag at $commit: correct the version or the tag"
# Go finds the versions of a module in a subfolder by tags that start with that folder.
go_tag=go/stalewatch/$tag
go_tagged=$(find_commit "$go_tag")
[ "${go_tagged:-$commit}" = "$commit" ] || fail "$go_tag is at $go_tagged, not $commit: release a new version"
on_npm=$(look_up E404 npm view stalewatch versions --json "${npm_flags[@]}")
[ -n "$on_npm" ] || fail "stalewatch is not on npm, so it has no trusted publisher: create it as docs/maintaining.md describes"

# GitHub refuses a tag from the workflow's token if the workflow files have changed since its commit. So the tag goes first, while
# nothing is published yet.
if [ -n "$go_tagged" ]; then echo "$go_tag is already published"; else git push "$repository" "$commit:refs/tags/$go_tag"; fi

publish_once "$image" "${push_image[@]}"
built_from=$(crane config "$image:$version" | node -p "JSON.parse(fs.readFileSync(0)).config.Labels?.['$revision']")
[ "$built_from" = "$commit" ] || fail "$image:$version is from the commit $built_from, not $commit: release a new version"
sign "$image"

publish_once "$image/charts/stalewatch" helm push "$files/stalewatch-chart-$version.tgz" "oci://$image/charts" "--plain-http=$plain_http"
sign "$image/charts/stalewatch"

if grep -qF "\"$version\"" <<<"$on_npm"; then
  echo "stalewatch@$version is already published"
else
  npm publish --access public "$files/stalewatch-$version.tgz" "${npm_flags[@]}"
fi

if [ -n "$rehearsal" ]; then
  echo "Rehearsed $tag. The files of its GitHub release are in $files"
  exit 0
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

#!/usr/bin/env bash
# Checks the language of docs, comments, messages and test names with Vale, by the rules in .vale/. Fails on every alert, also on suggestions.
# Usage: scripts/ci/check-language.sh
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 1
PATH="${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}/bin:$PWD/node_modules/.bin:$PATH"

texts="$(mktemp --suffix .md)"
trap 'rm -f "$texts"' EXIT
node scripts/ci/extract-text.ts >"$texts" || exit 1
{
  vale --output line README.md docs &
  vale --output line src &
  # Replaces the position in the extracted texts by that in the source, which precedes each text.
  vale --config .vale.ini --output line "$texts" | while IFS=: read -r _ line _ alert; do
    echo "$(head -n "$line" "$texts" | grep '^`.*`$' | tail -n 1 | tr -d '\`'):$alert"
  done
  wait
} | awk '{ print } END { exit NR > 0 }'

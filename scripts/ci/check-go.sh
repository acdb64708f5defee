#!/usr/bin/env bash
# Checks go/stalewatch with the oldest controller-runtime that it supports. Needs Go, a C compiler, and the programs of build-tools.sh.
set -euo pipefail
scripts="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
cd "$scripts/../go/stalewatch"

unformatted="$(gofmt -l . ../../test/real/race-tests ../../tools/real-components/cmd/{client-go-bench,fleet-operator,job-operator,racer,read-peer,widget-operator})"
if [ -n "$unformatted" ]; then
  echo "run gofmt -w on: $unformatted" >&2
  exit 1
fi

TEST_ASSET_ETCD="${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}/bin/etcd"
KUBEBUILDER_ASSETS="$("$scripts/install-kubernetes.sh")"
export TEST_ASSET_ETCD KUBEBUILDER_ASSETS
# Code without optimization compiles faster, and with the same flags both commands share it.
flags=(-race -gcflags='all=-N -l -dwarf=false')
go test "${flags[@]}" -vet=off -count=1 . ./clientgo ./internal/...
go vet "${flags[@]}" ./...
# With the same flags, the linter reuses what was compiled. Its configuration needs the Git history.
GOFLAGS="-race '${flags[1]}'" "${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}/bin/golangci-lint" run . ./clientgo ./internal/...

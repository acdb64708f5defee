#!/usr/bin/env bash
# Builds the components that test/real starts, kube-state-metrics for a benchmark, and Vale. The programs come from their Go modules and go
# into ${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}/bin.
# Skips modules whose go.mod, go.sum and sources have not changed. The first run takes 20 to 40 minutes on 2 cores.
set -euo pipefail

tools="$(cd "$(dirname "${BASH_SOURCE[0]}")/../../tools" && pwd)"
bin="${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}/bin"
mkdir -p "$bin"
work="$(mktemp -d "$bin/.building.XXXXXX")"
trap 'rm -rf "$work"' EXIT

version="$(sed -n 's|^\tk8s.io/kubernetes \(v[0-9.]*\)$|\1|p' "$tools/real-components/go.mod")"
component=k8s.io/component-base/version
# Without these variables the API server reports the version v0.0.0-master, which some clients reject.
stamps="-X $component.gitVersion=$version -X $component.gitMajor=$(cut -d. -f1 <<<"${version#v}") -X $component.gitMinor=$(cut -d. -f2 <<<"$version")"
stamps+=" -X $component.gitCommit=unknown -X $component.buildDate=2026-01-01T00:00:00Z -X k8s.io/client-go/pkg/version.gitVersion=$version"

# build MODULE LDFLAGS NAME=PACKAGE...: builds the programs of one module and moves them to the cache together.
build() {
  local module="$1" ldflags="$2" stamp names
  shift 2
  names=("${@%%=*}")
  stamp="$({ echo "$ldflags $*"; cd "$tools/$module" && find . -type f | sort | xargs cat; go env GOOS GOARCH GOVERSION; } | sha256sum | cut -c1-64)"
  if [ "$(cat "$bin/.$module" 2>/dev/null)" = "$stamp" ] && (cd "$bin" && ls "${names[@]}" >/dev/null 2>&1); then
    echo "$module: up to date in $bin"
    return
  fi
  for program in "$@"; do
    echo "$module: building ${program%%=*}"
    (cd "$tools/$module" && go build -tags tools -ldflags="-s -w $ldflags" -o "$work/${program%%=*}" "${program#*=}")
  done
  rm -f "$bin/.$module"
  for name in "${names[@]}"; do mv "$work/$name" "$bin/$name"; done
  echo "$stamp" >"$bin/.$module"
}

build real-components "$stamps" \
  etcd=go.etcd.io/etcd/server/v3 \
  kube-apiserver=k8s.io/kubernetes/cmd/kube-apiserver \
  kube-controller-manager=k8s.io/kubernetes/cmd/kube-controller-manager \
  kubectl=k8s.io/kubernetes/cmd/kubectl \
  informer-bench=./cmd/informer-bench \
  elector=./cmd/elector \
  resync-peer=./cmd/resync-peer
build jaeger "" jaeger=github.com/jaegertracing/jaeger/cmd/all-in-one

# install_program NAME PACKAGE@VERSION [TAGS]: builds a program with the dependencies of its own module.
install_program() {
  [ "$(cat "$bin/.$1" 2>/dev/null)" = "$2" ] && [ -x "$bin/$1" ] && return
  echo "$1: building $2"
  GOBIN="$work/$1" go install -tags "${3:-}" -ldflags="-s -w" "$2"
  mv "$work/$1"/* "$bin/$1"
  echo "$2" >"$bin/.$1"
}

install_program vale github.com/vale-cli/vale/v3/cmd/vale@v3.22.0
install_program actionlint github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
install_program kube-state-metrics k8s.io/kube-state-metrics/v2@v2.20.0
install_program helm helm.sh/helm/v4/cmd/helm@v4.3.2
# Without service discovery, whose cloud clients take most of the time to build.
install_program prometheus-3 github.com/prometheus/prometheus/cmd/prometheus@v0.316.0 remove_all_sd

# The CRDs of Prometheus Operator, for the tests of the chart.
operator=github.com/prometheus-operator/prometheus-operator@v0.94.0
if [ "$(cat "$bin/.operator-crds" 2>/dev/null)" != "$operator" ]; then
  (cd "$work" && go mod download "$operator")
  install -D -m 644 -t "$bin/../operator-crds" \
    "$(go env GOMODCACHE)/$operator"/example/prometheus-operator-crd/*_{prometheuses,prometheusagents,prometheusrules,servicemonitors}.yaml
  echo "$operator" >"$bin/.operator-crds"
fi

#!/usr/bin/env bash
# Puts the programs that .ci/run needs into ${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}, except those that Debian has. Needs Go and
# micromamba. With --all, it adds the newest Kubernetes and the peers that only `npm run test:long` and `npm run bench` start, and also needs
# npm and Python with venv. Skips what is up to date.
set -euo pipefail

if [ "$*" != "" ] && [ "$*" != --all ]; then
  echo "unknown arguments $*: use --all or none" >&2
  exit 2
fi

tools="$(cd "$(dirname "${BASH_SOURCE[0]}")/../../tools" && pwd)"
cache="${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}"
bin="$cache/bin"
mkdir -p "$bin"
work="$(mktemp -d "$bin/.building.XXXXXX")"
trap 'rm -rf "$work"' EXIT

# The linker drops debug information anyway, and the compiler is faster if it collects less garbage.
export GOFLAGS="${GOFLAGS:-} -gcflags=all=-dwarf=false" GOGC=400

# provide NAME VERSION COMMAND...: runs the command, unless it has succeeded for this version.
provide() {
  local name="$1" version="$2" from=$SECONDS
  shift 2
  if [ "$(cat "$bin/.$name" 2>/dev/null)" = "$version" ] && [ -e "$bin/$name" ]; then return; fi
  rm -f "$bin/.$name"
  "$@"
  echo "$version" >"$bin/.$name"
  echo "$name: $((SECONDS - from)) s"
}

# from_conda_forge NAME PACKAGE=VERSION
from_conda_forge() {
  if ! command -v micromamba >/dev/null; then
    echo "cannot install $1 from conda-forge: install micromamba first" >&2
    exit 1
  fi
  rm -rf "$cache/conda/$1"
  micromamba create --yes --quiet --prefix "$cache/conda/$1" --override-channels --channel conda-forge "$2"
  ln -sf "../conda/$1/bin/$1" "$bin/$1"
}

# from_pypi NAME PACKAGE==VERSION
from_pypi() {
  rm -rf "$cache/python/$1"
  python3 -m venv "$cache/python/$1"
  "$cache/python/$1/bin/pip" install --quiet "$2"
  ln -sf "../python/$1/bin/$1" "$bin/$1"
}

# from_npm NAME PACKAGE: installs the dependencies of a package in tools/ into the folder NAME.
from_npm() {
  install -D -m 644 -t "$work/$1" "$tools/$2"/package{,-lock}.json
  (cd "$work/$1" && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error)
  rm -rf "${bin:?}/$1"
  mv "$work/$1" "$bin/$1"
}

# from_tools NAME MODULE PACKAGE LDFLAGS: builds a program with the dependencies of a module in tools/.
from_tools() {
  (cd "$tools/$2" && go build -tags tools -ldflags="-s -w $4" -o "$work/$1" "$3")
  mv "$work/$1" "$bin/$1"
}

# from_module NAME PACKAGE@VERSION TAGS: builds a program with the dependencies of its own module.
from_module() {
  GOBIN="$work/$1" go install -tags "$3" -ldflags="-s -w" "$2"
  mv "$work/$1"/* "$bin/$1"
}

# build NAME MODULE PACKAGE [LDFLAGS]: from_tools, if the module's dependencies or the program's own source have changed.
build() {
  local files=(go.mod go.sum) version
  [[ "$3" == ./* ]] && files+=("$3" ../../go/stalewatch)
  version="$({ echo "$*" && cd "$tools/$2" && find -L "${files[@]}" -type f | sort | xargs cat; } | sha256sum | cut -c1-64)"
  provide "$1" "$version" from_tools "$1" "$2" "$3" "${4:-}"
}

# operator_crds MODULE@VERSION PLURAL...: copies these CRDs of Prometheus Operator, for the tests of the chart.
operator_crds() {
  (cd "$work" && go mod download "$1")
  local plural
  for plural in "${@:2}"; do
    install -D -m 644 -t "$bin/operator-crds" "$(go env GOMODCACHE)/$1"/example/prometheus-operator-crd/*_"$plural".yaml
  done
}

for package in helm:kubernetes-helm=4.2.0 actionlint:actionlint=1.7.12 vale:vale=3.13.1 crane:crane=0.21.6; do
  provide "${package%%:*}" "$package" from_conda_forge "${package%%:*}" "${package#*:}"
done
operator=github.com/prometheus-operator/prometheus-operator@v0.94.2
crds=(prometheuses prometheusagents prometheusrules servicemonitors podmonitors thanosrulers alertmanagers alertmanagerconfigs probes)
provide operator-crds "$operator ${crds[*]}" operator_crds "$operator" "${crds[@]}"
"$tools/../scripts/install-kubernetes.sh" >/dev/null
# It can't check code for a newer Go than the one that built it, and conda-forge's build is too old.
linter=github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0
provide golangci-lint "$linter $(go env GOVERSION)" from_module golangci-lint "$linter" ""
build etcd real-components go.etcd.io/etcd/server/v3

[ "$*" = --all ] || exit 0
provide kopf kopf==1.45.2 from_pypi kopf kopf==1.45.2
provide grafana-data "$(sha256sum <"$tools/grafana/package-lock.json" | cut -c1-64)" from_npm grafana-data grafana

kubernetes="$(sed -n 's|^require k8s.io/kubernetes \(v[0-9.]*\)$|\1|p' "$tools/kubernetes/go.mod")"
component=k8s.io/component-base/version
# Without these variables the API server reports the version v0.0.0-master, which some clients reject.
stamps="-X $component.gitVersion=$kubernetes -X $component.gitMajor=$(cut -d. -f1 <<<"${kubernetes#v}") -X $component.gitMinor=$(cut -d. -f2 <<<"$kubernetes")"
stamps+=" -X $component.gitCommit=unknown -X $component.buildDate=2026-01-01T00:00:00Z -X k8s.io/client-go/pkg/version.gitVersion=$kubernetes"

for name in kube-apiserver kube-controller-manager kube-scheduler kubectl; do
  build "$name" kubernetes "k8s.io/kubernetes/cmd/$name" "$stamps"
done
for name in client-go-bench elector fleet-operator gated-peer job-operator racer read-peer resync-peer widget-operator; do build "$name" real-components "./cmd/$name"; done
build jaeger jaeger github.com/jaegertracing/jaeger/cmd/all-in-one
# The module of Jaeger lacks its UI, which `npm run screenshots` needs.
provide jaeger-query 1.31.0 from_conda_forge jaeger-query jaeger-query=1.31.0
# Only with the service discovery for Kubernetes, because the cloud clients take most of the time to build.
prometheus=github.com/prometheus/prometheus/cmd/prometheus@v0.316.0
discovery=remove_all_sd,enable_kubernetes_sd
provide prometheus-3 "$prometheus $discovery" from_module prometheus-3 "$prometheus" "$discovery"
build informer-bench real-components ./cmd/informer-bench
metrics=k8s.io/kube-state-metrics/v2@v2.20.0
provide kube-state-metrics "$metrics" from_module kube-state-metrics "$metrics" ""

# external_secrets MODULE@VERSION: builds it in a copy of its module, and keeps its CRDs. The tests need no optimized code.
external_secrets() {
  (cd "$work" && go mod download "$1")
  cp -r --no-preserve=mode "$(go env GOMODCACHE)/$1" "$work/external-secrets"
  (cd "$work/external-secrets" && go build -gcflags='all=-N -l -dwarf=false' -ldflags="-s -w" -o "$bin/external-secrets" .)
  cp "$work/external-secrets/deploy/crds/bundle.yaml" "$bin/external-secrets.crds.yaml"
}
secrets=github.com/external-secrets/external-secrets@v0.16.2
provide external-secrets "$secrets" external_secrets "$secrets"

# with_crds NAME MODULE PACKAGE FOLDER GCFLAGS...: builds a program with the dependencies of a module in tools/, and keeps the CRDs that are in
# this folder of its own module. The tests need no optimized code.
with_crds() {
  cd "$tools/$2"
  go build -gcflags='all=-N -l -dwarf=false' -gcflags=std=-dwarf=false "${@:5}" -ldflags="-s -w" -o "$work/$1" "$3"
  awk 'FNR == 1 { print "---" } 1' "$(go list -f '{{.Module.Dir}}' "$3")/$4"/*.yaml >"$bin/$1.crds.yaml"
  mv "$work/$1" "$bin/$1"
  cd "$OLDPWD"
}
# What Flux shares with the peers keeps its flags, so it is not compiled again.
mapfile -t shared < <(sed -n 's|^\t\([^ ]*\) v.*|-gcflags=\1/...=-dwarf=false|p' "$tools/real-components/go.mod")
for name in kustomize-controller source-controller; do
  provide "$name" "$(cat "$tools"/flux/go.{mod,sum} | sha256sum | cut -c1-64)" \
    with_crds "$name" flux "github.com/fluxcd/$name" config/crd/bases "${shared[@]}"
done
provide kueue "$(cat "$tools"/kueue/go.{mod,sum} | sha256sum | cut -c1-64)" with_crds kueue kueue sigs.k8s.io/kueue/cmd/kueue config/components/crd/bases

# operator NAME PACKAGE FOLDER: builds a program with the dependencies of tools/operators, and keeps this folder of its own module.
operator() {
  cd "$tools/operators"
  go build -gcflags='all=-N -l -dwarf=false' -gcflags=std=-dwarf=false "${shared[@]}" -ldflags="-s -w" -o "$work/$1" "$2"
  rm -rf "$bin/$1.manifests"
  cp -r --no-preserve=mode "$(go list -f '{{.Module.Dir}}' "$2")/$3" "$bin/$1.manifests"
  mv "$work/$1" "$bin/$1"
  cd "$OLDPWD"
}
operators="$(cat "$tools"/operators/go.{mod,sum} | sha256sum | cut -c1-64)"
provide sealed-secrets "$operators" operator sealed-secrets github.com/bitnami/sealed-secrets/cmd/controller helm/sealed-secrets
provide cluster-api "$operators" operator cluster-api sigs.k8s.io/cluster-api/core core/config

# prometheus_operator NAME COMMAND
prometheus_operator() {
  (cd "$tools/prometheus-operator" && go build -gcflags='all=-N -l -dwarf=false' -gcflags=std=-dwarf=false "${shared[@]}" -ldflags="-s -w" -o "$work/$1" "${operator%@*}/cmd/$2")
  mv "$work/$1" "$bin/$1"
}
pinned="$(cat "$tools"/prometheus-operator/go.{mod,sum} | sha256sum | cut -c1-64)"
provide prometheus-operator "$pinned" prometheus_operator prometheus-operator operator
provide prometheus-config-reloader "$pinned" prometheus_operator prometheus-config-reloader prometheus-config-reloader

# support_bundle MODULE@VERSION: builds it in a copy, because go install refuses a module that replaces others.
support_bundle() {
  (cd "$work" && go mod download "$1")
  cp -r --no-preserve=mode "$(go env GOMODCACHE)/$1" "$work/troubleshoot"
  local tags=netgo,containers_image_ostree_stub,exclude_graphdriver_devicemapper,exclude_graphdriver_btrfs,containers_image_openpgp
  (cd "$work/troubleshoot" && CGO_ENABLED=0 go build -tags "$tags" -gcflags='all=-N -l -dwarf=false' -ldflags="-s -w" -o "$bin/support-bundle" ./cmd/troubleshoot)
}
troubleshoot=github.com/replicatedhq/troubleshoot@v0.133.0
provide support-bundle "$troubleshoot" support_bundle "$troubleshoot"
provide traefik traefik=3.7.1 from_conda_forge traefik traefik=3.7.1

# gateway_crds MODULE@VERSION: keeps the standard CRDs of the Gateway API.
gateway_crds() {
  (cd "$work" && go mod download "$1")
  rm -rf "$bin/gateway-crds"
  cp -r --no-preserve=mode "$(go env GOMODCACHE)/$1/config/crd/standard" "$bin/gateway-crds"
}
gateway=sigs.k8s.io/gateway-api@v1.5.1
provide gateway-crds "$gateway" gateway_crds "$gateway"

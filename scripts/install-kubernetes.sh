#!/usr/bin/env bash
# Installs the control plane of one Kubernetes version from conda-forge, and prints its folder for KUBEBUILDER_ASSETS.
# The version defaults to that of `npm run test:real`, which also gets kubectl and the programs of a node.
# It goes into ${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}, and only the first run needs micromamba.
set -euo pipefail

versions="$(dirname "${BASH_SOURCE[0]}")/../test/real/harness/suites.ts"
ci_version="$(sed -n 's|^export const CI_KUBERNETES = "\(.*\)";$|\1|p' "$versions")"
version="${1:-${ci_version:?cannot find CI_KUBERNETES in $versions}}"
prefix="${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}/kubernetes-$version"

packages=("kubernetes-server=$version")
programs=(kube-apiserver kube-controller-manager)
if [ "$version" = "$ci_version" ]; then
  packages+=("kubernetes-node=$version" "kubernetes-client=$version" runc)
  programs+=(kubelet kube-proxy kubectl runc)
fi

is_installed() {
  local program
  for program in "${programs[@]}"; do [ -x "$prefix/bin/$program" ] || return 1; done
}

if ! is_installed; then
  if ! command -v micromamba >/dev/null; then
    echo "cannot install Kubernetes $version: install micromamba first" >&2
    exit 1
  fi
  rm -rf "$prefix"
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "${packages[@]}" >&2
fi
echo "$prefix/bin"

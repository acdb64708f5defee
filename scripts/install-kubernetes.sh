#!/usr/bin/env bash
# Installs the control plane of one Kubernetes version from conda-forge, and prints its folder for KUBEBUILDER_ASSETS.
# It goes into ${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}, and only the first run needs micromamba.
set -euo pipefail

version="${1:?missing version: for example, run scripts/install-kubernetes.sh 1.34.3}"
prefix="${STALEWATCH_TOOLS:-$HOME/.cache/stalewatch}/kubernetes-$version"

if [ ! -x "$prefix/bin/kube-apiserver" ] || [ ! -x "$prefix/bin/kube-controller-manager" ]; then
  if ! command -v micromamba >/dev/null; then
    echo "cannot install Kubernetes $version: install micromamba first" >&2
    exit 1
  fi
  micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge "kubernetes-server=$version" >&2
fi
echo "$prefix/bin"

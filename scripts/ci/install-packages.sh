#!/usr/bin/env bash
# Installs the Debian packages that .ci/run needs. With --all, it adds those that only the long suites and benchmarks need. Needs root.
set -euo pipefail

packages=(prometheus prometheus-alertmanager openssl chromium fonts-dejavu-core fonts-liberation zsh fish curl binutils)
packages+=(containerd runc containernetworking-plugins busybox-static iptables iproute2 conntrack python3-minimal) # for the real node
case "$*" in
  "") ;;
  --all) packages+=(victoria-metrics nginx-light python3-venv jq time pngquant) ;;
  *)
    echo "unknown arguments $*: use --all or none" >&2
    exit 2
    ;;
esac

dpkg -s "${packages[@]}" >/dev/null 2>&1 && exit 0

# Keeps Debian from starting them as services.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod +x "$policy"
  trap 'rm -f "$policy"' EXIT
fi
apt-get update -q
DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends "${packages[@]}"

#!/usr/bin/env bash
# Prepares a privileged container with cgroup v2 for a real node: moves its processes into a child cgroup, so that its root can pass
# controllers to others. Run it only in a container.
set -euo pipefail
cd /sys/fs/cgroup
# Only cgroup v2 has this file, and the root of a machine lacks it.
[ -e cgroup.type ] || exit 0
mkdir -p processes
mapfile -t pids <cgroup.procs
for pid in "${pids[@]}"; do
  echo "$pid" >processes/cgroup.procs || [ ! -e "/proc/$pid" ]
done
sed 's/[^ ]\+/+&/g' cgroup.controllers >cgroup.subtree_control

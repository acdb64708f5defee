#!/usr/bin/env bash
# Runs inside.ts with its own cgroups, network, mounts and process IDs, and without a route out. real-node.ts starts it.
# Usage: isolate.sh join DIRECTORY NODE CONTROLLERS:CGROUP...
# Each stage needs a new process image, so the script calls itself with the name of the next.
set -euo pipefail
stage="$1" directory="$2" node="$3"
cgroups=("${@:4}")

mount_cgroups() {
  local cgroup controllers folder controller
  if [ "${cgroups[0]%%:*}" = unified ]; then
    mount -t tmpfs none /sys/fs/cgroup # the kernel does not mount a file system directly on itself
    mount -t cgroup2 none /sys/fs/cgroup
    sed 's/[^ ]\+/+&/g' /sys/fs/cgroup/cgroup.controllers >/sys/fs/cgroup/cgroup.subtree_control
    return
  fi
  mount -t tmpfs none /sys/fs/cgroup
  for cgroup in "${cgroups[@]}"; do
    controllers="${cgroup%%:*}"
    folder="/sys/fs/cgroup/${controllers#name=}"
    mkdir "$folder"
    mount -t cgroup -o "${controllers/#name=/none,name=}" cgroup "$folder"
    [[ "$controllers" == *,* ]] || continue
    for controller in ${controllers//,/ }; do ln -s "$folder" "/sys/fs/cgroup/$controller"; done
  done
}

mount_files() {
  local path setting file
  mount -t tmpfs none /run
  for path in /var/lib /var/log; do
    mkdir -p "$directory/disk$path"
    mount --bind "$directory/disk$path" "$path"
  done
  # The kubelet would write these kernel settings. It gets private files instead, so that the machine keeps its own.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file="$(mktemp -p /run)"
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
  # Shares mounts with the pods. Those of the machine became private when the namespace was created.
  mount --make-rshared /
}

# The addresses are those of network.ts. The settings in /proc/sys/net belong to the namespace.
create_network() {
  echo node-1 >/proc/sys/kernel/hostname
  ip link set lo up
  ip link add node0 type bridge
  ip address add 10.200.0.1/24 dev node0
  ip link set node0 up
  ip route add 10.96.0.0/16 dev node0
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

case "$stage" in
join)
  for cgroup in "${cgroups[@]}"; do echo $$ >"${cgroup#*:}/cgroup.procs"; done
  exec unshare --cgroup "$0" unshare "${@:2}"
  ;;
unshare)
  # In cgroup v2, a cgroup that passes controllers to its children must be empty.
  if [ "${cgroups[0]%%:*}" = unified ]; then
    mkdir "${cgroups[0]#*:}/system"
    echo $$ >"${cgroups[0]#*:}/system/cgroup.procs"
  fi
  exec unshare --mount --net --uts --ipc --pid --fork --kill-child --mount-proc "$0" run "${@:2}"
  ;;
run)
  mount_cgroups
  mount_files
  create_network
  # This shell stays process 1, because Node does not reap orphans. When it exits, the kernel kills all other processes.
  "$node" "$(dirname "$0")/inside.ts" "$directory"
  exit
  ;;
esac

# shellcheck shell=bash
# Sourced by the checks of this folder. Runs them beside Podman with Docker's API, in network and mount namespaces that end with them.
# They reach no registry, and no other engine of the machine. `install` gets what they need.

script=$(realpath "$0")
cd "$(dirname "$script")/../.." || exit
repository=$PWD
tools=${AGENTNET_CONTAINER_TOOLS:-$repository/.artifacts/containers}
passed=0

# The checks keep their files here. The folder is deleted only if all pass.
export work=${AGENTNET_ENGINE_FOLDER:-$(mktemp -d -t agentnet-containers-XXXXXX)}

# within SECONDS COMMAND...: repeats the command until it succeeds.
within() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 1
  done
}

# check NAME COMMAND...: each check builds on those before it, so the first failure ends the script.
check() {
  local name=$1 began=$SECONDS log container
  shift
  if "$@"; then
    echo "passed  $name  $((SECONDS - began)) s"
    passed=$((passed + 1))
    return
  fi

  echo "FAILED  $name"
  for container in $(podman ps --all --format '{{.Names}}'); do podman logs "$container" > "$work/$container.log" 2>&1; done
  for log in "$work"/*.log; do echo "== The end of $log"; tail -n 15 "$log" | cut -c 1-400; done
  exit 1
}

# image NAME PATH... -- INSTRUCTION...: makes an image of these files of the machine, those in $work/root, the libraries that they need, and a shell.
image() {
  local name=$1 root=$work/root paths=(/usr/bin/{sh,dash,env,sleep,cat,ls,mkdir,chown}) changes=() one
  shift
  while [ "$1" != -- ]; do paths+=("$1"); shift; done
  shift
  for one; do changes+=(--change "$one"); done

  mkdir -p "$root"/{usr/{bin,lib,lib64},etc,tmp}
  chmod 1777 "$root/tmp"
  for one in bin lib lib64; do ln -s "usr/$one" "$root/$one"; done
  (cd / && cp -a --parents "${paths[@]}" "$root") || return
  find "$root" -type f \( -perm -u+x -o -name '*.so*' \) ! -name '*.dll' ! -name '*.py' ! -name 'llvmjit*' -exec ldd {} + 2> /dev/null |
    sed -nE 's|^\s+(.* => )?(/[^ ]+) \(.*|\2|p' | grep -v "^$root" | sort -u | xargs cp -Ln --parents -t "$root"
  printf 'root:x:0:0::/root:/bin/sh\npostgres:x:999:999::/tmp:/bin/sh\napp:x:1654:1654::/tmp:/bin/sh\n' > "$root/etc/passwd"
  tar -C "$root" -c . | podman import --quiet "${changes[@]}" - "$name" > /dev/null && rm -rf "$root"
}

# Stands in for the base image of the sample's Dockerfile.
python_image() {
  local python
  python=$(readlink -f /usr/bin/python3)
  image docker.io/library/python:3.13-slim /usr/bin/python3 "$python" "/usr/lib/${python##*/}" -- 'ENV PATH=/usr/bin'
}

# Whether the script already runs in its namespaces. Before that, it can still download packages.
is_isolated() { [ -n "${AGENTNET_ENGINE_FOLDER:-}" ]; }

# start_engine ARGUMENT...: runs the script again in its namespaces, and there returns once the engine answers at $DOCKER_HOST.
start_engine() {
  if ! is_isolated; then
    { [ "$(id -u)" -eq 0 ] && type podman > /dev/null 2>&1; } || { echo "This needs root and Podman. Run .ci/containers/install."; rm -rf "$work"; exit 1; }
    AGENTNET_ENGINE_FOLDER=$work unshare --net --mount bash "$script" "$@" || { rm -rf "$work/storage"; exit 1; }
    rm -rf "$work"
    exit 0
  fi

  isolate || exit
  configure
  trap stop_engine EXIT
  trap 'exit 1' INT TERM
  podman system service --time 0 "$DOCKER_HOST" > "$work/engine.log" 2>&1 &
  check "the engine starts" within 60 curl -sf -o /dev/null --unix-socket "$work/engine.sock" http://engine/_ping
}

isolate() {
  local folder
  ip link set lo up || return
  : > "$work/resolv.conf"
  mount --bind "$work/resolv.conf" /etc/resolv.conf || return
  mkdir -p /var/lib/containers
  for folder in /run /dev/shm /var/lib/containers; do mount -t tmpfs own "$folder" || return; done

  # With control groups of version 1, containers stay in the memory group of the caller. Its limit then holds for them, and `Memory` has no effect.
  for folder in /sys/fs/cgroup/{memory,unified}; do ! mountpoint -q "$folder" || umount "$folder" || return; done
}

configure() {
  unset DOCKER_CONTEXT CONTAINER_HOST {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
  export DOCKER_HOST=unix://$work/engine.sock DOCKER_CONFIG=$work/docker PATH=$work/bin:$tools/bin:$PATH
  export CONTAINERS_CONF=$work/containers.conf CONTAINERS_STORAGE_CONF=$work/storage.conf CONTAINERS_REGISTRIES_CONF=$work/registries.conf
  mkdir -p "$work/bin" "$DOCKER_CONFIG/cli-plugins"
  echo '{}' > "$DOCKER_CONFIG/config.json"
  ln -s "$repository/.artifacts/bin/AgentNet.Cli/debug/AgentNet.Cli" "$work/bin/agentnet"
  ln -s "$tools/bin/docker-compose" "$DOCKER_CONFIG/cli-plugins"
  printf '[storage]\ndriver = "overlay"\ngraphroot = "%s"\nrunroot = "/run/storage"\n' "$work/storage" > "$CONTAINERS_STORAGE_CONF"
  printf '[[registry]]\nlocation = "localhost"\ninsecure = true\n' > "$CONTAINERS_REGISTRIES_CONF"

  # Podman's default limits are higher than some machines allow.
  cat > "$CONTAINERS_CONF" <<END
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
init_path = "$(command -v catatonit)"
log_driver = "k8s-file"
[engine]
runtime = "crun"
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_backend = "netavark"
network_config_dir = "$work/networks"
END
}

stop_engine() {
  local code=$?
  exec 2> /dev/null

  # A node would start its containers again, so the jobs end first. A frozen container cannot be killed.
  jobs -p | xargs kill -9
  wait
  podman unpause --all > /dev/null
  podman rm --all --force --time 0 > /dev/null
  rmdir /sys/fs/cgroup/*/libpod_parent/{conmon,}
  echo "$passed passed, $((code != 0)) failed"
}

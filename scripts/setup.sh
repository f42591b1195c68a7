# Sourced by the other scripts: installs what they need, once, quietly; picks the linker.
# Nothing here starts a service.
# shellcheck shell=bash disable=SC2034  # the lists of packages are for the scripts that source this

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
built=$root/build/release
setup_options=(--buildtype=release)

# Lets checkouts in different folders share the compiler cache.
export CCACHE_BASEDIR=$root

build_packages=(
  g++ meson ninja-build ccache mold pkg-config protobuf-compiler
  libboost1.81-dev libnghttp2-dev libprotobuf-dev libsqlite3-dev libssl-dev libcrypt-dev
  nlohmann-json3-dev libcli11-dev libfmt-dev libyaml-cpp-dev
  prometheus-cpp-dev libjemalloc-dev zlib1g-dev libzstd-dev doctest-dev
)

# The third-party clients and tools that the tests need.
test_packages=(
  curl openssl python3 python3-etcd python3-etcd3 python3-etcd3gw python3-hpack python3-protobuf
  python3-websocket sqlite3 strace
)

is_installed() {
  dpkg-query -W -f '${Status}' "$1" 2>/dev/null | grep -q 'ok installed'
}

# need PACKAGE...: installs those that are missing, as root or with sudo.
need() {
  local missing=() package
  for package in "$@"; do
    is_installed "$package" || missing+=("$package")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  local sudo=()
  if [ "$(id -u)" -ne 0 ]; then
    if ! command -v sudo >/dev/null; then
      echo "These packages are missing: ${missing[*]}" >&2
      echo "Run this script as root, or install sudo, or install them yourself." >&2
      return 1
    fi
    sudo=(sudo)
  fi
  echo "installing: ${missing[*]}" >&2
  local log
  log=$(mktemp)
  if ! { "${sudo[@]}" apt-get update -q &&
         "${sudo[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -q \
           --no-install-recommends "${missing[@]}"; } >"$log" 2>&1; then
    cat "$log" >&2
    echo "installing packages failed; the output is above" >&2
    return 1
  fi
  rm -f "$log"
}

# configure: sets up the build directory unless it is there. The programs and their tests share it,
# so that everything is compiled once. With QUORATE_WERROR=true, warnings are errors in a new one.
configure() {
  [ -f "$built/build.ninja" ] && return 0
  local ld=()
  command -v mold >/dev/null && ld=(env CXX_LD=mold)
  echo "preparing $built; the first build takes some minutes" >&2
  "${ld[@]}" meson setup "$built" "$root" "${setup_options[@]}" \
    -Dwerror="${QUORATE_WERROR:-false}" >"$root/build/setup.log" 2>&1 || {
    cat "$root/build/setup.log" >&2
    return 1
  }
}

# show_progress: reads ninja's "[12/345] .." lines and prints the progress. On a terminal it updates
# one line; elsewhere it prints a line every 30 seconds.
show_progress() {
  local line shown=$SECONDS
  while IFS= read -r line; do
    [[ $line =~ ^\[([0-9]+)/([0-9]+)\] ]] || continue
    local text="building: ${BASH_REMATCH[1]} of ${BASH_REMATCH[2]} steps"
    if [ -t 2 ]; then
      printf '\r\033[K%s' "$text" >&2
    elif [ $((SECONDS - shown)) -ge 30 ]; then
      echo "$text" >&2
      shown=$SECONDS
    fi
  done
  [ ! -t 2 ] || printf '\r\033[K' >&2
}

# build TARGET...: shows the progress, and the compiler's output only if the build fails.
build() {
  configure
  local log
  log=$(mktemp)
  if ! ninja -C "$built" "$@" 2>&1 | tee "$log" | show_progress; then
    grep -vE '^\[[0-9]+/[0-9]+\]' "$log" >&2
    rm -f "$log"
    return 1
  fi
  rm -f "$log"
}

# peers: Debian's etcd and etcdctl, unpacked under build/peers and never installed; sets
# QUORATE_PEERS for tests and measurements that compare with them.
peers() {
  export QUORATE_PEERS=$root/build/peers
  [ -x "$QUORATE_PEERS/usr/bin/etcd" ] && [ -x "$QUORATE_PEERS/usr/bin/etcdctl" ] && return 0
  mkdir -p "$QUORATE_PEERS/packages"
  echo "downloading etcd to compare with" >&2
  (
    cd "$QUORATE_PEERS/packages" || exit 1
    if ! apt-get download -q etcd-server etcd-client >download.log 2>&1; then
      cat download.log >&2
      exit 1
    fi
    for package in ./*.deb; do dpkg -x "$package" "$QUORATE_PEERS"; done
  )
}

# need_patroni: installs Patroni and PostgreSQL, but keeps Debian's package from creating and
# starting a database.
need_patroni() {
  local settings=/etc/postgresql-common/createcluster.d sudo=()
  if ! is_installed postgresql-15; then
    [ "$(id -u)" -eq 0 ] || sudo=(sudo)
    "${sudo[@]}" mkdir -p "$settings"
    echo 'create_main_cluster = false' | "${sudo[@]}" tee "$settings/tests.conf" >/dev/null
  fi
  need patroni postgresql-15
  "${sudo[@]}" rm -f "$settings/tests.conf"
}

# npm_clients: the clients that tests take from npm, under build/npm; sets NODE_PATH. Without npm or
# its registry these tests are skipped.
npm_clients() {
  local dir=$root/build/npm
  export NODE_PATH=$dir/node_modules
  [ -d "$NODE_PATH/etcd3" ] && return 0
  command -v npm >/dev/null || need nodejs npm || return 0
  echo "downloading clients from npm" >&2
  timeout 120 npm install --prefix "$dir" --ignore-scripts --no-audit --no-fund etcd3@1.1.2 \
    >"$root/build/npm.log" 2>&1 || echo "npm gave none; build/npm.log says why" >&2
}

mkdir -p "$root/build"

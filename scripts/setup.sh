# Sourced by the other scripts: installs what they need, once, quietly; picks the linker.
# Nothing here starts a service.
# shellcheck shell=bash disable=SC2034  # the lists of packages are for the scripts that source this

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
built=$root/build/release
schema=$root/build/kubernetes-schema
# -O3 compiles longer, and the benchmark shows no gain.
setup_options=(--optimization=2 -Ddebug=false -Dquick_build=true)

# Lets checkouts in different folders share the compiler cache. ccache's depend mode would save a
# preprocessor run, but end that: Meson's unity files name their sources by absolute paths.
export CCACHE_BASEDIR=$root
# Sanitized objects have debug information, and would otherwise be cached for one folder only.
export CCACHE_NOHASHDIR=true
# ccache's manual demands these for precompiled headers.
export CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime

is_debian12() {
  grep -qs '^12\.' /etc/debian_version
}

# Debian 12's default Boost is too old. That of Debian 13 and Ubuntu 24.04 is new enough.
boost_package=libboost-dev
if is_debian12; then boost_package=libboost1.81-dev; fi

tool_packages=(g++ meson ninja-build ccache mold pkg-config protobuf-compiler)
library_packages=(
  "$boost_package" libnghttp2-dev libprotobuf-dev libsqlite3-dev libssl-dev libcrypt-dev
  nlohmann-json3-dev libcli11-dev libfmt-dev libyaml-dev libabsl-dev libutf8proc-dev
  libjemalloc-dev zlib1g-dev libzstd-dev doctest-dev
)
build_packages=("${tool_packages[@]}" "${library_packages[@]}")

# The third-party clients and tools that the tests need.
test_packages=(
  age curl git iproute2 openssl python3 python3-cryptography python3-etcd python3-etcd3
  python3-etcd3gw python3-hpack python3-jsonschema python3-protobuf python3-websocket python3-yaml
  btrfs-progs e2fsprogs jq logrotate sqlite3 strace systemd xfsprogs zstd
)

has_apt() {
  command -v apt-get >/dev/null && command -v dpkg-query >/dev/null
}

is_installed() {
  dpkg-query -W -f '${Status}' "$1" 2>/dev/null | grep -q 'ok installed'
}

# apt_get ARGUMENT...: runs apt-get as root, and shows its output only if it fails. Waits while
# another program holds one of apt's locks, as the automatic updates do on a new machine. apt's own
# option DPkg::Lock::Timeout does not cover the locks of the package lists and of the downloads.
apt_get() {
  local sudo=() output holder said='' deadline=$((SECONDS + 1800))
  [ "$(id -u)" -eq 0 ] || sudo=(sudo)
  until output=$("${sudo[@]}" env LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get -q "$@" 2>&1); do
    if ! holder=$(grep -m1 -o 'Could not get lock .*' <<<"$output") || ((SECONDS > deadline)); then
      printf '%s\n' "$output" "apt-get $1 failed; its output is above" >&2
      return 1
    fi
    [ "$holder" = "$said" ] || echo "waiting for apt's lock ${holder#Could not get lock }" >&2
    said=$holder
    sleep 2
  done
}

# need PACKAGE...: installs those that are missing, as root or with sudo. On a system without apt it
# does nothing, and `configure` says what is missing.
need() {
  has_apt || return 0
  local missing=() package
  for package in "$@"; do
    is_installed "$package" || missing+=("$package")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  if [ "$(id -u)" -ne 0 ] && ! command -v sudo >/dev/null; then
    echo "These packages are missing: ${missing[*]}" >&2
    echo "Run this script as root, or install sudo, or install them yourself." >&2
    return 1
  fi
  echo "installing: ${missing[*]}" >&2
  apt_get update && apt_get install -y --no-install-recommends "${missing[@]}"
}

# print_requirements: what the build needs, with the versions that meson.build checks.
print_requirements() {
  echo "The build needs g++ 12 or later (or a current clang), meson 1.0 or later, ninja, pkg-config"
  echo "and protoc. It needs these libraries with their headers:"
  # pkg-config knows libyaml as yaml-0.1, but package managers do not.
  sed -n -e "s/'yaml-0.1'/'libyaml'/" \
    -e "s/.*dependency('\([^']*\)', version : '>=\([^']*\)'.*/  \1 \2 or later/p" \
    "$root/meson.build"
  echo "  libxcrypt"
  echo "Install them with the system's package manager, and run this script again."
}

# configure: sets up the build directory unless it is there with these options. The programs and
# their tests share it. With QUORATE_WERROR=true, warnings are errors in a new one.
configure() {
  local ld=() stamp=$built/setup-options options=("${setup_options[@]}")
  need_schema
  # The options change when the schema arrives, so a later download takes effect.
  [ ! -d "$schema" ] || options+=("-Dkubernetes_schema=$schema")
  [ -f "$built/build.ninja" ] && [ "$(cat "$stamp" 2>&1)" = "${options[*]}" ] && return 0
  # Meson keeps an old directory's defaults, so forget them. The compiler cache has the objects.
  rm -rf "$built/meson-private"
  command -v mold >/dev/null && ld=(env CXX_LD=mold)
  echo "preparing $built; the first build takes some minutes" >&2
  "${ld[@]}" meson setup "$built" "$root" "${options[@]}" \
    -Dwerror="${QUORATE_WERROR:-false}" >"$root/build/setup.log" 2>&1 || {
    cat "$root/build/setup.log" >&2
    print_requirements >&2
    return 1
  }
  echo "${options[*]}" >"$stamp"
}

# work_of: reads ninja's lines, and prints how much their steps compile. A unit counts by its number
# of files, and its headers count as eight more.
work_of() {
  local line unit files work=0
  while IFS= read -r line; do
    [[ $line =~ Compiling\ C\+\+\ object\ (.*)\.o$ ]] || continue
    unit=$built/${BASH_REMATCH[1]/meson-generated_/} files=(one)
    [[ $unit != *-unity* || ! -f $unit ]] || mapfile files <"$unit"
    work=$((work + 8 + ${#files[@]}))
  done
  echo "$work"
}

# show_progress WORK: reads ninja's "[12/345] .." lines, and prints the progress and the time that
# is left. On a terminal it updates one line; elsewhere it prints a line every 30 seconds.
show_progress() {
  local line text left shown=$SECONDS begun=$SECONDS whole=$1 finished=0
  while IFS= read -r line; do
    [[ $line =~ ^\[([0-9]+)/([0-9]+)\] ]] || continue
    text="building: ${BASH_REMATCH[1]} of ${BASH_REMATCH[2]} steps"
    finished=$((finished + $(work_of <<<"$line")))
    if ((SECONDS - begun >= 20 && finished > 0)); then
      left=$(((SECONDS - begun) * (whole - finished) / finished))
      ((left < 0)) || text+=", about $((left / 60 + 1)) min left"
    fi
    if [ -t 2 ]; then
      printf '\r\033[K%s' "$text" >&2
    elif [ $((SECONDS - shown)) -ge 30 ]; then
      echo "$text" >&2
      shown=$SECONDS
    fi
  done
  [ ! -t 2 ] || printf '\r\033[K' >&2
}

# compilers: prints how many may run at once. Each takes a CPU, and up to 1.5 GB of memory.
compilers() {
  local name kilobytes fit=1 cpus
  cpus=$(nproc 2>/dev/null || echo 1)
  while read -r name kilobytes _; do
    [ "$name" != MemAvailable: ] || fit=$((kilobytes / 1500000))
  done </proc/meminfo
  echo $((fit < 1 ? 1 : fit < cpus ? fit : cpus))
}

# build TARGET...: shows the progress, and the compiler's output only if the build fails.
# NINJAFLAGS go to ninja: with NINJAFLAGS=-j1 the build needs the least memory.
build() {
  configure
  local log flags work
  read -ra flags <<<"-j$(compilers) ${NINJAFLAGS:-}"
  work=$(ninja -C "$built" -n "$@" 2>&1 | work_of) || work=0
  log=$(mktemp)
  if ! ninja -C "$built" "${flags[@]}" "$@" 2>&1 | tee "$log" | show_progress "$work"; then
    grep -vE '^\[[0-9]+/[0-9]+\]' "$log" >&2
    rm -f "$log"
    return 1
  fi
  rm -f "$log"
}

# plan_tests TIER ARGUMENT...: sets test_names, test_targets, test_needs and tests_left_out.
# scripts/test_plan.py explains them.
plan_tests() {
  local plan
  plan=$("$root/scripts/test_plan.py" "$built" "$@") || return
  { read -ra test_names; read -ra test_targets; read -ra test_needs; read -r tests_left_out; } \
    <<<"$plan"
}

# debian_mirror: prints the mirror that this machine uses, or nothing if it is not Debian.
debian_mirror() {
  # shellcheck disable=SC2016  # apt expands $(SITE)
  apt-get indextargets --format '$(SITE)' 'Origin: Debian' 'Label: Debian' | sed -n 1p
}

# download_from_debian MIRROR RELEASE PACKAGE...: into the current directory. apt gets package lists
# of its own there, so the system's sources stay as they are.
download_from_debian() {
  local mirror=$1 keys=/usr/share/keyrings/debian-archive-keyring.gpg
  [ -n "$mirror" ] || return 1
  mkdir -p lists/partial
  echo "deb [signed-by=$keys] $mirror $2 main" >sources.list
  local apt=(apt-get -q -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State::Lists=$PWD/lists" -o Dir::State::status=/dev/null -o "Dir::Cache=$PWD"
    -o Acquire::Languages=none -o Acquire::Retries=0 -o Acquire::http::Timeout=15)
  "${apt[@]}" update && "${apt[@]}" download "${@:3}" && rm -rf lists ./*.bin
}

# download_schema: into the current directory. Debian 14 has Kubernetes 1.36 or later. If the mirror
# lacks that release, Debian 13 has 1.32. Other systems take their own.
download_schema() {
  local packages=(golang-k8s-api-dev golang-k8s-apimachinery-dev) package mirror
  mirror=$(debian_mirror)
  if [ -n "$mirror" ]; then
    download_from_debian "$mirror" forky "${packages[@]}" ||
      download_from_debian "$mirror" trixie "${packages[@]}" || return 1
  else
    apt-get download -q "${packages[@]}" || return 1
  fi
  for package in ./*.deb; do
    # With today's time on the files, ninja sees that they are new.
    dpkg-deb --fsys-tarfile "$package" | tar -xm || return 1
    # shellcheck disable=SC2016  # dpkg expands the fields
    dpkg-deb -W --showformat='${source:Package} ${source:Version}\n' "$package" >>versions
  done
  cat usr/share/doc/*/copyright >copyright &&
    mv copyright versions usr/share/gocode/src/k8s.io && mv -T usr/share/gocode/src/k8s.io "$schema"
}

# need_schema: Kubernetes' types, for --decode. The build goes on without them, and the next script
# tries again.
need_schema() {
  [ ! -d "$schema" ] && [ -z "${has_tried_schema:-}" ] || return 0
  has_tried_schema=true
  local work why="this system has no apt"
  if has_apt; then
    echo "downloading Kubernetes' schema" >&2
    work=$(mktemp -d "$schema.XXXXXX")
    (cd "$work" && download_schema) >"$schema.log" 2>&1 || why="${schema#"$root"/}.log says why"
    rm -rf "$work"
  fi
  if [ -d "$schema" ]; then
    sed -n 's/.*-api 0\.\([0-9]*\).*/the schema is from Kubernetes 1.\1/p' "$schema/versions" >&2
    return
  fi
  echo "Kubernetes' schema is missing ($why), so --decode will name only the kind and metadata" \
    "of objects. To add it by hand, put the Go modules api and apimachinery of k8s.io into" \
    "${schema#"$root"/}." >&2
}

# peers: etcd and etcdctl, unpacked under build/peers and never installed; sets QUORATE_PEERS for
# tests and measurements that compare with them. The tests list how we differ from Debian 12's etcd,
# so a later Debian downloads that one too. Other systems take their own.
# QUORATE_PEERS may name a directory with another etcd.
peers() {
  if [ "${QUORATE_PEERS:-$root/build/peers}" != "$root/build/peers" ]; then
    QUORATE_PEERS=$(realpath -e "$QUORATE_PEERS")
    return
  fi
  export QUORATE_PEERS=$root/build/peers
  [ -x "$QUORATE_PEERS/usr/bin/etcd" ] && [ -x "$QUORATE_PEERS/usr/bin/etcdctl" ] && return 0
  if ! has_apt; then
    echo "to compare with etcd, copy etcd and etcdctl to $QUORATE_PEERS/usr/bin" >&2
    return 0
  fi
  mkdir -p "$QUORATE_PEERS/packages"
  echo "downloading etcd to compare with" >&2
  (
    cd "$QUORATE_PEERS/packages" || exit 1
    if ! { { ! is_debian12 &&
             download_from_debian "$(debian_mirror)" bookworm etcd-server etcd-client; } ||
           apt-get download -q etcd-server etcd-client; } >download.log 2>&1; then
      cat download.log >&2
      exit 1
    fi
    for package in ./*.deb; do dpkg -x "$package" "$QUORATE_PEERS"; done
  )
}

# need_clients: what every test with a real server may use. All of it comes from Debian.
need_clients() {
  need "${test_packages[@]}"
  peers
}

# need_patroni: installs Patroni and PostgreSQL, but keeps Debian's package from creating and
# starting a database.
need_patroni() {
  local settings=/etc/postgresql-common/createcluster.d sudo=()
  has_apt || return 0
  if ! is_installed postgresql; then
    [ "$(id -u)" -eq 0 ] || sudo=(sudo)
    "${sudo[@]}" mkdir -p "$settings"
    echo 'create_main_cluster = false' | "${sudo[@]}" tee "$settings/tests.conf" >/dev/null
  fi
  need patroni postgresql
  "${sudo[@]}" rm -f "$settings/tests.conf"
}

# need_chromium: for the tests of the console, which are skipped without it. Debian's headless shell
# is Chromium without its windows. Ubuntu has Chromium only as a snap.
need_chromium() {
  command -v chromium-headless-shell chromium >/dev/null && return 0
  grep -qsx ID=debian /etc/os-release || return 0
  need chromium-headless-shell fonts-dejavu-core || echo "the console stays untested" >&2
}

# need_nginx: a proxy in front of the server. It is unpacked under build/nginx, because installing
# the package would start a web server.
need_nginx() {
  local dir=$root/build/nginx
  export PATH=$PATH:$dir/usr/sbin
  if command -v nginx >/dev/null || ! has_apt; then return 0; fi
  echo "downloading nginx" >&2
  mkdir -p "$dir"
  (cd "$dir" && apt-get download -q nginx && dpkg -x ./nginx_*.deb .) >"$dir.log" 2>&1 ||
    echo "apt gave none; build/nginx.log says why" >&2
}

# need_shells: for the tests of completion.
need_shells() {
  need fish zsh || echo "completion stays untested in fish and zsh" >&2
}

# npm_clients: the clients that tests take from npm, under build/npm; sets NODE_PATH. Without npm or
# its registry these tests are skipped.
npm_clients() {
  local dir=$root/build/npm
  export NODE_PATH=$dir/node_modules
  [ -d "$NODE_PATH/etcd3" ] && [ -d "$NODE_PATH/ws" ] && return 0
  command -v npm >/dev/null || need nodejs npm || return 0
  echo "downloading clients from npm" >&2
  timeout 120 npm install --prefix "$dir" --ignore-scripts --no-audit --no-fund etcd3@1.1.2 \
    ws@8.18.3 >"$root/build/npm.log" 2>&1 || echo "npm gave none; build/npm.log says why" >&2
}

# from_conda_forge PACKAGE PREFIX PROGRAM: installs the package unless PREFIX has the program.
# Without micromamba or its registry, the tests that need the program are skipped.
from_conda_forge() {
  [ -x "$2/bin/$3" ] && return 0
  command -v micromamba >/dev/null || return 0
  echo "downloading $1 from conda-forge" >&2
  rm -rf "$2"
  timeout 180 micromamba create --yes --quiet --prefix "$2" --override-channels \
    --channel conda-forge "$1" >"$root/build/$1.log" 2>&1 ||
    echo "conda-forge gave none; build/$1.log says why" >&2
}

# object_store: a store that speaks S3, from conda-forge, under build/stores; sets QUORATE_STORES.
# QUORATE_STORE=seaweedfs or rclone chooses that one instead of MinIO.
object_store() {
  [ "${QUORATE_STORE:-}" != rclone ] || need_rclone
  local package=minio-server program=minio
  [ "${QUORATE_STORE:-}" != seaweedfs ] || package=seaweedfs program=weed
  local dir=$root/build/stores/$package
  export QUORATE_STORES=$dir/bin
  from_conda_forge "$package" "$dir" "$program"
}

# need_rclone: a second store and a cloud drive, under build/stores; sets QUORATE_RCLONE.
need_rclone() {
  need fuse3
  export QUORATE_RCLONE=$root/build/stores/rclone/bin
  from_conda_forge rclone "$root/build/stores/rclone" rclone
}

# need_helm: for the tests of the chart, under build/helm; sets QUORATE_HELM.
need_helm() {
  export QUORATE_HELM=$root/build/helm/bin/helm
  from_conda_forge kubernetes-helm "$root/build/helm" helm
}

# need_virtual_machine: qemu and the tools that make disks. Debian's kernel and busybox are unpacked
# under build/vm, and never installed. Without them the tests in a virtual machine are skipped.
need_virtual_machine() {
  local dir=$root/build/vm kernel
  has_apt && [ "$(dpkg --print-architecture)" = amd64 ] || return 0
  need qemu-system-x86 cpio kmod e2fsprogs xfsprogs || return 0
  [ ! -d "$dir" ] || return 0
  echo "downloading a kernel for the virtual machine" >&2
  kernel=$(apt-cache depends linux-image-amd64 | awk '/Depends: linux-image/ { print $2; exit }')
  rm -rf "$dir.part"
  mkdir "$dir.part"
  (
    cd "$dir.part" && apt-get download -q "$kernel" busybox-static || exit 1
    for package in ./*.deb; do dpkg -x "$package" . && rm "$package" || exit 1; done
    [ -e lib ] || ln -s usr/lib lib
    /sbin/depmod -b . "$(basename lib/modules/*)" && mv "$dir.part" "$dir"
  ) >"$root/build/vm.log" 2>&1 || echo "apt gave none; build/vm.log says why" >&2
}

# unpack_packages DIRECTORY PACKAGE...: downloads and unpacks them, and installs nothing. After a
# failure there is no DIRECTORY, and the tests that need it are skipped.
unpack_packages() {
  local dir=$1 package
  rm -rf "$dir.part"
  mkdir "$dir.part"
  (
    cd "$dir.part" && apt-get download -q "${@:2}" || exit 1
    for package in ./*.deb; do dpkg -x "$package" . && rm "$package" || exit 1; done
    mv "$dir.part" "$dir"
  ) >"$dir.log" 2>&1 || echo "apt gave none; ${dir#"$root"/}.log says why" >&2
}

# need_busybox: downloads the compat image's two packages to build/busybox. Installing them would
# replace the system's own busybox. Each call takes the current version, or offline the last.
need_busybox() {
  local dir=$root/build/busybox download=(apt-get download -q busybox busybox-static)
  has_apt || return 0
  mkdir -p "$dir"
  (
    cd "$dir" && rm -f busybox*.deb || exit 1
    "${download[@]}" || { apt_get update && "${download[@]}"; }
    mv busybox-static_*.deb static.deb && mv busybox_*.deb dynamic.deb
  ) >"$dir.log" 2>&1 && return 0
  echo "apt gave no busybox; build/busybox.log says why" >&2
  [ ! -f "$dir/dynamic.deb" ] || echo "taking the one from the last run" >&2
}

# need_kubelet: what a real node needs besides the virtual machine. Debian's container runtime goes
# to build/runtime, and CoreDNS to build/coredns.
need_kubelet() {
  local dir=$root/build/runtime
  need_virtual_machine
  need_helm
  from_conda_forge coredns "$root/build/coredns" coredns
  has_apt && [ ! -d "$dir" ] || return 0
  echo "downloading containerd and runc for the virtual machine" >&2
  unpack_packages "$dir" containerd runc containernetworking-plugins
}

# need_engines: Debian 12's podman and Docker with all their dependencies, under build/engines.
# That Debian has only Compose v1, so v2 goes to build/compose.
need_engines() {
  local dir=$root/build/engines packages
  is_debian12 || return 0
  need_virtual_machine
  from_conda_forge docker-compose=2 "$root/build/compose" docker-compose
  [ ! -d "$dir" ] || return 0
  echo "downloading podman and Docker for the virtual machine" >&2
  mapfile -t packages < <(
    apt-get --simulate -o Dir::State::status=/dev/null -o Dir::Cache::pkgcache= install \
      --no-install-recommends docker.io docker-compose podman podman-compose aardvark-dns netavark \
      slirp4netns uidmap | awk '/^Inst / { print $2 }')
  unpack_packages "$dir" "${packages[@]}"
}

mkdir -p "$root/build"

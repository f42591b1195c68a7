#!/usr/bin/env bash
# layer.sh PACKAGES TREE: writes the files that the compat image adds into the new directory TREE.
# PACKAGES has the downloads of need_busybox. All other programs come from this Debian system.
# shellcheck disable=SC2016  # dpkg expands the fields
set -euo pipefail
export LC_ALL=C.UTF-8
umask 022

here=$(dirname "${BASH_SOURCE[0]}") packages=$1 tree=$2
bin=$tree/usr/bin doc=$tree/usr/share/doc/compat
source_format='${source:Package} ${source:Version}\n'
unpacked=$(mktemp -d)
trap 'rm -rf "$unpacked"' EXIT

# credit PACKAGE: records the source and the terms of an installed package.
credit() {
  local source
  source=$(dpkg-query --show --showformat="$source_format" "$1")
  echo "$source" >>"$doc/versions"
  install -m 644 "/usr/share/doc/${1%:*}/copyright" "$doc/${source%% *}.copyright"
}

# add_busybox KIND NAME
add_busybox() {
  dpkg-deb --extract "$packages/$1.deb" "$unpacked/$1"
  # Debian 13 has moved the program from /bin to /usr/bin.
  install "$(find "$unpacked/$1" -path '*/bin/busybox')" "$bin/$2"
  install -m 644 "$unpacked/$1"/usr/share/doc/*/copyright "$doc/busybox.copyright"
  dpkg-deb --show --showformat="$source_format"'${Built-Using}\n' "$packages/$1.deb" |
    sed 's/, /\n/g; s/(= \|)//g; /^$/d' >>"$doc/versions"
}

add_tools() {
  local package name
  for package in bash coreutils findutils grep; do
    dpkg-query --listfiles "$package" | grep -E '^(/usr)?/s?bin/' | xargs cp -P -t "$bin"
    credit "$package"
  done
  # Only the static busybox has crond and su. But its shell ignores PATH, and would run busybox's
  # own find and date. dash and bash do not suit as sh: they less often replace themselves with
  # the last command of -c, which then misses the container's signals.
  add_busybox static busybox
  add_busybox dynamic sh
  ln -s sh "$bin/ash"
  "$bin/busybox" --list | while read -r name; do
    [ -e "$bin/$name" ] || ln -s busybox "$bin/$name"
  done
}

add_libraries() {
  local library file
  # ldd fails for scripts and for static programs.
  { find "$bin" -type f -exec env -i ldd {} + 2>/dev/null || true; } |
    grep -oP '\s\K/\S+(?= \(0x)' | sort -u | while read -r library; do
    install -D "$library" "$tree$library"
    # dpkg knows a file below either /lib or /usr/lib.
    file=$(realpath "$library")
    credit "$(dpkg-query --search "*${file#/usr}" | sed -n '$s/: .*//p')"
  done
  cp -r --parents --no-preserve=mode /usr/lib/locale/C.utf8 /usr/libexec/coreutils "$tree"
}

# Services repeat Bitnami's entry point, command and health check.
add_scripts() {
  local bitnami=$tree/opt/bitnami/scripts/etcd name
  install -D -t "$bitnami" "$here/healthcheck.sh"
  for name in entrypoint.sh run.sh; do ln -s /usr/bin/quorate "$bitnami/$name"; done
  install -D -m 644 -t "$tree/usr/share/quorate" "$here/stop_signal.sh"
}

mkdir -p "$bin" "$doc"
ln -s usr/bin "$tree/bin"
add_tools
add_libraries
add_scripts
sort -u -o "$doc/versions" "$doc/versions"
install -m 644 "$here/README" "$doc"
cp -r /usr/share/common-licenses "$tree/usr/share"

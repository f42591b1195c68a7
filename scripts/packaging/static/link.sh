#!/usr/bin/env bash
# Links the objects of a finished build once more, into one static file that holds all programs.
#   link.sh BUILD FILE
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
output=$(realpath "$2")
cd "$1"
mkdir -p static

objects=()
for name in fmt_library main system; do
  ccache c++ -std=c++20 -O2 -fPIE -Wall -Wextra -c "$here/$name.cc" -o "static/$name.o"
  objects+=("static/$name.o")
done

# Takes the objects and libraries from the commands that link the usual programs.
libraries=()
for program in server/quorate ctl/quoratectl server/wal/quorate-wal-dump; do
  name=$(basename "$program" | tr - _)
  read -ra words < <(ninja -t commands -s "$program")
  for word in "${words[@]}"; do
    case $word in
      # Debian has no archives of these two. We use only the headers of prometheus-cpp.
      */libfmt.so | */libprometheus-cpp-core.so) ;;
      *.so) libraries+=("${word%.so}.a") ;;
      *.a | -l*) libraries+=("$word") ;;
      *.o)
        objects+=("static/$name-${#objects[@]}.o")
        objcopy --redefine-sym "main=${name}_main" "$word" "${objects[-1]}" ;;
    esac
  done
done
mapfile -t libraries < <(printf '%s\n' "${libraries[@]}" | awk '!seen[$0]++')

c++ -o "$output" -fuse-ld=mold -static-pie -s "${objects[@]}" \
  -Wl,--start-group "${libraries[@]}" -Wl,--end-group \
  -Wl,--gc-sections,--icf=safe,-z,pack-relative-relocs,-z,now \
  -Wl,--wrap=X509_get_default_cert_file,--wrap=X509_get_default_cert_dir

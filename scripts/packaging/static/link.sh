# Sourced by scripts/package and scripts/bench: links all programs into one static file.
# shellcheck shell=bash disable=SC2154  # scripts/setup.sh sets root

# link_static FILE
# The file has a build of its own, which optimises at link time.
link_static() {
  local built=$root/build/static/build output
  output=$(realpath "$1")
  # shellcheck disable=SC2034  # for configure
  local setup_options=(--optimization=2 -Ddebug=false -Db_lto=true -Dtests=false)
  configure
  (
    cd "$built" || exit 1
    link_programs "$output"
  )
}

# link_programs FILE: builds and links, in the build directory.
link_programs() {
  local output=$1 program word words name object renamed ours libraries=() flags
  # Takes the objects and libraries from the commands that would link the usual programs.
  local -A program_of
  build build.ninja  # an earlier checkout may have had other libraries
  for program in server/quorate ctl/quoratectl server/wal/quorate-wal-dump; do
    read -ra words < <(ninja -t commands -s "$program")
    for word in "${words[@]}"; do
      case $word in
        # Debian has no archive of fmt; fmt_library.cc takes its place.
        */libfmt.so) ;;
        *.so) libraries+=("${word%.so}.a") ;;
        *.a | -l*) libraries+=("$word") ;;
        *.o) program_of[$word]=$(basename "$program" | tr - _) ;;
      esac
    done
  done
  mapfile -t libraries < <(printf '%s\n' "${libraries[@]}" | awk '!seen[$0]++')
  mapfile -t ours < <(printf '%s\n' "${libraries[@]}" | grep -v '^[-/]')
  build "${ours[@]}" "${!program_of[@]}"

  echo "linking the static programs; this takes some minutes" >&2
  # meson.build says why this warning is off.
  flags=(-O2 -fPIE -ffunction-sections -fdata-sections -Wno-stringop-overflow)
  rm -rf static
  mkdir static
  for name in fmt_library main system; do
    ccache c++ -std=c++20 "${flags[@]}" -Wall -Wextra -o "static/$name.o" \
      -c "$root/scripts/packaging/static/$name.cc"
  done
  # Each main function gets its program's name. objcopy can rename only in machine code.
  # g++ 12 crashes if it partitions such a partial link.
  for object in "${!program_of[@]}"; do
    renamed=static/${object//\//-}
    c++ "${flags[@]}" -r -flto -flto-partition=none -flinker-output=nolto-rel \
      "$object" -o "$renamed"
    objcopy --redefine-sym "main=${program_of[$object]}_main" "$renamed"
  done
  c++ "${flags[@]}" -flto=auto -o "$output" -fuse-ld=mold -static-pie -s static/*.o \
    -Wl,--start-group "${libraries[@]}" -Wl,--end-group \
    -Wl,--gc-sections,--icf=safe,-z,pack-relative-relocs,-z,now \
    -Wl,--wrap=X509_get_default_cert_file,--wrap=X509_get_default_cert_dir
}

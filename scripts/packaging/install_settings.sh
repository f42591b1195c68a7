#!/bin/sh
# install_settings.sh FROM TO: copies the settings file, unless TO already exists.
set -eu
to=${DESTDIR:-}$2
[ -e "$to" ] || install -D -m 644 "$1" "$to"

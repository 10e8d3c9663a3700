#!/bin/sh
home=$(readlink -f "$0")
home=${home%/*/*}
# An installed program runs from the copy of keep-release.sh, which the next package does not change.
[ "$home" != /usr/lib/spirula ] || home=$(readlink -e /usr/lib/spirula-releases/current) || home=/usr/lib/spirula
set -- @MAIN_CLASS@ @PROGRAM@ @KIND@ "$@"
# shellcheck source=launch.sh
. "$home/lib/launch.sh"

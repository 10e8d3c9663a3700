#!/bin/sh
home=$(readlink -f "$0")
home=${home%/*/*}
set -- @MAIN_CLASS@ @PROGRAM@ @KIND@ "$@"
# shellcheck source=launch.sh
. "$home/lib/launch.sh"

# shellcheck shell=sh
# Gives a stopped monitor another monitor map. Arguments: the monitor's name, and the map in Base64.
set -e
. ./functions.sh
offline_monitor "$1" --inject-monmap "$2" > /dev/null

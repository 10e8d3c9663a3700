# shellcheck shell=sh
# Stops a monitor, and prints its monitor map in Base64, or nothing if the host has no such monitor.
# Argument: the monitor's name.
set -e
. ./functions.sh
[ -e "/var/lib/ceph/mon/ceph-$1/done" ] || exit 0
systemctl stop "ceph-mon@$1"
offline_monitor "$1" --extract-monmap

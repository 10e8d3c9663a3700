# shellcheck shell=sh
# Writes the host's ceph.conf, or updates the monitors' addresses in it. Argument: the text of a minimal ceph.conf.
set -e
. ./functions.sh
write_conf "$1"

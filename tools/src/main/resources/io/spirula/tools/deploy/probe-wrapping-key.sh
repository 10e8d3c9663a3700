# shellcheck shell=sh
# Prints the wrapping_key that this host's ceph.conf gives to monitors, or nothing.
. ./functions.sh
configured_wrapping_key

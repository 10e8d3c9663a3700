# shellcheck shell=sh
# Creates a monitor's store, unless it is complete, and starts the monitor.
# Arguments: the monitor's name, its address, the text of its initial keyring, and the wrapping_key or ''.
set -e
. ./functions.sh
name=$1 address=$2 keyring=$3 wrapping_key=$4
directory=/var/lib/ceph/mon/ceph-$name
refuse_foreign_monitor "$directory"
start_monitor "$directory" "$name" "$address" "$keyring" "$wrapping_key"

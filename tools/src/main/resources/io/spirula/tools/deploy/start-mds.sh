# shellcheck shell=sh
# Stores a metadata server's key, and starts the daemon. Arguments: the daemon's name, and the text of its keyring.
set -e
. ./functions.sh
name=$1 keyring=$2
directory=/var/lib/ceph/mds/ceph-$name
install -d -o ceph -g ceph -m 750 "$directory"
write_keyring "$directory/keyring" "$keyring"
systemctl reset-failed "ceph-mds@$name" 2> /dev/null || true
systemctl enable --now "ceph-mds@$name"

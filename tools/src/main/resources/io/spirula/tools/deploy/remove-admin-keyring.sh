# shellcheck shell=sh
# Deletes the key of client.admin from a host that leaves the cluster.
rm -f /etc/ceph/ceph.client.admin.keyring

# shellcheck shell=sh
# Stops a daemon, disables its unit and deletes its data directory. Arguments: mon or mds, and the daemon's name.
systemctl disable --now "ceph-$1@$2"
rm -rf "/var/lib/ceph/$1/ceph-$2"

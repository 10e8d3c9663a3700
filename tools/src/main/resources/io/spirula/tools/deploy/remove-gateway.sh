# shellcheck shell=sh
# Stops a gateway, disables its unit and deletes its key. Argument: the gateway's name, such as rgw.h1.
set -e
systemctl disable --now "ceph-radosgw@$1"
systemctl reset-failed "ceph-radosgw@$1" 2> /dev/null || true
rm -f "/etc/ceph/ceph.client.$1.keyring" "/var/lib/spirula/$1.started"

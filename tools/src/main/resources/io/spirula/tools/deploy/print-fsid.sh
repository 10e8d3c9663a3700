# shellcheck shell=sh
# Prints the fsid in the host's ceph.conf, or nothing.
sed -n 's/^[[:space:]]*fsid *= *\([0-9a-f-]*\).*/\1/p' /etc/ceph/ceph.conf 2> /dev/null | head -n 1

# shellcheck shell=sh
# Restarts the host's OSDs, metadata server and gateway, so that they use the present addresses.
# Arguments: the host's former and its present address, for the options of ceph.conf that say where to listen.
set -e
former=$(echo "$1" | sed 's/\./\\./g')
case $1 in *:*) digits=0-9a-f: ;; *) digits=0-9. ;; esac # A longer address may contain the former one.
sed -i --follow-symlinks -E \
  "/^\s*(public[_ ]addr|rgw[_ ]frontends) *=/ s/([^$digits])$former([^$digits]|\$)/\1$2\2/g" /etc/ceph/ceph.conf
rm -f /run/ceph/ceph-osd@*.failures # The failures at the former address must not delay the start.
systemctl restart ceph-osd.target ceph-mds.target ceph-radosgw.target

# shellcheck shell=sh
# Starts a monitor that has a store, and ends its wait after failures. Argument: the monitor's name.
[ -e "/var/lib/ceph/mon/ceph-$1/done" ] || exit 0
rm -f "/run/ceph/ceph-mon@$1.failures"
systemctl restart "ceph-mon@$1"

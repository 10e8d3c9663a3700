# shellcheck shell=sh
# Lets the host's daemons start again, and starts those that are enabled.
set -e
for kind in radosgw mds osd mon; do
  rm -f "/etc/systemd/system/ceph-$kind@.service.d/maintenance.conf"
done
sync --file-system /etc/systemd/system
systemctl daemon-reload
# The caller waits for the daemons, and names any that has failed.
systemctl start --no-block ceph-mon.target ceph-osd.target ceph-mds.target ceph-radosgw.target

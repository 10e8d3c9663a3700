# shellcheck shell=sh
# Unmounts the disk of a destroyed OSD, and deletes the OSD's traces from the host. Writes to no disk of an OSD.
# Argument: the OSD's id.
set -e
id=$1
directory=/var/lib/ceph/osd/ceph-$id
if [ -L "$directory" ]; then # A link may lead to a disk that the operator has mounted, which must stay mounted.
  rm "$directory"
elif findmnt "$directory" > /dev/null; then
  umount "$directory" || umount --lazy "$directory" # A failed disk may never become idle.
fi
[ ! -e /etc/fstab ] || sed -i "\\|[[:space:]]${directory}[[:space:]]|d" /etc/fstab
[ ! -d "$directory" ] || rmdir --ignore-fail-on-non-empty "$directory"
rm -rf "/etc/systemd/system/ceph-osd@$id.service.d" "/run/ceph/ceph-osd@$id.failures"
systemctl daemon-reload
systemctl reset-failed "ceph-osd@$id" 2> /dev/null || true

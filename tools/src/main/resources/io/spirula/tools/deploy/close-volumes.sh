# shellcheck shell=sh
# Locks the encrypted disks of destroyed OSDs, and deletes their lockbox keys. Writes to no disk of an OSD.
# Argument: an OSD's id for its data disk, or 'all' for all disks of this host, also those with databases.
set -e
if [ "$1" = all ]; then
  volumes=$(ls /etc/ceph/dmcrypt 2> /dev/null || true)
else
  volumes=$(grep -soE '(osd|block)-[0-9a-f-]{36}' "/etc/systemd/system/ceph-osd@$1.service.d/dmcrypt.conf" | uniq)
fi
for volume in $volumes; do
  # A failed disk may never become idle.
  ! findmnt "/var/lib/ceph-dmcrypt/$volume" > /dev/null || umount --lazy "/var/lib/ceph-dmcrypt/$volume"
  ! [ -b "/dev/mapper/spirula-$volume" ] || cryptsetup close --deferred "spirula-$volume"
  rm -f "/etc/ceph/dmcrypt/$volume"
done

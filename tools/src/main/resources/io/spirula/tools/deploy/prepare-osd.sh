# shellcheck shell=sh
# Prepares the disks or directories for an OSD's data and database, and prints the OSD's uuid. Prints 'used' on a second
# line if they have a complete store. If one of them has other data, fails before it writes to any.
# Arguments: the data's path, 'yes' for a raw disk or else '', and the database's path or ''.
#
# No device name is stored, because names change. The OSD's uuid is that of the data's file system, the content of the
# file osd_uuid in a directory, or the uuid of a raw disk's only partition. The database's disk or directory has a
# subdirectory for each OSD, named after its uuid. There, db is the target of the link block.db, and osd is the osd_data
# of an OSD with a raw disk.
set -e
. ./check-osd-disks.sh
# Ceph's type of a partition with an OSD's data. Source: udev/95-ceph-osd.rules of ceph-disk.
partition_type=cafecafe-9b03-4f30-b4c6-b4b80ceff106

if [ -b "$db" ]; then
  [ "$(label "$db")" = spirula-db ] || mkfs.ext4 -q -m 0 -L spirula-db "$db" >&2
  root=$(db_root "$db")
  if ! grep -qs " $root " /etc/fstab; then
    add_to_fstab "$(fs_uuid "$db")" "$root"
    systemctl daemon-reload
  fi
  install -d -m 755 /var/lib/ceph/db "$root"
  findmnt "$root" > /dev/null || mount -o noatime "$db" "$root"
elif [ -n "$db" ]; then
  root=$(db_root "$db")
  (umask 022; mkdir -p "$root")
  as_ceph test -x "$root" || fail "the user ceph can't enter $db"
fi

if [ -n "$raw" ] && [ -z "$volume" ]; then
  if [ -z "$(partition_uuid)" ]; then
    dd if=/dev/zero of="$path" bs=1M count=2 conv=fsync status=none # Overwrites the label of an erased OSD.
    printf 'label: gpt\nstart=1MiB, type=%s, name=spirula-block\n' "$partition_type" |
      flock "$path" sfdisk --quiet --wipe-partitions always "$path" >&2
  fi
  uuid=$(partition_uuid)
  block=/dev/disk/by-partuuid/$uuid
  if ! [ -b "$block" ]; then
    partx --update "$path" || true
    udevadm trigger --settle --parent-match "$(readlink -f "$path")" || true
  fi
  [ -b "$block" ] || fail "udev has not created $block for the partition of $path"
fi

if [ -n "$raw" ]; then
  if ! [ -d "$root/$uuid/osd" ] && ! cmp -s -n 4096 "$block" /dev/zero; then
    fail "$path has the data of an OSD whose database is not in $db. If nobody needs it: wipefs --all $path"
  fi
  echo "$uuid"
  if [ -e "$root/$uuid/osd/done" ]; then echo used; fi
elif [ -b "$path" ]; then
  [ "$(label "$path")" = spirula-osd ] || mkfs.ext4 -q -m 0 -L spirula-osd "$path" >&2
  fs_uuid "$path"
  if debugfs -R 'ls -p /' "$path" 2> /dev/null | grep -q /done/; then echo used; fi
else
  mkdir -p "$path"
  if ! [ -s "$path/osd_uuid" ]; then
    cat /proc/sys/kernel/random/uuid > "$path/osd_uuid"
    sync "$path/osd_uuid"
  fi
  cat "$path/osd_uuid"
  if [ -e "$path/done" ]; then echo used; fi
fi

#!/bin/sh
# Unlocks a disk of 'spirula add-osd --dmcrypt', and mounts its file system, unless that has been done.
#
#   unlock-disk.sh VOLUME      gets the key from the monitors, for a separate OSD
#   unlock-disk.sh VOLUME -    reads the key from the standard input
#
# VOLUME is osd-UUID, block-UUID (a raw disk) or db-UUID. See docs/operate/encrypted-disks.md.
set -eu
PATH=/usr/lib/spirula/bin:$PATH # /usr/bin/ceph may be that of ceph-common.
volume=${1:?name a volume of /etc/ceph/dmcrypt}
# The mount point is outside of /var/lib/ceph, where the user ceph could redirect it with a symbolic link.
uuid=${volume#*-} mapped=/dev/mapper/spirula-$volume directory=/var/lib/ceph-dmcrypt/$volume

fail() {
  echo "cannot unlock $volume: $*" >&2
  exit 1
}

# A disk that has been away returns as another device.
if [ -b "$mapped" ] && ! [ -b "$(cryptsetup status "spirula-$volume" | sed -n 's/^ *device: *//p')" ]; then
  ! findmnt "$directory" > /dev/null || umount --lazy "$directory"
  cryptsetup close "spirula-$volume" || fail "its disk has been away, and a program still has it open"
fi

if ! [ -b "$mapped" ]; then
  disk=$(findfs "UUID=$uuid" 2> /dev/null) || fail "no disk has this uuid"
  # Root must not parse a file system whose blocks the user ceph could write.
  if [ "$(blkid -p -s LABEL -o value "$disk")" != "spirula-luks-${volume%%-*}" ] || [ "$(stat -Lc %U "$disk")" = ceph ]; then
    fail "$disk has not been prepared as such a volume"
  fi
  if [ "${2-}" = - ]; then
    key=$(cat)
  else
    key=$(timeout 60 ceph --keyring "/etc/ceph/dmcrypt/$volume" --name "client.osd-lockbox.$uuid" \
      --connect-timeout 20 --ms-mon-client-mode secure config-key get "dm-crypt/osd/$uuid/luks") ||
      fail "the monitors have not given its key"
  fi
  # The key is in no process's arguments, because printf is built into the shell.
  printf %s "$key" | cryptsetup open --type luks2 --allow-discards --key-file - "$disk" "spirula-$volume"
fi

if [ "${volume%%-*}" = block ]; then
  chown ceph:ceph "$mapped"
elif ! findmnt "$directory" > /dev/null; then
  e2fsck -p "$mapped" >&2 || [ $? -lt 4 ] || fail "its file system needs 'e2fsck $mapped'"
  install -d -m 755 /var/lib/ceph-dmcrypt "$directory"
  mount -t ext4 -o noatime,nodev,nosuid "$mapped" "$directory"
fi

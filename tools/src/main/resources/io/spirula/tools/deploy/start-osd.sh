# shellcheck shell=sh
# Creates an OSD's store on the disks or directories of prepare-osd.sh, unless it is complete, and starts the OSD.
# Arguments: those of prepare-osd.sh, then the OSD's id, its uuid, and the text of its keyring. Without a keyring,
# only a complete store is started.
set -e
. ./functions.sh
path=$1 raw=$2 db=$3 id=$4 uuid=$5 keyring=$6
directory=/var/lib/ceph/osd/ceph-$id block=/dev/disk/by-partuuid/$uuid
volume=$(volume_of "$path")
[ -z "$volume" ] || block=$path

if [ -n "$db" ]; then
  db_directory=$(db_root "$db")/$uuid
  install -d -m 755 "$db_directory"
fi
if [ -n "$raw" ]; then
  path=$db_directory/osd
  install -d -o ceph -g ceph -m 750 "$path"
  chown ceph:ceph "$block" # The package's udev rule does this from now on.
fi

# The OSD's data directory becomes a mount point or a symbolic link.
if [ -b "$path" ]; then
  if ! grep -q "^UUID=$uuid " /etc/fstab; then
    sed -i "\\|[[:space:]]${directory}[[:space:]]|d" /etc/fstab
    add_to_fstab "$uuid" "$directory"
    systemctl daemon-reload # Otherwise systemd unmounts the directory, because the previous disk is gone.
  fi
  [ -L "$directory" ] && rm "$directory"
  mkdir -p "$directory"
  if [ "$(findmnt --noheadings --output UUID "$directory")" != "$uuid" ]; then
    findmnt "$directory" > /dev/null && umount "$directory"
    mount -o noatime "$path" "$directory"
  fi
else
  # A link may lead to a disk that the operator has mounted, which must stay mounted.
  ! [ -L "$directory" ] && findmnt "$directory" > /dev/null && umount "$directory"
  sed -i "\\|[[:space:]]${directory}[[:space:]]|d" /etc/fstab 2> /dev/null || true
  [ -d "$directory" ] && ! [ -L "$directory" ] && rmdir "$directory"
  ln -sfn "$(readlink -f "$path")" "$directory"
fi

if [ -z "$keyring" ]; then
  [ -e "$directory/done" ] || fail "osd.$id has no complete store. If 'spirula add-osd' was interrupted, repeat that"
  if [ -L "$directory/block.db" ] && ! [ -e "$directory/block.db" ]; then
    fail "the database of osd.$id, $(readlink "$directory/block.db"), is not on this host: move its disk here too"
  fi
  # The user ceph may have had another id on the former system. The owner of 'done' changes last.
  if [ "$(stat -c %u "$directory/done")" != "$(id -u ceph)" ]; then
    # With -execdir, a directory that is replaced by a link meanwhile cannot lead elsewhere.
    find "$directory/." ${db:+"$db_directory/db"} ! -path "$directory/./done" -execdir chown -h ceph:ceph {} +
    chown -h ceph:ceph "$directory/done"
  fi
fi
if ! [ -e "$directory/done" ]; then
  rm -rf "$directory/store" "$directory/block" "$directory/block.db"
  chown ceph:ceph "$directory/"
  if [ -n "$db" ]; then
    rm -rf "$db_directory/db"
    install -d -o ceph -g ceph -m 750 "$db_directory/db"
    as_ceph ln -s "$db_directory/db" "$directory/block.db"
  fi
  if [ -n "$raw" ]; then
    # prepare-osd.sh accepts a label on the disk only if this directory exists, so the directory must be durable first.
    sync "$db_directory" "$db_directory/.."
    dd if=/dev/zero of="$block" bs=1M count=1 conv=fsync status=none
    as_ceph ln -s "$block" "$directory/block"
  fi
  write_keyring "$directory/keyring" "$keyring"
  as_ceph ceph-osd -i "$id" --mkfs --osd-uuid "$uuid" --log-file /dev/null
  as_ceph touch "$directory/done"
  sync "$directory/"
elif [ -n "$db" ] && [ "$(readlink "$directory/block.db")" != "$db_directory/db" ]; then
  fail "the database of osd.$id is not in $db. To move it, use 'spirula replace-osd'"
fi

# Drop-in files make the OSD's unit depend on its mounts and its raw disk, and permit access to only that disk.
drop_ins=/etc/systemd/system/ceph-osd@$id.service.d
rm -f "$drop_ins/directory.conf"
if [ -L "$directory" ]; then # RequiresMountsFor of the packaged unit does not follow the link.
  mkdir -p "$drop_ins"
  printf '[Unit]\nRequiresMountsFor=%s\n' "$(readlink "$directory")" > "$drop_ins/directory.conf"
fi
[ -L "$directory/block.db" ] || rm -f "$drop_ins/devices.conf"
if [ -n "$db" ]; then
  mkdir -p "$drop_ins"
  {
    printf '[Unit]\nRequiresMountsFor=%s\n' "$db_directory/db"
    if [ -n "$raw" ]; then
      device=$(systemd-escape --path --suffix=device "$block")
      [ -n "$volume" ] || printf 'Wants=%s\nAfter=%s\n' "$device" "$device"
      printf '[Service]\nPrivateDevices=false\nDevicePolicy=closed\nDeviceAllow=%s rw\n' "$block"
    fi
  } > "$drop_ins/devices.conf"
fi
# Unlike Requires, Wants lets an OSD with a locked disk fail, so that systemd restarts it and tries to unlock again.
rm -f "$drop_ins/dmcrypt.conf"
for name in $volume $(volume_of "$(readlink "$directory/block.db")"); do
  unit=spirula-unlock@$name.service
  printf '[Unit]\nWants=%s\nAfter=%s\n' "$unit" "$unit" >> "$drop_ins/dmcrypt.conf"
done
systemctl daemon-reload
systemctl reset-failed "ceph-osd@$id" 2> /dev/null || true # systemd does not start a unit that has failed too often.
rm -f "/run/ceph/ceph-osd@$id.failures" # The failures of a replaced disk must not delay the new one.
[ -n "$keyring" ] || systemctl stop "ceph-osd@$id" # It may be waiting after its failures.
systemctl enable --now "ceph-osd@$id"

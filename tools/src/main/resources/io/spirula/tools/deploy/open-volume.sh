# shellcheck shell=sh
# Encrypts a disk that probe-volume.sh has accepted, unless that is complete, and unlocks it as each boot will.
# Arguments: the disk, the volume's kind, its uuid, its key, and the text of its lockbox keyring.
set -e
. ./functions.sh
disk=$1 kind=$2 uuid=$3 key=$4 lockbox=$5
volume=$kind-$uuid

# The label spirula-luks-new marks a volume that has never had data.
if [ "$(label "$disk")" != "spirula-luks-$kind" ]; then
  new=spirula-new-$uuid
  [ "$(label "$disk")" = spirula-luks-new ] || require_empty "$disk"
  ! [ -b "/dev/mapper/$new" ] || cryptsetup close "$new"
  # The key has 256 random bits, so a costly key derivation would add nothing.
  printf %s "$key" | cryptsetup luksFormat --batch-mode --type luks2 --cipher aes-xts-plain64 --key-size 512 \
    --pbkdf pbkdf2 --pbkdf-force-iterations 1000 --uuid "$uuid" --label spirula-luks-new --key-file - "$disk"
  printf %s "$key" | cryptsetup open --key-file - "$disk" "$new"
  dd if=/dev/zero of="/dev/mapper/$new" bs=1M count=1 conv=fsync,nocreat status=none # A new volume reads as noise.
  [ "$kind" = block ] || mkfs.ext4 -q -F -m 0 "/dev/mapper/$new" >&2
  cryptsetup close "$new"
  cryptsetup config --label "spirula-luks-$kind" "$disk"
fi

# Ceph keeps the lockbox key on the disk itself. Here a disk alone has nothing that the monitors accept.
install -d -m 700 /etc/ceph/dmcrypt
(umask 077; printf '%s\n' "$lockbox" > /etc/ceph/dmcrypt/.new)
sync /etc/ceph/dmcrypt/.new
mv /etc/ceph/dmcrypt/.new "/etc/ceph/dmcrypt/$volume"
sync /etc/ceph/dmcrypt /etc/ceph
/usr/libexec/spirula/unlock-disk.sh "$volume"

# The OSD gets the volume's uuid, so that 'osd destroy' and 'osd purge' remove the volume's keys.
data=/var/lib/ceph-dmcrypt/$volume/data
if [ "$kind" = osd ] && ! [ -s "$data/osd_uuid" ]; then
  install -d -m 750 "$data"
  echo "$uuid" > "$data/osd_uuid"
  sync "$data/osd_uuid"
fi

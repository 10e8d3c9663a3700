# shellcheck shell=sh disable=SC2154 # helper.sh sets the variables.
# The helper's requests for disks. A ROLE is osd, block (a raw disk) or db. A VOLUME is ROLE-UUID.
#
#   check PATH KIND             fails unless a place is empty or prepared as this KIND: ROLE, luks-ROLE or
#                               directory-ROLE. Prints the uuids of its volume or its OSDs, and 'used' if it has data
#   own DIRECTORY ROLE          creates a directory for the user ceph
#   prepare DISK ROLE           formats and mounts a disk, or partitions it; prints its uuid and the resulting path
#   encrypt DISK ROLE UUID KEY  makes a disk a LUKS2 volume, and unlocks it; prints the resulting path
#   unlock VOLUME KEY           unlocks and mounts a volume
#   release UUID keep|zap       unmounts and locks the data disk of an OSD, and perhaps wipes its signatures
#   find [PATH...]              prints a kind, a uuid and a path for each prepared place; databases are found anywhere

# The mount points are outside of /var/lib/ceph, where the user ceph could redirect them with symbolic links.
mounts=/var/lib/ceph-disks path_pattern='/[A-Za-z0-9_/.@+:-]+'

fs_uuid() { blkid -p -s UUID -o value "$1"; }

label() { blkid -p -s LABEL -o value "$1" || true; }

partition_uuid() {
  sfdisk --dump "$1" 2> /dev/null | sed -n 's/.* uuid=\([^,]*\), name="spirula-block".*/\1/p' | tr A-F a-f
}

# resolve_disk PATH: prints the device file. Links below /dev/shm belong to users, and may change at any time.
resolve_disk() {
  require "$path_pattern" "$1"
  readlink -e "$1" | grep -xE '/dev/(mapper/)?[^/]+' | grep -v '^/dev/\(shm\|mqueue\)$' || fail "there is no disk $1"
}

# names DISK: lists the top of a file system without mounting it.
names() { debugfs -R 'ls -p /' "$1" 2> /dev/null; }

# Prints the uuids in its input, and 'used' if there is one.
used() { if grep -oE "$uuid_pattern"; then echo used; fi; }

require_empty() {
  if [ -n "$(wipefs --no-act --parsable "$1")" ] || [ "$(lsblk --noheadings --output NAME "$1" | wc -l)" != 1 ]; then
    fail "$1 has data or partitions. If nobody needs them: wipefs --all $1"
  fi
}

# check_directory DIRECTORY ROLE: prints the real path, unless giving it to the user ceph could harm the system.
check_directory() {
  require "$path_pattern" "$1"
  directory=$(readlink -m "$1")
  case $directory/ in
    // | /bin/* | /boot/* | /dev/* | /etc/* | /home/* | /lib*/* | /opt/* | /proc/* | /root/* | /run/* | /sbin/* | /snap/* | \
      /sys/* | /tmp/* | /usr/* | /var/*)
      fail "an OSD's directory can't be $1: choose one such as /srv/osd, or one that the user ceph owns"
      ;;
  esac
  above=${directory%/*}
  while [ -n "$above" ]; do
    if [ -L "$above" ] || { [ -e "$above" ] && [ -z "$(find "$above" -maxdepth 0 -user root ! -perm /022)" ]; }; then
      fail "not only root may change $above: give $1 to the user ceph yourself"
    fi
    above=${above%/*}
  done
  [ ! -e "$directory" ] || [ -d "$directory" ] || fail "$1 is neither a disk nor a directory"
  own_files="lost\\+found|$uuid_pattern"
  if [ "$2" = db ] || ! [ -s "$directory/osd_uuid" ]; then
    ! find "$directory" -mindepth 1 -maxdepth 1 -printf '%f\n' 2> /dev/null | grep -qvxE "$own_files" ||
      fail "$1 is not empty: give an empty directory, or one that the user ceph owns"
  fi
  echo "$directory"
}

check() {
  require '(luks-|directory-)?(osd|block|db)' "$2"
  if [ "${2%-*}" = directory ]; then
    directory=$(check_directory "$1" "${2#*-}")
    if [ "$2" = directory-osd ] && [ -e "$directory/done" ]; then head -c 36 "$directory/osd_uuid" | used; fi
    return
  fi
  disk=$(resolve_disk "$1")
  [ -b "$disk" ] || fail "there is no disk $1"
  # Root must not parse a file system whose blocks the caller could write.
  [ "$(stat -c %U "$disk")" != ceph ] || fail "$1 belongs to the user ceph, as the data of a raw OSD does: give a whole disk"
  case $2 in
    luks-*)
      command -v cryptsetup > /dev/null || fail "--dmcrypt needs the package cryptsetup-bin"
      case $(label "$disk") in
        "spirula-$2") fs_uuid "$disk" && echo used ;;
        spirula-luks-new) fs_uuid "$disk" ;; # This label marks a volume that has never had data.
        *) require_empty "$disk" ;;
      esac
      ;;
    block)
      lsblk --nodeps --noheadings --output TYPE "$disk" | grep -qxE ' *(disk|loop) *' ||
        fail "--raw needs a whole disk, and $1 is none"
      command -v sfdisk > /dev/null || fail "--raw needs the package fdisk"
      uuid=$(partition_uuid "$disk")
      if [ -z "$uuid" ]; then
        require_empty "$disk"
      elif ! cmp -s -n 4096 -i 1MiB:0 "$disk" /dev/zero; then
        echo "$uuid" | used
      fi
      ;;
    *)
      if [ "$(label "$disk")" != "spirula-$2" ]; then
        require_empty "$disk"
      elif [ "$2" = osd ]; then
        if names "$disk" | grep -q /done/; then fs_uuid "$disk" | used; fi
      elif ! findmnt --source "$disk" > /dev/null; then # A mounted one is in use here, even if its OSDs have gone.
        names "$disk" | used
      fi
      ;;
  esac
}

# give DIRECTORY: gives a place to the user ceph, which may have had another id on a former system.
give() {
  if [ -n "$(find "$1" -maxdepth 3 -name store -prune -o \( -name "done" -o -name db \) ! -user ceph -print -quit)" ]; then
    # With -execdir, a directory that is replaced by a link meanwhile cannot lead elsewhere.
    find "$1/." -xdev -mindepth 1 -depth \( -type d -o -links 1 \) -execdir chown -h ceph:ceph {} +
  fi
  chown ceph:ceph "$1"
}

own() {
  directory=$(check_directory "$1" "$2")
  mkdir -p "$directory"
  give "$directory"
  chmod 750 "$directory"
}

prepare() {
  require 'osd|block|db' "$2"
  check "$1" "$2" > /dev/null
  if [ "$2" = block ]; then partition "$disk"; else format "$disk" "$2"; fi
}

partition() {
  if [ -z "$(partition_uuid "$1")" ]; then
    dd if=/dev/zero of="$1" bs=1M count=2 conv=fsync status=none # Overwrites the label of an erased OSD.
    # This is Ceph's type of a partition with an OSD's data. Source: udev/95-ceph-osd.rules of ceph-disk.
    printf 'label: gpt\nstart=1MiB, type=cafecafe-9b03-4f30-b4c6-b4b80ceff106, name=spirula-block\n' |
      flock "$1" sfdisk --quiet --wipe-partitions always "$1" >&2
  fi
  uuid=$(partition_uuid "$1")
  block=/dev/disk/by-partuuid/$uuid
  if ! [ -b "$block" ]; then
    partx --update "$1" || true
    udevadm trigger --settle --parent-match "$1" || true
  fi
  [ -b "$block" ] || fail "udev has not created $block for the partition of $1"
  chown ceph:ceph "$block" # The package's udev rule does this from now on.
  printf '%s\n' "$uuid" "$block"
}

format() {
  [ "$(label "$1")" = "spirula-$2" ] || mkfs.ext4 -q -m 0 -L "spirula-$2" "$1" >&2
  uuid=$(fs_uuid "$1")
  require "$uuid_pattern" "$uuid"
  directory=$mounts/$uuid
  if ! grep -qs " $directory " /etc/fstab; then
    [ -z "$(tail -c 1 /etc/fstab 2> /dev/null)" ] || echo >> /etc/fstab # The last line has no line break.
    echo "UUID=$uuid $directory ext4 noatime,nodev,nosuid,nofail 0 2" >> /etc/fstab
    systemctl daemon-reload
  fi
  mkdir -p "$directory"
  findmnt "$directory" > /dev/null || mount -t ext4 -o noatime,nodev,nosuid "$1" "$directory"
  give "$directory"
  # Stores of release 0.2 link to their databases under this name.
  if [ "$2" = db ] && ! [ -e "/var/lib/ceph/db/$uuid" ]; then
    { as_ceph mkdir -p /var/lib/ceph/db && as_ceph ln -sT "$directory" "/var/lib/ceph/db/$uuid"; } 2> /dev/null || true
  fi
  printf '%s\n' "$uuid" "$directory"
}

encrypt() {
  require 'osd|block|db' "$2"
  require "$uuid_pattern" "$3"
  require "$key_pattern" "$4"
  check "$1" "luks-$2" > /dev/null
  if [ "$(label "$disk")" != "spirula-luks-$2" ]; then
    new=spirula-new-$3
    ! [ -b "/dev/mapper/$new" ] || cryptsetup close "$new"
    # The key has 256 random bits, so a costly key derivation would add nothing. It is in no process's arguments,
    # because printf is built into the shell.
    printf %s "$4" | cryptsetup luksFormat --batch-mode --type luks2 --cipher aes-xts-plain64 --key-size 512 \
      --pbkdf pbkdf2 --pbkdf-force-iterations 1000 --uuid "$3" --label spirula-luks-new --key-file - "$disk"
    printf %s "$4" | cryptsetup open --key-file - "$disk" "$new"
    dd if=/dev/zero of="/dev/mapper/$new" bs=1M count=1 conv=fsync,nocreat status=none # A new volume reads as noise.
    [ "$2" = block ] || mkfs.ext4 -q -F -m 0 "/dev/mapper/$new" >&2
    cryptsetup close "$new"
    cryptsetup config --label "spirula-luks-$2" "$disk"
  fi
  unlock "$2-$3" "$4"
  if [ "$2" = block ]; then
    echo "/dev/mapper/spirula-$2-$3"
  else
    give "/var/lib/ceph-dmcrypt/$2-$3"
    echo "/var/lib/ceph-dmcrypt/$2-$3"
  fi
}

unlock() {
  require "(osd|block|db)-$uuid_pattern" "$1"
  printf %s "$2" | flock "/run/spirula-$1.lock" "$here/unlock-disk.sh" "$1" -
  # The names in this directory tell an operator which volumes to unlock from a backup.
  install -d -m 700 /etc/ceph/dmcrypt
  touch "/etc/ceph/dmcrypt/$1"
}

# A failed disk may never become idle.
lock_volume() {
  ! findmnt "/var/lib/ceph-dmcrypt/$1" > /dev/null || umount --lazy "/var/lib/ceph-dmcrypt/$1"
  ! [ -b "/dev/mapper/spirula-$1" ] || cryptsetup close --deferred "spirula-$1"
  rm -f "/etc/ceph/dmcrypt/$1"
}

release() {
  require "$uuid_pattern" "$1"
  lock_volume "osd-$1"
  lock_volume "block-$1"
  line="^UUID=$1 /var/lib/ceph(-disks/$1|/osd/ceph-[0-9]+) "
  grep -sE "$line" /etc/fstab | while read -r _ directory _; do
    ! cut -d' ' -f2 /proc/self/mounts | grep -qxF "$directory" || umount --lazy --no-canonicalize "$directory"
  done
  if grep -qsE "$line" /etc/fstab; then
    sed -Ei "\\,$line,d" /etc/fstab
    systemctl daemon-reload
  fi
  rmdir "$mounts/$1" 2> /dev/null || true
  [ "$2" != zap ] || disks | awk -v uuid="$1" '$2 == uuid && $1 !~ /db$/ { print $3 }' | while read -r disk; do
    wipefs --quiet --all --force "$disk"
    partx --delete "$disk" 2> /dev/null || true
  done
}

# databases PATH: reads the names in a directory of databases.
databases() { grep -oE "$uuid_pattern" | while read -r uuid; do echo "db $uuid $1"; done; }

# A failed disk may never answer, so each probe has a deadline.
describe_disk() {
  name=$(timeout 20 blkid -p -s LABEL -o value "$1") || true
  case $name in
    spirula-osd | spirula-luks-osd | spirula-luks-block | spirula-luks-db) echo "${name#spirula-} $(fs_uuid "$1") $1" ;;
    spirula-db)
      mounted=$(findmnt --noheadings --first-only --output TARGET --source "$1") || true
      if [ -n "$mounted" ]; then ls "$mounted"; else names "$1"; fi | databases "$1"
      ;;
    '')
      [ "$(lsblk --nodeps --noheadings --output TYPE "$1")" != part ] || return 0
      timeout 20 partx --raw --noheadings --output UUID,NAME "$1" 2> /dev/null |
        awk -v disk="$1" '$2 == "spirula-block" { print "block", $1, disk }'
      ;;
  esac
}

disks() {
  for device in $(lsblk --raw --noheadings --paths --output NAME | sort -u); do
    if [ -b "$device" ]; then describe_disk "$device"; fi
  done
}

directories() {
  timeout 60 find "$@" -maxdepth 3 -name store -prune -o \( -name osd_uuid -type f -o -path '*/????????-*-*-*-*/db' \) \
    -print 2> /dev/null | while read -r path; do
    directory=${path%/*}
    case $path in
      */osd_uuid) echo "osd $(head -c 36 "$path" | grep -xE "$uuid_pattern") $directory" ;;
      *) echo "${directory##*/}" | databases "${directory%/*}" ;;
    esac
  done
}

everything() {
  disks
  directories /srv /mnt
  directories /var/lib/ceph-dmcrypt | grep '^db ' || true
}

find_osds() {
  for path; do
    require "$path_pattern" "$path"
    if [ -b "$path" ]; then
      describe_disk "$path"
    elif [ -d "$path" ]; then
      directories "$path"
    else
      fail "there is no disk or directory $path"
    fi
  done
  if [ $# = 0 ]; then everything; else everything | grep -E '^(luks-)?db ' || true; fi
}

# shellcheck shell=sh
# Prints the disks and directories that prepare-osd.sh or open-volume.sh has made, each as a kind, a uuid and a path:
#   osd    an OSD's file system or directory       luks-osd, luks-block, luks-db    an encrypted volume
#   block  an OSD's raw disk                       db    the place of the database of the OSD with that uuid
# Arguments: the disks and directories to look at; none for all. Databases are searched everywhere. Changes nothing.
set -e
. ./functions.sh

# databases PATH: reads the names in a directory of databases.
databases() { grep -oE '[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}' | while read -r uuid; do echo "db $uuid $1"; done; }

# A failed disk may never answer, so each probe has a deadline.
disk() {
  name=$(timeout 20 blkid -p -s LABEL -o value "$1") || true
  case $name in
    spirula-osd | spirula-luks-osd | spirula-luks-block | spirula-luks-db) echo "${name#spirula-} $(fs_uuid "$1") $1" ;;
    spirula-db)
      mounted=$(findmnt --noheadings --first-only --output TARGET --source "$1") || true
      if [ -n "$mounted" ]; then ls "$mounted"; else debugfs -R 'ls -p /' "$1" 2> /dev/null; fi | databases "$1"
      ;;
    '')
      [ "$(lsblk --nodeps --noheadings --output TYPE "$1")" != part ] || return 0
      timeout 20 partx --raw --noheadings --output UUID,NAME "$1" 2> /dev/null |
        awk -v disk="$1" '$2 == "spirula-block" { print "block", $1, disk }'
      ;;
  esac
}

directories() {
  timeout 60 find "$@" -maxdepth 3 -name store -prune -o \( -name osd_uuid -o -path '*/????????-*-*-*-*/db' \) -print \
    2> /dev/null | while read -r path; do
    directory=${path%/*}
    case $path in
      */osd_uuid) echo "osd $(head -c 36 "$path") $directory" ;;
      *) echo "${directory##*/}" | databases "${directory%/*}" ;;
    esac
  done
}

everything() {
  for device in $(lsblk --raw --noheadings --paths --output NAME | sort -u); do
    if [ -b "$device" ]; then disk "$device"; fi
  done
  directories /srv /mnt
  directories /var/lib/ceph-dmcrypt | grep '^db ' || true
}

for path; do
  if [ -b "$path" ]; then
    disk "$path"
  elif [ -d "$path" ]; then
    directories "$path"
  else
    fail "there is no disk or directory $path"
  fi
done
if [ $# = 0 ]; then everything; else everything | grep -E '^(luks-)?db ' || true; fi

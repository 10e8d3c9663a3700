# shellcheck shell=sh
# Checks that the disks or directories for an OSD's data and database are empty, or prepared for the same purpose.
# Changes nothing. It is also the start of prepare-osd.sh, whose arguments it takes.
set -e
. ./functions.sh
path=$1 raw=$2 db=$3

partition_uuid() {
  sfdisk --dump "$path" 2> /dev/null | sed -n 's/.* uuid=\([^,]*\), name="spirula-block".*/\1/p' | tr A-F a-f
}

require_directory() {
  if [ -e "$1" ] && ! [ -d "$1" ]; then fail "$1 is neither a disk nor a directory"; fi
  if [ "${1#/dev/}" != "$1" ]; then fail "there is no disk $1"; fi
}

volume=$(volume_of "$path")
if [ -n "$raw" ] && [ -n "$volume" ]; then
  # shellcheck disable=SC2034 # prepare-osd.sh uses them.
  uuid=${volume#*-} block=$path # An encrypted disk needs no partition, because its header has the uuid.
elif [ -n "$raw" ]; then
  case $(lsblk --nodeps --noheadings --output TYPE "$path" 2> /dev/null) in
    disk | loop) ;;
    *) fail "--raw needs a whole disk, and $path is none" ;;
  esac
  command -v sfdisk > /dev/null || fail "--raw needs the package fdisk"
  [ -n "$(partition_uuid)" ] || require_empty "$path"
elif [ -b "$path" ]; then
  [ "$(label "$path")" = spirula-osd ] || require_empty "$path"
else
  require_directory "$path"
  if ! [ -s "$path/osd_uuid" ] &&
    [ -n "$(find "$path/" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name osd_uuid 2> /dev/null)" ]; then
    fail "$path is not empty: give an empty directory"
  fi
fi
if [ -n "$db" ] && [ "$(readlink -m "$db")" = "$(readlink -m "$path")" ]; then
  fail "$db and $path are the same"
elif [ -b "$db" ]; then
  [ "$(label "$db")" = spirula-db ] || require_empty "$db"
elif [ -n "$db" ]; then
  require_directory "$db"
fi

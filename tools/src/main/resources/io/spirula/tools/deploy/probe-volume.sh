# shellcheck shell=sh
# Checks that a disk can become an encrypted volume, and prints the volume's uuid. Prints 'used' on a second line if the
# volume is complete. Changes nothing.
# Arguments: the disk, the kind of the volume (osd, block or db), and the OSD's other disk or ''.
set -e
. ./functions.sh
disk=$1 kind=$2 other=$3
[ -b "$disk" ] || fail "--dmcrypt needs disks, and $disk is none"
[ -z "$other" ] || [ "$(readlink -m "$other")" != "$(readlink -m "$disk")" ] || fail "$other and $disk are the same"
command -v cryptsetup > /dev/null || fail "--dmcrypt needs the package cryptsetup-bin"
[ -x /usr/libexec/spirula/unlock-disk.sh ] || fail "--dmcrypt needs a newer package spirula on this host"
case $(label "$disk") in
  "spirula-luks-$kind") fs_uuid "$disk" && echo used ;;
  spirula-luks-new) fs_uuid "$disk" ;;
  *) require_empty "$disk" && cat /proc/sys/kernel/random/uuid ;;
esac

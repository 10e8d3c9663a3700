#!/bin/sh
# Writes the SMART data of each disk to /run/spirula-smart/NAME-SEQUENCE.json, for the OSDs, which may not ask disks
# themselves. The kernel's sequence number tells a disk from an earlier one with the same name. This script runs as
# root, so it takes no input from the daemons. See docs/operate/disks.md.
set -u
cd /run/spirula-smart || exit 1
command -v smartctl > /dev/null || exit 0 # The OSDs report that.

# read_disk NAME FILE
read_disk() {
  # A dead disk can block smartctl so that it cannot be killed. Its lock then prevents another one.
  umask 077
  exec 9> "$2.lock"
  flock --nonblock 9 || return 0
  umask 022
  timeout --kill-after 5 60 smartctl --json=c --nocheck=standby,3 --info --health --attributes --log=error \
    --log=devstat,7 "/dev/$1" | head -c 32769 > "$2.new"
  [ -s "$2.new" ] || echo '{"error":"smartctl printed nothing within 60 s"}' > "$2.new"
  # A disk that sleeps or no longer answers keeps its last verdict.
  if grep -qs '"smart_status"' "$2" && ! grep -q '"smart_status"' "$2.new"; then
    rm "$2.new"
  else
    mv "$2.new" "$2"
  fi
}

present=' '
for disk in /sys/block/sd* /sys/block/nvme*; do
  name=${disk##*/}
  [ -e "/dev/$name" ] || continue
  file=$name-$(cat "$disk/diskseq" 2> /dev/null).json
  present="$present$file "
  read_disk "$name" "$file" &
done
for file in *.json; do
  case $present in *" $file "*) ;; *) rm -f "$file" "$file.lock" ;; esac
done
wait

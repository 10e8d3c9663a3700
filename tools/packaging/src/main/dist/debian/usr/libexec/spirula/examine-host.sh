#!/bin/sh
# Prints the facts that 'spirula doctor' and 'spirula devices' show, one in each line: a name and its values, separated
# by spaces. Wakes no disk.
echo "user $(getent passwd ceph > /dev/null && echo yes || echo no)"
awk '/^MemTotal:/ { print "memory", $2 }' /proc/meminfo
# shellcheck disable=SC2012 # The names of daemons have no line breaks.
echo "daemons $(ls -d /var/lib/ceph/mon/ceph-* /var/lib/ceph/osd/ceph-* /var/lib/ceph/mds/ceph-* \
  /var/lib/ceph/radosgw/ceph-* 2> /dev/null | wc -l)"
if command -v timedatectl > /dev/null; then
  echo "synchronized $(timedatectl show --property NTPSynchronized --value 2> /dev/null)"
fi
for directory in / /var/log/ceph /var/lib/ceph /var/lib/ceph/mon/ceph-* /var/lib/ceph/osd/ceph-* \
  /var/lib/ceph/osd/ceph-*/block.db; do
  [ -d "$directory" ] || { [ -L "$directory" ] && echo "missing $directory"; continue; }
  timeout 10 df --output=pcent,ipcent "$directory" 2> /dev/null |
    awk -v directory="$directory" 'NR == 2 { print "disk", directory, $1 + 0, $2 + 0 }'
  findmnt --noheadings --output OPTIONS --target "$directory" | grep -qE '(^|,)ro(,|$)' && echo "readonly $directory"
done
for link in /var/lib/ceph/osd/ceph-*/block; do
  if [ -L "$link" ] && ! [ -e "$link" ]; then echo "detached $link"; fi
done
awk '$2 ~ "^/var/lib/ceph(-disks)?/" { print $2 }' /etc/fstab 2> /dev/null | while read -r directory; do
  findmnt "$directory" > /dev/null || echo "unmounted $directory"
done
systemctl list-units --state=failed,auto-restart --plain --no-legend 'ceph-*' spirula.service 2> /dev/null |
  awk '{ print "failed", $1 }'
# A count without a time: the daemon has not joined since its last failure, and waits from the fifth one on.
for file in /run/ceph/*.failures; do
  unit=$(basename "$file" .failures)
  if grep -qsxE '[5-9]|[0-9]{2,}' "$file" && systemctl is-active --quiet "$unit"; then echo "delayed $unit"; fi
done
for file in /etc/systemd/system/ceph-radosgw@*.service.d/00-shared-user.conf; do
  if [ -e "$file" ]; then echo "shared-user $(basename "${file%/*}" .service.d)"; fi
done
# 0CE4 is port 3300, and 0A is the state LISTEN.
if grep -qsE '^ *[0-9]+: [0-9A-F]+:0CE4 [0-9A-F:]+ 0A ' /proc/net/tcp /proc/net/tcp6 &&
  ! pgrep -f 'ceph-mo[n]|program=spirul[a] .* server ' > /dev/null; then
  echo "taken 3300"
fi
echo "devices $(lsblk --json --bytes --output NAME,KNAME,TYPE,SIZE,MODEL,SERIAL,RO,ROTA,FSTYPE,PTTYPE,MOUNTPOINT | tr -d '\n')"
for disk in /sys/block/sd* /sys/block/nvme*; do
  file=/run/spirula-smart/${disk##*/}-$(cat "$disk/diskseq" 2> /dev/null).json
  if [ -e "$file" ]; then
    printf 'smart %s %s\n' "${disk##*/}" "$(tr -d '\n' < "$file")"
  elif command -v smartctl > /dev/null; then
    echo "smart ${disk##*/} {\"error\":\"spirula-smart.service has yet to read it\"}"
  fi
done
[ -r /etc/ceph/ceph.conf ] && awk '{ print "conf", $0 }' /etc/ceph/ceph.conf
true

# shellcheck shell=sh
# Stops the host's daemons. A drop-in file for each kind keeps them from starting, also after a reboot or an upgrade.
# The units stay enabled or disabled as they are.
set -e
for kind in radosgw mds osd mon; do
  file=/etc/systemd/system/ceph-$kind@.service.d/maintenance.conf
  install -d -m 755 "${file%/*}"
  printf "# 'spirula maintenance exit' deletes this file.\n[Unit]\nConditionPathExists=!%s\n" "$file" > "$file"
  chmod 644 "$file"
  sync "$file" "${file%/*}"
done
systemctl daemon-reload
for kind in radosgw mds osd mon; do
  systemctl stop "ceph-$kind@*.service"
done

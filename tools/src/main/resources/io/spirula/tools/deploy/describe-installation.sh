# shellcheck shell=sh
# Prints the version and the status of the installed package and the oldest version that may replace it. Then prints a
# line with the id and the store format of each OSD.
set -e
dpkg-query --show --showformat '${Version} ${db:Status-Status} ${Spirula-Downgrades-To}\n' spirula
grep -sH '^spirula-object-store [0-9]' /var/lib/ceph/osd/ceph-*/store/format |
  sed -n 's|^[^:]*/ceph-\([0-9]*\)/store/format:[^ ]* \([0-9]\{1,9\}\)$|\1 \2|p'

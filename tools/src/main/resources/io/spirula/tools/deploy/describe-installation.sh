# shellcheck shell=sh
# Prints the version and the status of the installed package and the oldest version that may replace it. Then prints a
# line with the id and the store format of each OSD.
set -e
if [ -e /usr/lib/spirula/installed ]; then # The tarball's install.sh writes this file last.
  awk '{ field[$1] = $2 } END { print field["Version:"], "installed", field["Spirula-Downgrades-To:"] }' \
    /usr/lib/spirula/installed
else
  dpkg-query --show --showformat '${Version} ${db:Status-Status} ${Spirula-Downgrades-To}\n' spirula
fi
grep -sH '^spirula-object-store [0-9]' /var/lib/ceph/osd/ceph-*/store/format |
  sed -n 's|^[^:]*/ceph-\([0-9]*\)/store/format:[^ ]* \([0-9]\{1,9\}\)$|\1 \2|p'

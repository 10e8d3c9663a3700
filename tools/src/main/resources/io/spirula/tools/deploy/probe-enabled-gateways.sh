# shellcheck shell=sh
# Succeeds if each enabled gateway of the host listens on a port. Otherwise prints the last line of such a gateway's log.
. ./functions.sh
for link in /etc/systemd/system/ceph-radosgw.target.wants/*.service; do
  [ -L "$link" ] || continue
  unit=${link##*/}
  # A gateway that fails while it opens its ports has listened for a moment.
  { listens "$unit" : && sleep 2 && listens "$unit" :; } ||
    fail "repair or disable $unit, whose log ends with: $(last_log_line "$unit")"
done

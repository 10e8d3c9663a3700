# shellcheck shell=sh
# Succeeds if a gateway's process listens on all of some ports, which it does once it can serve. Otherwise prints the
# last line of its log. Arguments: the gateway's name, such as rgw.h1, and the ports.
. ./functions.sh
unit=ceph-radosgw@$1.service
shift
for port; do
  listens "$unit" "$(printf ':%04X$' "$port")" ||
    fail "it does not listen on port $port; its log ends with: $(last_log_line "$unit")"
done

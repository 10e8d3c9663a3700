# shellcheck shell=sh
# Prints the format of the S3 gateway's store, or finalizes its upgrade. Argument: status or finalize.
# Exits with code 3 if the installed release has only the first format.
{ cat /usr/lib/spirula/installed 2> /dev/null || dpkg-query --status spirula; } |
  grep -q '^Spirula-Gateway-Format:' || exit 3
# A repeated finalization would need the gateways' wrapping key, which this host may lack.
[ "$1" = finalize ] && radosgw-admin upgrade status 2> /dev/null | grep -F '(finalized)' && exit 0
radosgw-admin upgrade "$1"

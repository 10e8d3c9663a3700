# shellcheck shell=sh
# Prints the format of the S3 gateway's store, or finalizes its upgrade. Argument: status or finalize.
# Exits with code 3 if the installed release has only the first format.
dpkg-query --status spirula | grep -q '^Spirula-Gateway-Format:' || exit 3
radosgw-admin upgrade "$1"

# shellcheck shell=sh
# Prints the host's short name, which is also the name of its CRUSH bucket, and then its addresses. Fails if the package
# is missing.
command -v ceph-mon > /dev/null || { echo 'the package spirula is not installed there' >&2; exit 1; }
hostname -s 2> /dev/null || cut -d. -f1 /etc/hostname
hostname -I 2> /dev/null || true

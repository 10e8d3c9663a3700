# shellcheck shell=sh
# Checks that the host could install a package. Arguments: the package's architecture, and the KiB that its copy and its
# files need.
. ./functions.sh
[ ! -e /usr/lib/spirula/installed ] || exit 0 # The operator upgrades a host that was installed from the tarball.
own=$(dpkg --print-architecture)
[ "$own" = "$1" ] ||
  fail "the package is for $1 and the host needs $own: install its own package there with apt, then run this again"
for directory in /var/cache /usr/lib; do
  free=$(df --output=avail -k $directory | tail -n 1)
  [ "$free" -ge "$2" ] || fail "the package needs $(($2 / 1024)) MiB, and $directory has $((free / 1024)) MiB free"
done

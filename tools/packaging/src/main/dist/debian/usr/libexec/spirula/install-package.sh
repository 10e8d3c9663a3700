#!/bin/sh
# Installs a Debian package for 'spirula upgrade', which has checked the cluster's versions. The server goes on running.
#
#   install-package.sh check ARCHITECTURE KIB   fails unless such a package, and a copy of it, fit this host
#   install-package.sh install                  installs the package on the standard input
set -eu
export DEBIAN_FRONTEND=noninteractive LC_ALL=C SPIRULA_SKIP_VERSION_CHECK=1
copy=/var/cache/spirula-upgrade.deb # Only root may write this directory.

fail() {
  echo "$*" >&2
  exit 1
}

[ ! -e /usr/lib/spirula/installed ] || fail "it was installed from the tarball: run the new tarball's install.sh there"
if [ "$1" = check ]; then
  own=$(dpkg --print-architecture)
  [ "$own" = "$2" ] || fail "the package is for $2 and the host needs $own: install its own package there with apt"
  for directory in /var/cache /usr/lib; do
    free=$(df --output=avail -k $directory | tail -n 1)
    [ "$free" -ge "$3" ] || fail "the package needs $(($3 / 1024)) MiB, and $directory has $((free / 1024)) MiB free"
  done
  exit
fi
exec 9> $copy.lock
flock --wait 600 9 || fail "another 'spirula upgrade' is installing a package"
trap 'rm -f $copy' EXIT
cat > $copy
for _ in $(seq 120); do
  output=$(dpkg --force-confold --install $copy 2>&1 9>&-) && exit 0
  case $output in *'locked by another process'*) sleep 5 ;; *) break ;; esac
done
fail "$output"

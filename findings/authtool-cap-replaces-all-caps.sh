#!/usr/bin/env bash
# ceph-authtool 16.2.15: --cap on an entity that is in the keyring already does not add to its caps, it replaces all
# of them. A key that is given the right to a file system this way loses its rights to monitors and OSDs, and its
# clients are refused once the keyring is imported.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
version=16.2.15+ds-0+deb12u2 # of Debian 12
apt-get -o APT::Sandbox::User=root download -qq ceph-base="$version" ceph-common="$version" librados2="$version" \
    libboost-iostreams1.74.0 libboost-thread1.74.0 libfmt9 libibverbs1 librdmacm1 libnl-3-200 libnl-route-3-200
for package in *.deb; do
    dpkg -x "$package" root
done
export PATH="$work/root/usr/bin:$PATH"
export LD_LIBRARY_PATH="$work/root/usr/lib/x86_64-linux-gnu:$work/root/usr/lib/x86_64-linux-gnu/ceph:$work/root/usr/lib/ceph"

ceph-authtool --create-keyring keyring --gen-key -n client.app --cap mon 'allow r' --cap osd 'allow rw pool=data' > /dev/null
before=$(grep -c caps keyring)
ceph-authtool keyring -n client.app --cap mds 'allow rw'
after=$(grep -c caps keyring)
echo "ceph-authtool $version: caps for $before kinds of daemons before '--cap mds ...', for $after after it:"
grep caps keyring
{ [ "$before" = 2 ] && [ "$after" = 1 ] && grep -q 'caps mds' keyring; } || { echo "this has changed" >&2; exit 1; }

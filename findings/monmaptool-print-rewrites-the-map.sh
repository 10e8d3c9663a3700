#!/usr/bin/env bash
# monmaptool 16.2.15: --print writes to the map that it prints. Where a ceph.conf with an fsid is found, that fsid
# goes into the map. Who looks at another cluster's monitor map on an administration host makes it a map of the own
# cluster, and monitors that get it injected do not find each other.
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

monmaptool --create --add a 10.0.0.1 --fsid aaaaaaaa-0000-4000-8000-000000000001 map > /dev/null
printf '[global]\nfsid = bbbbbbbb-0000-4000-8000-000000000002\n' > ceph.conf
before=$(cksum < map)
echo "monmaptool $version, --print with a ceph.conf of another cluster:"
monmaptool -c ceph.conf --print map | tee said
{ grep -q 'fsid bbbbbbbb-0000-4000-8000-000000000002' said && [ "$(cksum < map)" != "$before" ]; } \
    || { echo "this has changed" >&2; exit 1; }

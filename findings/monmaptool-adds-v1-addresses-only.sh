#!/usr/bin/env bash
# monmaptool 16.2.15: --add NAME IP, as guides for deployment by hand have it, gives the monitor an address of the old
# protocol only, at port 6789, although monitors have listened at 3300 for the new one since Nautilus. With port 3300
# it gets an address of the new protocol only. Both take --addv, or --enable-all-features before --add.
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

monmaptool --create --add a 10.0.0.1 --add b 10.0.0.2:3300 map > /dev/null
monmaptool --create --enable-all-features --add a 10.0.0.1 both > /dev/null
echo "monmaptool $version:"
monmaptool --print map | grep ' mon\.'
monmaptool --print both | grep ' mon\.' | sed 's/$/ (with --enable-all-features)/'
{ monmaptool --print map | grep -q '0: v1:10.0.0.1:6789/0 mon.a' && monmaptool --print map | grep -q '1: v2:10.0.0.2:3300/0 mon.b' \
    && monmaptool --print both | grep -qF '0: [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0] mon.a'; } || { echo "this has changed" >&2; exit 1; }

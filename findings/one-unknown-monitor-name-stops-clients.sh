#!/usr/bin/env bash
# librados 16.2.15: one name of mon_host that the DNS does not know stops every client at once, although the other
# monitors could be reached. Clients do not go on with the rest of the list. Who takes a monitor's host out of the DNS
# before it is out of every ceph.conf stops all clients that start from then on.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
version=16.2.15+ds-0+deb12u2 # of Debian 12
apt-get -o APT::Sandbox::User=root download -qq ceph-common="$version" librados2="$version" \
    libradosstriper1="$version" libboost-iostreams1.74.0 libboost-thread1.74.0 libfmt9 libibverbs1 librdmacm1 libnl-3-200 libnl-route-3-200
for package in *.deb; do
    dpkg -x "$package" root
done
export PATH="$work/root/usr/bin:$PATH"
export LD_LIBRARY_PATH="$work/root/usr/lib/x86_64-linux-gnu:$work/root/usr/lib/x86_64-linux-gnu/ceph:$work/root/usr/lib/ceph"

printf '[global]\nauth client required = none\nmon host = %s\n' 127.0.0.1:1 > good.conf
printf '[global]\nauth client required = none\nmon host = %s\n' 127.0.0.1:1,gone.invalid > bad.conf
connect() { # a client that looks for its monitors is still at it after three seconds: none runs here
    timeout 3 rados -c "$1" --no-mon-config lspools 2>&1 || echo "ended with $?"
}
echo "rados $version, with 'mon host = 127.0.0.1:1': $(connect good.conf | tail -1) (124: it was still looking)"
echo "with 'mon host = 127.0.0.1:1,gone.invalid':"
connect bad.conf | tee said
{ grep -q 'unable to parse addrs' said && ! grep -q 'ended with 124' said && connect good.conf | grep -q 'ended with 124'; } \
    || { echo "this has changed" >&2; exit 1; }

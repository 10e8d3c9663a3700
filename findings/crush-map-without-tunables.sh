#!/usr/bin/env bash
# crushtool 16.2.15: a text CRUSH map that names no tunables gets those of the first releases (argonaut), not today's
# defaults, and buckets that are added to it later are of the type straw instead of straw2. A map written by hand or
# by a template places data by algorithms of 2012, and the cluster says so only as a health warning.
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

cat > map.txt <<'MAP'
tunable choose_local_tries 0
tunable choose_local_fallback_tries 0
tunable choose_total_tries 50
tunable chooseleaf_descend_once 1
tunable chooseleaf_vary_r 1
tunable chooseleaf_stable 1
tunable straw_calc_version 1
tunable allowed_bucket_algs 54
device 0 osd.0 class ssd
device 1 osd.1 class ssd
type 0 osd
type 1 host
type 11 root
host a {
    id -2
    alg straw2
    hash 0
    item osd.0 weight 1.000
}
host b {
    id -3
    alg straw2
    hash 0
    item osd.1 weight 1.000
}
root default {
    id -1
    alg straw2
    hash 0
    item a weight 9.000
    item b weight 1.000
}
rule plain {
    id 0
    type replicated
    min_size 1
    max_size 10
    step take default
    step chooseleaf firstn 0 type host
    step emit
}
rule by_class {
    id 1
    type replicated
    min_size 1
    max_size 10
    step take default class ssd
    step chooseleaf firstn 0 type host
    step emit
}
MAP

sed -i '/^tunable/d' map.txt
crushtool -c map.txt -o map
crushtool -i map --add-item 2 1.0 osd.2 --loc host c --loc root default -o bigger > /dev/null
profile=$(crushtool -i bigger --dump | sed -n 's/.*"profile": "\(.*\)",/\1/p')
alg=$(crushtool -d bigger | sed -n '/^host c/,/^}/s/.*alg //p')
echo "crushtool $version: a map without tunables has the profile '$profile', and a new host in it is a bucket of type '$alg'"
{ [ "$profile" = argonaut ] && [ "$alg" = straw ]; } || { echo "this has changed" >&2; exit 1; }

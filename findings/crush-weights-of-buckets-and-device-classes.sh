#!/usr/bin/env bash
# crushtool 16.2.15: in a text CRUSH map, the weight of a bucket within its parent counts for rules that take a whole
# root, and for no rule that takes a device class. The compiler makes the trees of each class anew, from the devices'
# weights. Who edits the weights of racks or hosts by hand moves the data of some pools and not of others, without a
# word.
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

crushtool -c map.txt -o map
share() {
    crushtool -i map --test --rule "$1" --num-rep 1 --min-x 0 --max-x 9999 --show-utilization | sed -n 's/.*device 0:.*stored : \([0-9]*\).*/\1/p'
}
echo "crushtool $version; host a has 9 times the weight of host b in the root, and both have one OSD of weight 1"
echo "of 10000 inputs, host a gets $(share 0) by 'take default' and $(share 1) by 'take default class ssd'"
{ [ "$(share 0)" = 8999 ] && [ "$(share 1)" = 4954 ]; } || { echo "this has changed" >&2; exit 1; }

#!/bin/bash
# Checks the kernel's clients for CephFS and rbd, in a guest of it/system/kernel-guest. KernelClientsTest prepares the cluster.
# The argument is Spirula's program ceph. Prints the name of each check before it runs.
set -eEuo pipefail
trap 'echo "line $LINENO fails: $BASH_COMMAND"' ERR
ceph=$1 m=/run/cephfs
mkdir $m

remount() {
  ! mountpoint -q $m || umount $m
  mount -t ceph :/ $m -o "name=${1:-admin},fs=a,ms_mode=prefer-crc"
}

echo "a truncation"
remount
echo first > $m/cut
echo second > $m/cut
truncate -s 3 $m/cut

echo "snapshots of files that are being written"
mkdir -p $m/d/dir $m/d/limited $m/many $m/elsewhere
setfattr -n ceph.quota.max_files -v 100 $m/d/limited
echo hello > $m/d/file
python3 -S - $m << 'END'
import mmap, os, sys
os.chdir(sys.argv[1])
with open("d/mapped", "w+b", 0) as mapped, open("elsewhere/linked", "wb", 0) as linked:
    mapped.truncate(6)
    memory = mmap.mmap(mapped.fileno(), 6)
    memory[:] = b"before"
    linked.write(b"before")
    os.link("elsewhere/linked", "d/linked")
    os.mkdir("d/.snap/s")
    memory[:] = b"after!"
    os.pwrite(linked.fileno(), b"after!", 0)
    memory.close()
os.makedirs("ann/d")
os.mkdir("ben")
files = [open(name, "wb", 0) for name in ("ann/leaves", "ann/d/f", "ben/enters")]
for step in "012":  # Each snapshot is followed by moves between the trees, and by writes.
    for file in files:
        os.pwrite(file.fileno(), step.encode(), 0)
    if step == "0":
        os.mkdir("ann/.snap/s")
        for old, new in ("ann/leaves", "ben/leaves"), ("ann/d", "ben/d"), ("ben/enters", "ann/enters"):
            os.rename(old, new)
    elif step == "1":
        os.mkdir("ben/.snap/s")
END
mkdir $m/many/.snap/{1..40}

echo "opening without a lookup"
remount
for name in file file dir .snap/s/file; do true < $m/d/$name; done
[ "$(cat $m/cut $m/d/.snap/s/{mapped,linked} $m/d/{mapped,linked})" = secbeforebeforeafter!after! ]
[ "$(cat $m/{ann/.snap/s,ben/.snap/s,ben}/{leaves,d/f} $m/ann/enters)" = 0011222 ]

echo "listings"
[ "$(cd $m/d && echo *)" = "dir file limited linked mapped" ]
snapshots=("$m"/many/.snap/*)
[ ${#snapshots[@]} = 40 ]

echo "an open file through a migration and a failover"
exec 3> $m/d/dir/open
flock 3
echo one >&3
setfattr -n ceph.dir.pin -v 1 $m/d/dir
until [[ $(outside "$ceph" tell mds.a:1 session ls) = *kernel_version* ]]; do :; done
echo two >&3
outside "$ceph" mds fail a:1
mkdir $m/d/dir/later
echo three >&3
exec 3>&-
remount
true < $m/d/dir
[ "$(< $m/d/dir/open)" = $'one\ntwo\nthree' ]

echo "a key that may only read the file"
remount reader
[ "$(< $m/d/file)" = hello ]
[[ $(LC_ALL=C timeout 20 tee -a $m/d/file <<< more 2>&1) = *"Permission denied"* ]]
umount $m

echo "rbd map"
device=$(rbd map images/disk)
echo written | dd of="$device" bs=4096 seek=1500 conv=sync,fsync status=none

echo "Spirula's rbd takes the lock from the kernel, and gives it back"
"${ceph%/*}/rbd" snap create images/disk@mapped
echo later | dd of="$device" bs=4096 seek=1501 conv=sync,fsync status=none
rbd unmap "$device"
echo passed

#!/bin/bash
# The host of EncryptedDisksTest, in the guest of it/system/kernel-guest. It runs the script that it reads from each
# connection to the test, and answers with the exit code, the output and the errors, separated by zero bytes.
# Arguments: the test's port, and the directory of Spirula's programs.
set -e
modprobe -a loop dm-crypt xts ecb ext4 crc32c_generic
export DM_DISABLE_UDEV=1
for number in 0 1 2 3 4; do
  truncate -s 40M "$SHARED/disk$number"
  losetup "/dev/loop$number" "$SHARED/disk$number"
done
cp -r ../../tools/packaging/src/main/dist/debian/usr/libexec/spirula /usr/libexec
mount --mkdir -t tmpfs empty /var/lib/ceph
mkdir -p /var/lib/ceph/osd /etc/ceph /media/usb /run/cryptsetup

# A JVM is too slow under emulation, so the real program runs outside.
printf '#!/bin/sh\nexec outside %s/ceph-monstore-tool "$@"\n' "$2" > /run/bin/ceph-monstore-tool
printf '#!/bin/sh\n' > /run/bin/systemctl
chmod -R 755 /run/bin/ceph* /run/bin/systemctl

set +e
while exec 3<> "/dev/tcp/127.0.0.1/$1" && script=$(cat <&3) && [ -n "$script" ]; do
  sh -s <<< "{ $script"$'\n}' > /run/out 2> /run/err 3>&-
  printf '%s\0%s\0%s' $? "$(< /run/out)" "$(< /run/err)" >&3
  exec 3>&-
done

# shellcheck shell=sh
# Installs a Debian package that was copied to the host, and deletes the copy. The maintainer scripts stop and start the
# host's daemons. Waits only briefly for dpkg's lock, because the caller's check of the cluster's health would get old.
# Argument: the package's path.
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
trap 'rm -f "$1"' EXIT
if [ -e /usr/lib/spirula/installed ]; then
  echo "this host was installed from the tarball: run the new tarball's install.sh there, then this command again" >&2
  exit 1
fi
# Encrypted OSDs would run with release 0.1 until the next reboot, and then stay locked.
if ls /etc/ceph/dmcrypt/[ob]* > /dev/null 2>&1 && ! dpkg-deb --contents "$1" | grep -q /unlock-disk.sh; then
  echo "this package cannot unlock the host's encrypted disks" >&2
  exit 1
fi
# After an interrupted installation, dpkg skips prerm, and the package of release 0.1 has no preinst.
# shellcheck disable=SC2016 # dpkg-query expands the field.
case $(dpkg-query --show --showformat '${db:Status-Status}' spirula 2> /dev/null) in
  half-installed | unpacked) systemctl stop ceph.target 'ceph-*@*.service' ;;
esac
for _ in 1 2 3; do
  output=$(dpkg --force-confold --install "$1" 2>&1) && exit 0
  case $output in *'locked by another process'*) sleep 5 ;; *) break ;; esac
done
echo "$output" >&2
exit 1

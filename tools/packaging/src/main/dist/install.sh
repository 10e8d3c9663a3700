#!/bin/sh
# Installs the distribution that has this script as the Debian package would, on a host with systemd but without dpkg:
# in /usr/lib/spirula, with units, users, udev rules and links in /usr/bin. A running server restarts with the new
# version when its manager allows it. A second run completes an interrupted one.
#
# usage: install.sh [--remove]
set -eu
umask 022
source=$(dirname "$(readlink -f "$0")") home=/usr/lib/spirula

fail() {
  echo "install.sh: $*" >&2
  exit 1
}

# system_files DISTRIBUTION: prints the paths of the files that it has for the system's directories.
system_files() {
  [ ! -d "$1/share/system" ] || find "$1/share/system" -type f -printf '%P\n' | grep -vE '^(DEBIAN/|etc/dpkg/|release$)'
}

# field NAME FILE: prints a field of a release's description, if the file exists.
field() {
  [ ! -e "$2" ] || sed -n "s/^$1: //p" "$2"
}

# is_older VERSION OTHER: compares the numbers of two versions.
is_older() {
  ! printf '%s\n' "${2%%~*}" "${1%%~*}" | sort --version-sort --check=quiet
}

remove_system_files() {
  system_files $home | grep -v ^etc/ | while read -r file; do rm -f "/$file"; done
}

case $* in '' | --remove) ;; *) fail "usage: install.sh [--remove]" ;; esac
[ "$(id -u)" = 0 ] || fail "only root can install"
command -v systemctl > /dev/null || fail "this host has no systemd; put $source/bin on the PATH instead"
[ ! -e /var/lib/dpkg/info/spirula.prerm ] || fail "this host has the Debian package: use apt"

if [ "$*" = --remove ]; then
  [ -d $home ] || fail "nothing is installed in $home"
  rm -f $home/installed
  sh "$source/share/system/DEBIAN/prerm" remove
  systemctl disable --quiet spirula-smart.timer || true
  remove_system_files
  rm -rf $home /etc/logrotate.d/00-spirula
  systemctl daemon-reload
  exit
fi

[ "$source" != $home ] || fail "run the install.sh of an unpacked tarball"
for daemon in ceph-mon ceph-osd ceph-mds radosgw; do
  [ ! -f /usr/bin/$daemon ] || [ -L /usr/bin/$daemon ] || fail "remove Ceph's package of /usr/bin/$daemon first"
done
for program in useradd setpriv pgrep; do
  command -v $program > /dev/null || fail "install the program $program first"
done

[ -d $home ] || [ ! -d $home.old ] || mv $home.old $home # An interrupted run has left the operator's jars there.

version=$(field Version "$source/share/system/release") present=$(field Version $home/share/system/release)
if [ -n "$present" ] && [ -z "${SPIRULA_SKIP_VERSION_CHECK-}" ]; then
  oldest=$(field Spirula-Upgrades-From "$source/share/system/release")
  ! is_older "$present" "$oldest" ||
    fail "version $version can't work with version $present, so nothing was changed: upgrade to $oldest first," \
      "or stop the daemons on all hosts and set SPIRULA_SKIP_VERSION_CHECK=1"
  ! is_older "$version" "$(echo "$present" | cut -d. -f1,2)" ||
    fail "version $version may be unable to read the data of version $present, so nothing was changed:" \
      "if the changelog of $present allows going back, set SPIRULA_SKIP_VERSION_CHECK=1"
fi
previous=$(field Version $home/installed)

# The daemons go on running until the copy is complete.
rm -rf $home.new
cp -R "$source" $home.new
for jars in lib/rados-classes lib/fs-hooks; do
  [ ! -d $home/$jars ] || cp -RT $home/$jars $home.new/$jars
done
chmod -R u=rwX,go=rX $home.new
if [ -d $home ]; then
  rm -f $home/installed
  sh "$source/share/system/DEBIAN/preinst" upgrade
  remove_system_files
  rm -rf $home.old
  mv $home $home.old
fi
mv $home.new $home
rm -rf $home.old
system_files $home | while read -r file; do
  case $file in
    etc/*) [ -e "/$file" ] || install -D -m 644 "$home/share/system/$file" "/$file" ;;
    *.sh) install -D -m 755 "$home/share/system/$file" "/$file" ;;
    *) install -D -m 644 "$home/share/system/$file" "/$file" ;;
  esac
done
sh $home/share/system/DEBIAN/postinst configure "$previous"
sync -f $home
cp $home/share/system/release $home/installed # 'spirula' reads the version here.
echo "installed in $home"

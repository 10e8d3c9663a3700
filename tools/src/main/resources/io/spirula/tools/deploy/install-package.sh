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
for _ in 1 2 3; do
  output=$(dpkg --force-confold --install "$1" 2>&1) && exit 0
  case $output in *'locked by another process'*) sleep 5 ;; *) break ;; esac
done
echo "$output" >&2
exit 1

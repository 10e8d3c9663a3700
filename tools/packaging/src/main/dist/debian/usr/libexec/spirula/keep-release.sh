#!/bin/sh
# Gives the installed programs a directory of hard links, from which they run. A later package thus leaves a running
# server its files, until the manager lets that restart. Deletes the directories that no process uses any more.
#
# usage: keep-release.sh VERSION
set -eu
umask 022
home=/usr/lib/spirula releases=/usr/lib/spirula-releases
name=$1+$(cat $home/lib/*.jar $home/lib/*.sh | cksum | cut -d' ' -f1)
if ! [ -d "$releases/$name" ]; then
  rm -rf $releases/new
  mkdir -p $releases
  cp --archive --link $home $releases/new
  for jars in lib/rados-classes lib/fs-hooks; do # The operator adds these at any time.
    rm -rf "${releases:?}/new/$jars"
    ln -s $home/$jars $releases/new/$jars
  done
  sed -n 's/^Spirula-Downgrades-To: //p' $home/share/system/release > $releases/new/downgrades-to
  if ! $releases/new/bin/spirula --version > /dev/null; then
    echo "spirula: the programs of version $1 do not run on this host, so the earlier ones stay in use" >&2
    exit 1
  fi
  sync --file-system $releases
  mv $releases/new "$releases/$name"
fi
previous=$(readlink $releases/current || true)
ln -sfT "$name" $releases/next
mv -T $releases/next $releases/current
sync $releases
for directory in "$releases"/*+*; do
  # A program that is just starting has chosen the previous one.
  case ${directory##*/} in "$name" | "$previous") continue ;; esac
  # shellcheck disable=SC2062 # The pattern is on the standard input, or grep would find itself.
  echo "$directory/" | grep -qsF --file=- -- /proc/[0-9]*/cmdline || rm -rf "$directory"
done

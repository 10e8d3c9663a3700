#!/bin/sh
# The entry point of Spirula's container image. `mon NAME` and `osd ID` create the daemon's store on the first start, and
# then exec the daemon. Any other arguments run a command of bin/.
# Without arguments, it runs `spirula server` on the image's volume; `server ARGUMENT...` gives that other disks.
# `ready [PORT]` asks the probe port of the running server whether it is ready, and prints the answer. It starts no JVM.
# A daemon reads /etc/ceph/ceph.conf and keeps its data in /var/lib/ceph.
set -eu
home=$(dirname "$(dirname "$(readlink -f "$0")")")

# Fails unless this user can write to a directory, or create it. The image of release 0.1 ran as root.
require_writable() {
  path=$1
  until [ -e "$path" ]; do path=$(dirname "$path"); done
  [ -w "$path" ] || {
    echo "spirula: cannot write to $path: run 'chown -R 64045:64045' on the volume, or the container with '--user 0'" >&2
    exit 1
  }
}
previous=
for word; do
  case "$previous $word" in '--standalone '* | *' --standalone='*) require_writable "${word#--standalone=}" ;; esac
  previous=$word
done

case ${1:-} in
  mon | osd)
    kind=$1
    id=${2:?"$1 needs its name: $1 ID"}
    shift 2
    data=/var/lib/ceph/$kind/ceph-$id
    require_writable "$data"
    mkdir -p "$data"
    mkdir -p /var/lib/ceph/crash 2> /dev/null || true # Only the data directory may be writable.
    new=yes
    for file in "$data"/*; do
      case $file in
        "$data/*" | */lost+found) ;;
        *) new= ;;
      esac
    done
    if [ -n "$new" ] || [ -e "$data/.making" ]; then # This marker means that an earlier --mkfs was interrupted.
      : > "$data/.making"
      rm -rf "${data:?}"/*
      "$home/bin/ceph-$kind" -i "$id" --mkfs "$@"
      rm "$data/.making"
    fi
    exec "$home/bin/ceph-$kind" -i "$id" -f "$@"
    ;;
  '')
    require_writable /var/lib/ceph/server
    exec "$home/bin/spirula" server /var/lib/ceph/server
    ;;
  ready)
    # shellcheck disable=SC2016 # Only bash can connect to a port, and expands the variables.
    exec bash -ec 'exec 3<> "/dev/tcp/127.0.0.1/$1"
      printf "GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n" >&3
      read -r -t 10 _ status _ <&3
      sed "1,/^\r$/d" <&3
      [ "$status" = 200 ]' ready "${2:-7490}"
    ;;
  server | token | replace-disk | change-layout | recover) exec "$home/bin/spirula" "$@" ;;
  *)
    command=$1
    shift
    [ -x "$home/bin/$command" ] || {
      echo "spirula: no command '$command'; there are: $(cd "$home/bin" && echo *)" >&2
      exit 127
    }
    exec "$home/bin/$command" "$@"
    ;;
esac

#!/bin/sh
# Does as root the few things that a server may not. systemd starts it for each connection to its socket, which only
# the user ceph can open. A request has a verb and its arguments, each on a line. The answer ends with the line 'ok', or
# is the reason for a refusal. Each request can be repeated.
#
#   take-over HOST                      stops and masks the units of separate monitors, OSDs and metadata servers
#   configure FSID MON-HOST ADMIN-KEY   keeps /etc/ceph current; the key may be empty
#   gateway ACTION NAME KEY FRONTENDS   starts, restarts, stops or removes the unit of an S3 gateway
#   leave HOST                          ends the service of a host that has been removed
#   examine                             prints the facts of examine-host.sh
#
# helper-disks.sh has the requests for disks. A server may be compromised, so nothing here trusts an argument, and root
# follows no path that the user ceph controls.
here=${0%/*}
export LC_ALL=C PATH="/usr/lib/spirula/bin:$PATH"
umask 022

fail() {
  echo "$*" >&2
  exit 1
}

# require PATTERN TEXT: fails unless the whole text matches an extended regular expression.
require() { printf '%s\n' "$2" | grep -qxE "$1" || fail "the helper refuses a malformed argument"; }

as_ceph() { setpriv --reuid ceph --regid ceph --init-groups "$@"; }

uuid_pattern='[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}' key_pattern='[A-Za-z0-9+/=]{16,200}'
name_pattern='[A-Za-z0-9_][A-Za-z0-9_.-]*'
# shellcheck source=helper-disks.sh
. "$here/helper-disks.sh"

take_over() {
  require "$name_pattern" "$1"
  for link in /etc/systemd/system/*.wants/ceph-osd@*.service /etc/systemd/system/*.wants/ceph-mon@"$1".service \
    /etc/systemd/system/*.wants/ceph-mds@"$1".service /etc/systemd/system/*.wants/ceph-mds@host-"$1".service; do
    [ ! -L "$link" ] || systemctl disable --quiet "${link##*/}"
  done
  # The others tell the monitor that they stop.
  systemctl stop "ceph-mds@$1.service" "ceph-mds@host-$1.service" 'ceph-osd@*.service'
  systemctl stop "ceph-mon@$1.service"
  systemctl reset-failed 'ceph-osd@*.service' "ceph-mon@$1.service" 2> /dev/null || true
  # A unit that an operator starts out of habit must fail, and not compete for the store.
  [ -L /etc/systemd/system/ceph-osd@.service ] || systemctl mask --quiet --force "ceph-mon@$1.service" ceph-osd@.service
}

# Changes only the cluster's own lines of ceph.conf, so that the operator's stay.
configure() {
  require "$uuid_pattern" "$1"
  require '[][0-9a-fv:.,]+' "$2"
  require "($key_pattern)?" "$3"
  file=$(readlink -m /etc/ceph/ceph.conf) # A symbolic link is kept, and its target is replaced.
  if grep -qsE '^[[:space:]]*fsid *=' "$file"; then
    grep -qF "$1" "$file" || fail "$file belongs to another cluster: move it away"
    sed "s|^\([[:space:]]*mon[_ ]host *= *\).*|\1$2|" "$file" > "$file.new"
  else
    { printf '[global]\n\tfsid = %s\n\tmon_host = %s\n' "$1" "$2"; cat "$file" 2> /dev/null || true; } > "$file.new"
  fi
  if cmp -s "$file.new" "$file"; then rm "$file.new"; else sync "$file.new" && mv "$file.new" "$file"; fi
  keyring=/etc/ceph/ceph.client.admin.keyring
  if [ -n "$3" ] && ! [ -s $keyring ]; then
    printf '[client.admin]\n\tkey = %s\n' "$3" | install -m 600 /dev/stdin $keyring.new
    mv $keyring.new $keyring
  fi
}

gateway() {
  require "rgw\\.$name_pattern" "$2"
  unit=ceph-radosgw@$2 keyring=/etc/ceph/ceph.client.$2.keyring
  started=/var/lib/spirula/$2.started # A digest of what the gateway was last started with.
  case $1 in
    start | restart) ;;
    *)
      systemctl disable --quiet --now "$unit"
      systemctl reset-failed "$unit" 2> /dev/null || true
      [ "$1" = stop ] || rm -f "$keyring" "$started"
      return
      ;;
  esac
  require "$key_pattern" "$3"
  user=$(systemctl show --value --property User "$unit") # Gateways of release 0.1 run as ceph.
  for file in $(printf '%s\n' "$4" | grep -oE 'ssl_(certificate|private_key)=[^ ]+' | cut -d= -f2-); do
    setpriv --reuid "$user" --regid "$user" --init-groups test -r "$file" || fail "the user $user can't read $file"
  done
  own=$(awk -v own="[client.$2]" '/^[ \t]*\[/ { section = $1 }
    sub(/^[ \t]*rgw[_ -]frontends *= */, "") { sub(/[ \t]*([#;].*)?$/, ""); gsub(/"/, ""); value[section] = $0 }
    END { print (own in value) ? value[own] : ("[client]" in value) ? value["[client]"] : value["[global]"] }
    ' /etc/ceph/ceph.conf)
  if [ -n "$4" ] && [ -n "$own" ] && [ "$4" != "$own" ]; then
    fail "/etc/ceph/ceph.conf has 'rgw frontends = $own', which would override the options: remove that line"
  fi
  printf '[client.%s]\n\tkey = %s\n' "$2" "$3" | install -o "$user" -m 600 /dev/stdin "$keyring"
  digest=$(printf '%s\n' "$3" "$4" "$(readlink /usr/lib/spirula-releases/current)" | sha256sum)
  systemctl enable --quiet "$unit"
  if [ "$1" = start ] && [ "$(cat "$started" 2> /dev/null)" = "$digest" ]; then
    systemctl start "$unit"
  else
    systemctl restart "$unit"
    echo "$digest" | install -D -m 600 /dev/stdin "$started"
  fi
}

leave() {
  gateway remove "rgw.$1"
  for volume in /etc/ceph/dmcrypt/*; do
    [ ! -e "$volume" ] || lock_volume "${volume##*/}"
  done
  rm -f /etc/ceph/ceph.client.admin.keyring
  systemctl unmask --quiet "ceph-mon@$1.service" ceph-osd@.service
  systemctl disable --quiet --now --no-block spirula
}

answer() {
  set -e
  while IFS= read -r word; do set -- "$@" "$word"; done
  verb=${1-}
  [ $# = 0 ] || shift
  case $verb/$# in
    take-over/1) take_over "$@" ;;
    configure/3) configure "$@" ;;
    gateway/4) gateway "$@" ;;
    leave/1) leave "$@" ;;
    examine/0) sh "$here/examine-host.sh" ;;
    check/2) check "$@" ;;
    own/2) own "$@" ;;
    prepare/2) prepare "$@" ;;
    encrypt/4) encrypt "$@" ;;
    unlock/2) unlock "$@" ;;
    release/2) release "$@" ;;
    find/*) find_osds "$@" ;;
    *) fail "the helper does not know this request" ;;
  esac
}

errors=$(mktemp)
trap 'rm -f "$errors"' EXIT
output=$(head -c 1000000 | answer 2> "$errors")
# shellcheck disable=SC2181 # A condition around the request would turn its 'set -e' off.
if [ $? = 0 ]; then
  [ -z "$output" ] || printf '%s\n' "$output"
  echo ok
else
  tail -n 5 "$errors" | grep -vx ok || echo 'the helper has failed'
fi

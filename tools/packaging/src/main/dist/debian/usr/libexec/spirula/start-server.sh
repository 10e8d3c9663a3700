#!/bin/sh
# Makes this host a server with the home /var/lib/ceph. 'spirula bootstrap', 'add-host' and 'adopt' run this script.
#
#   start-server.sh probe ADDRESS               prints the host's name, the package's release, and 'daemons' if
#                                               separate ones run
#   start-server.sh start ADDRESS WRAPPING-KEY  starts the server. It joins with the token on the standard input, or
#                                               without one creates a cluster. The key may be empty
set -eu
umask 022
address=$2 home=/var/lib/ceph settings=/etc/default/spirula

fail() {
  echo "$*" >&2
  exit 1
}

as_ceph() { setpriv --reuid ceph --regid ceph --init-groups "$@"; }

name=$(hostname -s 2> /dev/null || cut -d. -f1 /etc/hostname)
if [ "$name" = localhost ] || ! echo "$name" | grep -qxE '[A-Za-z0-9][A-Za-z0-9_-]*'; then
  fail "it has the name '$name': give it a name of its own with 'hostnamectl set-hostname NAME'"
fi
if ! [ -e /etc/dpkg/dpkg.cfg.d/spirula ] &&
  dpkg-query --status ceph-common 2> /dev/null | grep -q '^Status: .* config-files$'; then
  fail "a purge of the removed package ceph-common would delete /etc/ceph with the cluster's keys:" \
    "purge it first, as docs/operate/install.md describes"
fi
if grep -qs '^SPIRULA_DISKS=' $settings && ! grep -q -- --home $settings; then
  fail "it has a server with its own disks in $settings: let that join with a token, or delete the file"
fi
own="$(hostname -I 2> /dev/null || true)"
case " 127.0.0.1 ::1 $own " in
  *" $address "*) ;;
  *) [ -z "$own" ] || fail "it does not have the address $address, so daemons can't listen there: give one of $own" ;;
esac
for osd in $(systemctl list-units --state active,activating --plain --no-legend 'ceph-osd@*' | sed 's/.*@\([^.]*\)\.service.*/\1/'); do
  if ! [ -e "$home/osd/ceph-$osd/whoami" ] || ! [ -e "$home/osd/ceph-$osd/keyring" ]; then
    fail "a server would not find osd.$osd: make $home/osd/ceph-$osd a link to its directory, and put its keyring there"
  fi
done
if [ "$1" = probe ]; then
  echo "$name"
  readlink /usr/lib/spirula-releases/current || fail "its package is not completely installed: install it again"
  systemctl list-units --state active,activating --plain --no-legend 'ceph-osd@*' 'ceph-mon@*' 'ceph-mds@*' |
    sed -n '1s/.*/daemons/p'
  exit
fi

token=$(cat) key=$3
mkdir -p /etc/ceph
if [ -z "$token" ] && ! [ -e $home/spirula.label ] && grep -qsE '^[[:space:]]*fsid *=' /etc/ceph/ceph.conf; then
  fail "/etc/ceph/ceph.conf names a cluster: run 'spirula adopt' if this host has its daemons, or move the file away"
fi
[ -e /etc/ceph/ceph.conf ] || touch /etc/ceph/ceph.conf
if [ -e $home/spirula.label ]; then
  [ -z "$key" ] || grep -qF -- "--wrapping-key $key\"" $settings || fail "its server has another wrapping key: see $settings"
else
  # A separate monitor has its key in ceph.conf.
  configured=$(sed -n 's/^[[:space:]]*wrapping[_ -]key *= *\([^#;]*\).*/\1/p' /etc/ceph/ceph.conf | tail -n 1)
  key=$(echo "${configured:-$key}" | tr -d ' ')
  # The operator may have prepared settings, such as the server's memory.
  fixed='--home --no-gateway --conf /etc/ceph/ceph.conf'
  options=$(sed -n 's/^SPIRULA_OPTIONS=//p' $settings 2> /dev/null | tail -n 1 | tr -d "\"'" |
    sed "s|$fixed||; s| *--wrapping-key [^ ]*||; s|^ *||")
  others=$(grep -svE '^(SPIRULA_(DISKS|OPTIONS|JOIN_TOKEN)=|$)' $settings || true)
  install -m 600 /dev/stdin $settings << END
SPIRULA_DISKS=$home
SPIRULA_OPTIONS="$fixed${options:+ $options}${key:+ --wrapping-key $key}"
${token:+SPIRULA_JOIN_TOKEN=$token}
$others
END
  credentials=$(echo "$key" | tr , '\n' | sed -n 's|^credential:\(.*\)|LoadCredentialEncrypted=\1:/etc/credstore.encrypted/\1|p')
  if [ -n "$credentials" ]; then
    printf '[Service]\n%s\n' "$credentials" | install -D -m 644 /dev/stdin /etc/systemd/system/spirula.service.d/wrapping-key.conf
    systemctl daemon-reload
  fi
  as_ceph rm -f $home/spirula.removed
  echo "$name $address" | as_ceph tee $home/spirula.addresses > /dev/null
  systemctl stop spirula
fi
systemctl enable --quiet --now spirula
for _ in $(seq 600); do
  [ ! -e $home/spirula.label ] || exit 0
  [ "$(systemctl show --value --property SubState spirula)" = running ] || break
  sleep 0.2
done
reason=$(journalctl --quiet --output cat --lines 1 _SYSTEMD_UNIT=spirula.service)
systemctl disable --quiet --now spirula
fail "its server does not start: $reason"

# shellcheck shell=sh
# Creates the first monitor, the host's ceph.conf and the keyring of client.admin. An interrupted run leaves nothing
# that is in use, so the next run starts over.
# Arguments: the monitor's name and address; the texts of ceph.conf, the admin keyring and the initial keyring; and
# the wrapping_key or ''.
set -e
. ./functions.sh
name=$1 address=$2 conf=$3 admin_keyring=$4 monitor_keyring=$5 wrapping_key=$6
directory=/var/lib/ceph/mon/ceph-$name
refuse_foreign_monitor "$directory"
if [ -e "$directory/done" ]; then
  require_wrapping_key "$directory" "$wrapping_key"
  rm -f "$directory/initial.keyring" /etc/ceph/ceph.conf.bootstrap
  systemctl enable --now "ceph-mon@$name"
  exit 0
fi
# This marker shows that ceph.conf was written by an interrupted run, and not by the operator.
[ -e /etc/ceph/ceph.conf.bootstrap ] && rm -f /etc/ceph/ceph.conf
[ -e /etc/ceph/ceph.conf ] || touch /etc/ceph/ceph.conf.bootstrap
write_conf "$conf"
write_admin_keyring "$admin_keyring"
start_monitor "$directory" "$name" "$address" "$monitor_keyring" "$wrapping_key"
rm /etc/ceph/ceph.conf.bootstrap

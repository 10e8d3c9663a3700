# shellcheck shell=sh
# Stores a gateway's key, and starts the gateway. Restarts it if its key or its ports have changed.
# Arguments: the gateway's name, such as rgw.h1, the text of its keyring, and its rgw_frontends.
set -e
. ./functions.sh
name=$1 keyring=/etc/ceph/ceph.client.$1.keyring
started=/var/lib/spirula/$name.started # A digest of the arguments at the last start.
digest=$(printf '%s\n' "$@" | sha256sum)
printf '%s\n' "$2" | install -o "$(gateway_user "$name")" -m 600 /dev/stdin "$keyring"
systemctl enable "ceph-radosgw@$name"
if [ "$(cat "$started" 2> /dev/null)" = "$digest" ]; then
  systemctl start "ceph-radosgw@$name"
else
  systemctl restart "ceph-radosgw@$name"
  echo "$digest" | install -D -m 600 /dev/stdin "$started"
fi

# shellcheck shell=sh
# Functions that several scripts of this directory share. HostScript replaces the line that sources this file with its
# text, because a host receives each script on the standard input.

fail() {
  echo "$*" >&2
  exit 1
}

as_ceph() { setpriv --reuid ceph --regid ceph --init-groups "$@"; }

# write_keyring FILE TEXT: creates a file that only the user ceph can read. The key is in no process's arguments,
# because printf is built into the shell.
write_keyring() {
  # shellcheck disable=SC2016 # The inner shell expands $0.
  printf '%s\n' "$2" | as_ceph sh -c 'umask 077; rm -f "$0"; cat > "$0"' "$1"
}

# write_admin_keyring TEXT: stores the key of client.admin. Leaves the umask at 077.
write_admin_keyring() {
  umask 077
  printf '%s\n' "$1" > /etc/ceph/ceph.client.admin.keyring
}

# write_conf TEXT: writes a ceph.conf with the cluster's fsid and monitors. If the host has one of this cluster already,
# replaces only its 'mon host', so that the operator's own lines stay.
write_conf() {
  mkdir -p /etc/ceph
  file=$(readlink -m /etc/ceph/ceph.conf) # A symbolic link is kept, and its target is replaced.
  printf '%s\n' "$1" > "$file.new"
  if [ -e "$file" ]; then
    if ! grep -qF "$(sed -n 's/^[[:space:]]*fsid *= *//p' "$file.new")" "$file"; then
      rm "$file.new"
      fail "$file belongs to another cluster: move it away first"
    fi
    hosts=$(sed -n 's/^[[:space:]]*mon_host *= *//p' "$file.new")
    sed "s|^\([[:space:]]*mon[_ ]host *= *\).*|\1$hosts|" "$file" > "$file.new"
  fi
  mv "$file.new" "$file"
}

# refuse_foreign_monitor DIRECTORY: fails if another program created the monitor there. The file initial.keyring marks
# an incomplete store of ours, which may be deleted.
refuse_foreign_monitor() {
  if [ -e "$1/store.db" ] && ! [ -e "$1/done" ] && ! [ -e "$1/initial.keyring" ]; then
    fail "$1 has a monitor that 'spirula' did not create. If this cluster needs it: touch $1/done;" \
      "if nobody does, delete the directory"
  fi
}

# configured_wrapping_key: prints the wrapping_key that ceph.conf gives to all monitors, or nothing.
configured_wrapping_key() {
  awk '/^[ \t]*\[/ { section = $1 }
    sub(/^[ \t]*wrapping[_ -]key *= */, "") { sub(/[ \t]*([#;].*)?$/, ""); value[section] = $0 }
    END { print ("[mon]" in value) ? value["[mon]"] : value["[global]"] }' /etc/ceph/ceph.conf 2> /dev/null || true
}

# load_credentials WRAPPING-KEY: gives commands the credentials that a monitor's unit would get. Sets credentials to
# their names, and secrets to their directory, which is in memory and is deleted when the calling subshell ends.
load_credentials() {
  secrets=$(mktemp -d -p /dev/shm)
  trap 'rm -rf "$secrets"' EXIT
  credentials=$(echo "$1" | tr , '\n' | sed -n 's/^ *credential://p')
  for credential in $credentials; do
    systemd-creds decrypt "/etc/credstore.encrypted/$credential" "$secrets/$credential"
  done
  export CREDENTIALS_DIRECTORY="$secrets"
}

# create_encrypted_monitor NAME ADDRESS KEYRING WRAPPING-KEY: creates a store, and gives the key to the monitor's unit.
# The keyring and the credentials are only in memory meanwhile.
create_encrypted_monitor() (
  load_credentials "$4"
  printf '%s\n' "$3" > "$secrets/initial.keyring"
  chown -R ceph:ceph "$secrets"
  as_ceph ceph-mon -i "$1" --mkfs --public-addr "$2" --keyring "$secrets/initial.keyring" --log-file /dev/null \
    --wrapping-key "$4"
  if [ -n "$credentials" ]; then
    install -d -m 755 /etc/systemd/system/ceph-mon@.service.d
    echo "$credentials" | sed 's,.*,LoadCredentialEncrypted=&:/etc/credstore.encrypted/&,; 1i[Service]' |
      install -m 644 /dev/stdin /etc/systemd/system/ceph-mon@.service.d/wrapping-key.conf
    systemctl daemon-reload
  fi
  [ -n "$(configured_wrapping_key)" ] || printf '\n[mon]\n\twrapping_key = %s\n' "$4" >> /etc/ceph/ceph.conf
  sync /etc/ceph/ceph.conf
)

# require_wrapping_key DIRECTORY WRAPPING-KEY: fails if a key is given, and the monitor there would not use it.
require_wrapping_key() {
  configured=$(configured_wrapping_key)
  if [ -n "$2" ] && [ "$2" != "$configured" ] && { [ -e "$1/done" ] || [ -n "$configured" ]; }; then
    fail "the monitor's wrapping_key is '$configured': change it in /etc/ceph/ceph.conf, and restart the monitor"
  fi
}

# start_monitor DIRECTORY NAME ADDRESS KEYRING WRAPPING-KEY: creates a monitor's store, unless it is complete, and
# starts it.
start_monitor() {
  unset SPIRULA_WRAPPING_KEY # The monitor's unit will not have the operator's environment.
  require_wrapping_key "$1" "$5"
  if ! [ -e "$1/done" ]; then
    rm -rf "$1/store.db" "$1"
    install -d -o ceph -g ceph -m 750 "$1"
    if [ -n "$5" ]; then
      write_keyring "$1/initial.keyring" ''
      create_encrypted_monitor "$2" "$3" "$4" "$5"
    else
      write_keyring "$1/initial.keyring" "$4"
      as_ceph ceph-mon -i "$2" --mkfs --public-addr "$3" --keyring "$1/initial.keyring" --log-file /dev/null
    fi
    as_ceph touch "$1/done"
  fi
  rm -f "$1/initial.keyring"
  systemctl enable --now "ceph-mon@$2"
}

fs_uuid() { blkid -p -s UUID -o value "$1"; }

label() { blkid -p -s LABEL -o value "$1" || true; }

require_empty() {
  if [ -n "$(wipefs --no-act --parsable "$1")" ] || [ "$(lsblk --noheadings --output NAME "$1" | wc -l)" != 1 ]; then
    fail "$1 has data or partitions. If nobody needs them: wipefs --all $1"
  fi
}

# volume_of PATH: prints the name of the encrypted volume of open-volume.sh that a path leads to, or nothing.
volume_of() {
  echo "$1" | sed -nE 's,^(/var/lib/ceph-dmcrypt/|/dev/mapper/spirula-)([a-z]+-[0-9a-f-]{36}).*,\2,p'
}

# add_to_fstab UUID MOUNT-POINT
add_to_fstab() {
  [ -z "$(tail -c 1 /etc/fstab 2> /dev/null)" ] || echo >> /etc/fstab # The last line has no line break.
  echo "UUID=$1 $2 ext4 noatime,nofail 0 2" >> /etc/fstab
}

# db_root DEVICE|DIRECTORY: prints the directory that holds the OSDs' databases, which is the mount point of a device.
db_root() {
  if [ -b "$1" ]; then echo "/var/lib/ceph/db/$(fs_uuid "$1")"; else readlink -m "$1"; fi
}

# offline_monitor NAME OPTION [MAP]: runs --extract-monmap or --inject-monmap on a stopped monitor's store, and prints
# the map. Maps are in Base64. The store's wrapping key may be a credential that only the monitor's unit gets.
offline_monitor() (
  unset SPIRULA_WRAPPING_KEY
  load_credentials "$(configured_wrapping_key)"
  printf %s "${3-}" | base64 --decode > "$secrets/monitor.map"
  chown -R ceph:ceph "$secrets"
  as_ceph ceph-mon -i "$1" "$2" "$secrets/monitor.map" --log-file /dev/null >&2
  as_ceph base64 "$secrets/monitor.map"
)

# gateway_user NAME: prints the user of a gateway. Those of release 0.1 run as ceph.
gateway_user() {
  if [ -e "/etc/systemd/system/ceph-radosgw@$1.service.d/00-shared-user.conf" ] || ! id ceph-rgw > /dev/null 2>&1; then
    echo ceph
  else
    echo ceph-rgw
  fi
}

# listens UNIT PATTERN: succeeds if a unit's process listens on an address that matches, in the form of /proc/net/tcp.
listens() {
  sockets=$(readlink "/proc/$(systemctl show --value --property MainPID "$1")"/fd/* 2> /dev/null)
  # 0A is the state LISTEN, and the tenth column is the socket's inode.
  cat /proc/net/tcp /proc/net/tcp6 2> /dev/null |
    awk -v address="$2" '$2 ~ address && $4 == "0A" { print "socket:[" $10 "]" }' | grep -qxF "${sockets:-none}"
}

last_log_line() { journalctl --quiet --output cat --lines 1 "_SYSTEMD_UNIT=$1"; }

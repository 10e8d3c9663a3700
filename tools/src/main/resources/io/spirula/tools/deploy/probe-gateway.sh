# shellcheck shell=sh
# Succeeds if a gateway's process listens on all of some ports, which it does once it can serve. Otherwise prints the
# last line of its log. Arguments: the gateway's name, such as rgw.h1, and the ports.
unit=ceph-radosgw@$1
shift
sockets=$(readlink "/proc/$(systemctl show --value --property MainPID "$unit")"/fd/* 2> /dev/null)
for port; do
  # 0A is the state LISTEN, and the tenth column is the socket's inode.
  cat /proc/net/tcp /proc/net/tcp6 2> /dev/null |
    awk -v port="$(printf ':%04X$' "$port")" '$2 ~ port && $4 == "0A" { print "socket:[" $10 "]" }' |
    grep -qxF "${sockets:-none}" && continue
  echo "it does not listen on port $port; its log ends with: $(
    journalctl --quiet --output cat --lines 1 "_SYSTEMD_UNIT=$unit.service"
  )" >&2
  exit 1
done

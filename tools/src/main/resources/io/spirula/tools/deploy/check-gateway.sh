# shellcheck shell=sh
# Checks that a gateway could read some files, and prints the rgw_frontends that ceph.conf gives it, or nothing.
# Arguments: the gateway's name, such as rgw.h1, and the files.
set -e
. ./functions.sh
name=$1 user=$(gateway_user "$1")
shift
for file; do
  setpriv --reuid "$user" --regid "$user" --init-groups head -c 1 "$file" > /dev/null 2>&1 ||
    fail "the user $user can't read $file"
done
awk -v own="[client.$name]" '/^[ \t]*\[/ { section = $1 }
  sub(/^[ \t]*rgw[_ -]frontends *= */, "") { sub(/[ \t]*([#;].*)?$/, ""); gsub(/"/, ""); value[section] = $0 }
  END { print (own in value) ? value[own] : ("[client]" in value) ? value["[client]"] : value["[global]"] }
  ' /etc/ceph/ceph.conf

# shellcheck shell=sh
# Succeeds unless a program, such as unattended-upgrades or another upgrade, holds dpkg's lock.
# An empty list of selections changes nothing, but needs the lock.
output=$(LC_ALL=C dpkg --set-selections 2>&1 < /dev/null)
case $output in *'locked by another process'*) echo "$output" | head -n 1 >&2 && exit 1 ;; esac

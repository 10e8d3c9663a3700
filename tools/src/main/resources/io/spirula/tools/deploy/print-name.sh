# shellcheck shell=sh
# Prints the host's short name, as probe-host.sh does. Needs no package.
hostname -s 2> /dev/null || cut -d. -f1 /etc/hostname

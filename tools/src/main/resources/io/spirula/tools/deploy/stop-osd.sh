# shellcheck shell=sh
# Stops an OSD and disables its unit. Its data stays. Argument: the OSD's id.
systemctl disable --now "ceph-osd@$1"

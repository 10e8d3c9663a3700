# shellcheck shell=sh
# Succeeds if an OSD's unit is enabled and runs. Argument: the OSD's id.
systemctl is-enabled --quiet "ceph-osd@$1" && systemctl is-active --quiet "ceph-osd@$1"

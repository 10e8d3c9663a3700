# shellcheck shell=sh
# Prints the host's short name, which is also the name of its CRUSH bucket, and then its addresses. Fails if the package
# is missing, or if Ceph's package is removed but not purged and nothing protects /etc/ceph from its purge.
command -v ceph-mon > /dev/null || { echo 'the package spirula is not installed there' >&2; exit 1; }
if ! [ -e /etc/dpkg/dpkg.cfg.d/spirula ] &&
  dpkg-query --status ceph-common 2> /dev/null | grep -q '^Status: .* config-files$'; then
  echo "a purge of the removed package ceph-common would delete /etc/ceph with the cluster's keys:" \
    "purge it first, as docs/operate/install.md describes" >&2
  exit 1
fi
hostname -s 2> /dev/null || cut -d. -f1 /etc/hostname
hostname -I 2> /dev/null || true

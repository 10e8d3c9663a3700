#!/bin/sh
# Looks after the files that Ceph's package ceph-common also has: four commands, their completions, ceph.target and
# /etc/ceph. Spirula's package does not own them, so dpkg installs ceph-common over them without a conflict.
#
#   shared-files.sh provide       creates the links and the target that are missing
#   shared-files.sh withdraw      removes those that are Spirula's
#   shared-files.sh before-dpkg   saves what a purge of ceph-common would delete
#   shared-files.sh after-dpkg    restores it, and provides what a removal of ceph-common has taken away
#
# The last two always succeed, because dpkg would stop otherwise.
home=/usr/lib/spirula
target=/lib/systemd/system/ceph.target own_target=/usr/share/spirula/ceph.target
purge_script=/var/lib/dpkg/info/ceph-common.postrm
purged='ceph default/ceph systemd/system/multi-user.target.wants/ceph.target'
saved=/etc/ceph.before-purge

# for_each_link FUNCTION: calls a function with each original and the path of its link.
for_each_link() {
  for file in "$home"/bin/*; do
    "$1" "$file" "/usr/bin/${file##*/}"
    "$1" "$home/share/bash-completion/completions/${file##*/}" "/usr/share/bash-completion/completions/${file##*/}"
  done
}

# shellcheck disable=SC2317 # for_each_link calls it.
add_link() {
  [ -e "$2" ] || [ -L "$2" ] || { mkdir -p "${2%/*}" && ln -s "$1" "$2"; }
}

# shellcheck disable=SC2317
remove_link() {
  [ "$(readlink "$2")" != "$1" ] || rm "$2"
}

provide() {
  for_each_link add_link
  [ -e $target ] || install -m 644 $own_target $target
}

save() {
  for path in $purged; do
    [ -e "/etc/$path" ] || [ -L "/etc/$path" ] || continue
    # Hard links need no space, and leave no second copy of the keys on the disk.
    install -d -m 700 $saved && mkdir -p "$(dirname "$saved/$path")" &&
      { cp -alT "/etc/$path" "$saved/$path" 2> /dev/null || cp -aT "/etc/$path" "$saved/$path"; } ||
      echo "spirula: cannot save /etc/$path, which a purge of ceph-common deletes" >&2
  done
}

restore() {
  [ -d $saved ] || return 0
  [ -e /etc/ceph ] || echo "spirula: restoring /etc/ceph after the purge of ceph-common"
  # This adds only the files that are missing. If it fails, the saved ones stay.
  tar -C $saved -c ceph default systemd --ignore-failed-read 2> /dev/null | tar -C /etc -x --skip-old-files || return
  rm -rf $saved
}

case ${1-}/${DPKG_HOOK_ACTION-} in
  provide/*)
    if [ -e /etc/ceph/ceph.conf ]; then rm -rf $saved; else restore; fi
    provide
    ;;
  withdraw/*)
    # The hooks go with this package, so nothing would restore the keys if ceph-common were purged next.
    if [ -e $purge_script ] && [ -e /etc/ceph/ceph.conf ]; then
      [ -e $saved ] || save
      echo "spirula: $saved keeps /etc/ceph, which a purge of ceph-common deletes"
    fi
    for_each_link remove_link
    [ "$(cat $target 2> /dev/null)" != "$(cat $own_target)" ] || rm $target
    ;;
  before-dpkg/purge)
    restore # The last purge may have been interrupted.
    [ ! -e $purge_script ] || [ -e $saved ] || save
    ;;
  after-dpkg/remove | after-dpkg/purge)
    restore
    [ -d /etc/ceph ] || install -d /etc/ceph
    [ -d /var/log/ceph ] || install -d -o ceph -g ceph -m 3770 /var/log/ceph
    [ -e $target ] || was_removed=yes
    provide
    # The removal of ceph-common has stopped ceph.target, and with it the host's daemons.
    if [ -n "${was_removed-}" ] && [ -d /run/systemd/system ]; then
      systemctl daemon-reload
      systemctl start --no-block ceph.target ceph-mon.target ceph-osd.target ceph-mds.target ceph-radosgw.target
    fi
    ;;
esac
exit 0

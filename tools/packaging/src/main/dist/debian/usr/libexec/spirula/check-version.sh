#!/bin/sh
# Stops dpkg before it replaces Spirula's package by a version that may not work with the data. dpkg runs this script as
# a hook. A maintainer script cannot refuse, because dpkg then runs the other package's script instead.
#
# usage: check-version.sh PID_OF_DPKG
case ${DPKG_HOOK_ACTION-} in install | unpack) ;; *) exit 0 ;; esac
[ -z "${SPIRULA_SKIP_VERSION_CHECK-}" ] || exit 0
installed=$(dpkg-query --show --showformat '${Version}' spirula 2> /dev/null)
[ -n "$installed" ] || exit 0

refuse() {
  echo "spirula: version $version $1, so nothing was changed: $2" >&2
  echo "spirula: to install it anyway, set SPIRULA_SKIP_VERSION_CHECK=1" >&2
  exit 1
}

check() {
  # shellcheck disable=SC2016,SC2046 # dpkg-deb expands the fields, which are words.
  set -- $(dpkg-deb --show --showformat '${Package} ${Version} ${Spirula-Upgrades-From}' "$1" 2> /dev/null)
  [ "${1-}" = spirula ] || return 0
  version=$2
  if dpkg --compare-versions "$version" lt "$(echo "$installed" | cut -d. -f1,2)"; then
    refuse "may be unable to read the data of version $installed" \
      "go back with the 'spirula upgrade' of $installed, which checks that"
  elif dpkg --compare-versions "$version" gt "$installed" && dpkg --compare-versions "$installed" lt "${3-0}"; then
    refuse "can't work with version $installed" "upgrade to $3 first, or stop the daemons on all hosts"
  fi
}

# apt passes many packages as a directory.
tr '\0' '\n' < "/proc/$1/cmdline" | while read -r word; do
  case $word in
    -R | --recursive) is_recursive=yes ;;
    -*) ;;
    *) if [ -n "${is_recursive-}" ]; then find -L "$word" -name '*.deb'; else echo "$word"; fi ;;
  esac
done | while read -r file; do check "$file"; done

# shellcheck shell=sh
# Prints the name and the version of a Debian package, the oldest version that it upgrades, and the OSD store formats
# that it opens. Argument: its path.
# shellcheck disable=SC2016 # dpkg-deb expands these fields.
dpkg-deb --show --showformat '${Package} ${Version} ${Spirula-Upgrades-From} ${Spirula-Store-Formats}' "$1"

# shellcheck shell=sh
# Prints the name and the version of a Debian package, the oldest version that it upgrades, and the OSD store formats
# that it opens. After semicolons follow the architecture and the KiB of its files.
# Argument: its path.
# shellcheck disable=SC2016 # dpkg-deb expands these fields.
fields='${Package} ${Version} ${Spirula-Upgrades-From} ${Spirula-Store-Formats}'
# shellcheck disable=SC2016
dpkg-deb --show --showformat "$fields"';${Architecture};${Installed-Size}' "$1"

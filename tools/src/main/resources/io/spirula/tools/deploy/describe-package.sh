# shellcheck shell=sh
# Prints the name and the version of a Debian package, the oldest version that it upgrades, the OSD store formats that
# it opens, and after a semicolon the S3 gateway's newest format. Argument: its path.
# shellcheck disable=SC2016 # dpkg-deb expands these fields.
dpkg-deb --show --showformat \
    '${Package} ${Version} ${Spirula-Upgrades-From} ${Spirula-Store-Formats};${Spirula-Gateway-Format}' "$1"

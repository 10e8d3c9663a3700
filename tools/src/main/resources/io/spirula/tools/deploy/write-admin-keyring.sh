# shellcheck shell=sh
# Stores the key of client.admin. Argument: the text of its keyring.
set -e
. ./functions.sh
write_admin_keyring "$1"

# shellcheck shell=sh
# Starts the command "$@" in a new session. Its process writes its id to the file $0, and then prints an empty line.
# shellcheck disable=SC2016 # The inner shell expands these variables.
setsid -f sh -c 'echo $$ > "$0" && echo && exec "$@" >&2' "$0" "$@" | cat

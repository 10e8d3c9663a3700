# Completion of @PROGRAM@ for bash 3.2 and later. It needs no other package, and may simply be sourced.
# The program lists the candidates itself: see io.spirula.tools.cli.ShellCompletion.

_spirula_complete() {
  local words candidate kept newline=$'\n'
  COMPREPLY=()
  # xargs removes quotes without running anything. The dot keeps the last word even if it is empty.
  words=$(printf '%s.' "${COMP_LINE:0:COMP_POINT}" | xargs printf '\n%s' 2>/dev/null) || return 0
  words=${words//$newline\~\//$newline$HOME/}
  words=${words:1:${#words}-2}
  kept=${words##*"$newline"}
  kept=${kept#--*=}
  case ${2:-} in # Bash replaces only this text, which begins after the last unquoted colon.
    *:*) kept= ;;
    *) kept=${kept%"${kept##*:}"} ;;
  esac
  while IFS= read -r candidate; do
    candidate=${candidate#"$kept"}
    [ -n "$candidate" ] || continue
    printf -v candidate %q "$candidate"
    COMPREPLY+=("$candidate")
  done <<< "$("${words%%"$newline"*}" "--complete=${words#*"$newline"}" 2>/dev/null < /dev/null)"
}

complete -o default -F _spirula_complete @PROGRAM@

#compdef @PROGRAM@
# Completion of @PROGRAM@ for zsh. The program lists the candidates itself: see io.spirula.tools.cli.ShellCompletion.

local -a typed candidates
typed=("${(@Q)words[1,CURRENT-1]}" "${(Q)PREFIX}")
typed=("${(@)typed/#\~\//$HOME/}")
candidates=(${(f)"$("$typed[1]" "--complete=${(pj:\n:)typed[2,-1]}" 2>/dev/null < /dev/null)"})
compset -P 1 '--*='
compadd -a candidates || _files

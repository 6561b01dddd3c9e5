printf '%s\n' "$@VARIABLE@" >> @INETRC@

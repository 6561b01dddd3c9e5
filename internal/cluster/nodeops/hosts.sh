for address in $(echo "$@VARIABLE@" | tr , ' '); do
  case $address in @PATTERN@) echo "$address @HOST@" ;; esac
done > @HOSTS_FILE@
echo '{hosts_file, "@HOSTS_FILE@"}. {lookup, [file, native]}.' >> @INETRC@

echo "$(hostname -i | cut -d ' ' -f 1) @HOST@" > @HOSTS_FILE@
echo '{hosts_file, "@HOSTS_FILE@"}. {lookup, [file, native]}.' >> @INETRC@

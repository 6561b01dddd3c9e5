said=$(rabbitmqctl -q -n "$0" eval 'rabbit_plugins:ensure(rabbit_plugins:enabled_plugins_file()).' 2>&1) || { printf '%s: %s' "$0" "$said"; exit 1; }
case "$said" in "{ok,"*) ;; *) printf '%s @REFUSED@: %s' "$0" "$said" | head -c 1000; exit 1 ;; esac
# $1

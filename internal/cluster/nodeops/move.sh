left=$(rabbitmqctl -q -n "$0" eval "$1"); if [ "$left" != "[]" ]; then echo "members have yet to move: $left"; exit 1; fi

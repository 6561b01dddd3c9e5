left=$(rabbitmqctl -q -n "$0" eval "$1"); if [ "$left" != 0 ]; then echo "$left in total"; exit 1; fi

rabbitmqctl -q -n "$0" eval "$1" > /dev/termination-log

until rabbitmqctl -q -n "$0" eval 'ok.' > /dev/null 2>&1; do sleep 2; done
rabbitmqctl -q -n "$0" eval "$1"

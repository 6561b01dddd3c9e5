rabbitmqctl -q -n "$0" start_app
if rabbitmqctl -q -n "$0" cluster_status | grep -qF "$1"; then exit 0; fi
rabbitmq-upgrade -q -n "$0" drain
queues=$(rabbitmqctl -q -n "$0" eval 'length(rabbit_amqqueue:list()).')
if [ "$queues" != 0 ]; then echo "it has $queues queues"; exit 0; fi
rabbitmqctl -q -n "$0" stop_app
rabbitmqctl -q -n "$1" eval "@FORGET@." || true
rabbitmqctl -q -n "$0" reset
rabbitmqctl -q -n "$0" join_cluster "$1"
rabbitmqctl -q -n "$0" start_app

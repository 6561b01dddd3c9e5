rabbitmqctl -q -n "$0" start_app
if rabbitmqctl -q -n "$0" cluster_status | grep -qF "$1"; then exit 0; fi
rabbitmq-upgrade -q -n "$0" drain
queues=$(rabbitmqctl -q -n "$0" eval 'length(rabbit_amqqueue:list()).')
if [ "$queues" != 0 ]; then echo "it has $queues queues"; exit 0; fi
rabbitmqctl -q -n "$0" stop_app
rabbitmqctl -q -n "$1" eval "try rabbit_db_cluster:forget_member('$0', false) catch error:undef -> rabbit_mnesia:forget_cluster_node('$0', false) end." || true
rabbitmqctl -q -n "$0" reset
rabbitmqctl -q -n "$0" join_cluster "$1"
rabbitmqctl -q -n "$0" start_app

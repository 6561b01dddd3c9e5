if ! rabbitmqctl -q -n "$1" cluster_status | grep -qF "$0"; then exit 0; fi
rabbitmqctl -q -n "$0" start_app
coordinating() { rabbitmqctl -q -n "$1" eval 'case ra:members({rabbit_stream_coordinator, node()}) of {ok, Nodes, _} -> length(Nodes); {error, noproc} -> 0; Silent -> Silent end.'; }
nodes="$(coordinating "$0") $(coordinating "$1")"
case $nodes in
"0 0"|"0 1"|"2 2") ;;
*) echo "nodes that coordinate streams have yet to come or to go: $nodes"; exit 1;;
esac
handling() { rabbitmqctl -q -n "$1" eval "application:set_env(rabbit, cluster_partition_handling, $2)."; }
handling "$1" autoheal
trap 'handling "$1" pause_minority' EXIT
rabbitmq-upgrade -q -n "$0" drain
queues=$(rabbitmqctl -q -n "$0" eval 'length([Q || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) =:= rabbit_classic_queue,
  amqqueue:get_exclusive_owner(Q) =:= none, node(amqqueue:get_pid(Q)) =:= node()]
  ++ rabbit_amqqueue:list_local_quorum_queues() ++ rabbit_amqqueue:list_local_stream_queues()).')
if [ "$queues" != 0 ]; then rabbitmq-upgrade -q -n "$0" revive; echo "it has $queues queues"; exit 0; fi
if [ "$nodes" = "2 2" ]; then
  rabbitmqctl -q -n "$0" eval "ra:leave_and_delete_server(coordination, {rabbit_stream_coordinator, '$1'}, {rabbit_stream_coordinator, node()}), rabbit:stop()."
fi
rabbitmqctl -q -n "$0" stop_app
nodes=$(coordinating "$1")
case $nodes in
0|1) rabbitmqctl -q -n "$0" reset;;
*) rabbitmqctl -q -n "$0" start_app; echo "it coordinates streams again: $nodes"; exit 1;;
esac

Nodes = @NODES@,
@ON_ALL@
Private = <<"@VHOST@">>, Handler = rabbit_exchange_type_event,
All(application, set_env, [rabbitmq_event_exchange, vhost, Private]),
All(gen_event, delete_handler, [rabbit_event, Handler, []]),
[rabbit_exchange:delete(X, false, <<"rmq-internal">>) || {resource, V, exchange, <<"@EXCHANGE@">>} = X <- rabbit_exchange:list_names(), V =/= Private],
[ok = erpc:call(N, Handler, register, [], 30000) || N <- Nodes].

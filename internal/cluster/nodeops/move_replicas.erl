Have = fun Have(Leader, Last, Nodes, Tries) ->
  State = osiris_writer:query_replication_state(Leader),
  lists:all(fun(N) -> case maps:find(N, State) of {ok, {Offset, _}} -> Offset >= Last; error -> false end end, Nodes)
    orelse (Tries > 0 andalso begin timer:sleep(200), Have(Leader, Last, Nodes, Tries - 1) end) end,
Remove = fun(Stream, V, Q, Node) ->
  Leader = amqqueue:get_pid(Stream),
  {Last, _} = maps:get(node(Leader), osiris_writer:query_replication_state(Leader)),
  case Have(Leader, Last, rabbit_amqqueue:get_quorum_nodes(Stream) -- [Node], 15) of
    true -> rabbit_stream_queue:delete_replica(V, Q, Node);
    false -> copying end end,
Move = fun(V, Q, Node, Add) ->
  case rabbit_amqqueue:lookup(rabbit_misc:r(V, queue, Q)) of
    {ok, _} when Add -> rabbit_stream_queue:add_replica(V, Q, Node);
    {ok, Stream} -> Remove(Stream, V, Q, Node);
    {error, not_found} -> ok end end

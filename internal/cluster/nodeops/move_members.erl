Applied = fun(Server) ->
  case catch ra:local_query(Server, {erlang, is_tuple, []}, 1000) of {ok, {{Index, _}, _}, _} -> Index; _ -> -1 end end,
Role = fun({_, Node} = Server) ->
  case rpc:call(Node, ra, key_metrics, [Server], 1000) of
    #{} = Metrics -> maps:get(membership, Metrics, voter);
    {badrpc, {'EXIT', {undef, _}}} -> voter;
    _ -> unknown end end,
Have = fun Have(Last, Others, Tries) ->
  Roles = lists:usort([Role(S) || S <- Others]),
  (Roles -- [non_voter] =:= [voter] andalso lists:all(fun(S) -> Applied(S) >= Last end, Others))
    orelse (Tries > 0 andalso begin timer:sleep(200), Have(Last, Others, Tries - 1) end) end,
Remove = fun(Queue, V, Q, Node) ->
  {Name, _} = amqqueue:get_pid(Queue),
  {ok, Members, Leader} = ra:members({Name, hd(rabbit_amqqueue:get_quorum_nodes(Queue) -- [Node])}),
  Last = Applied(Leader),
  case Last >= 0 andalso Have(Last, Members -- [{Name, Node}], 15) of
    true -> rabbit_quorum_queue:delete_member(V, Q, Node);
    false -> copying end end,
Move = fun(V, Q, Node, Add) ->
  case rabbit_amqqueue:lookup(rabbit_misc:r(V, queue, Q)) of
    {ok, _} when Add -> rabbit_quorum_queue:add_member(V, Q, Node, 30000);
    {ok, Queue} -> Remove(Queue, V, Q, Node);
    {error, not_found} -> ok end end

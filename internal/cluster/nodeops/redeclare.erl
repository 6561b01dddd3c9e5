User = atom_to_binary(warren, utf8),
Durable = try rabbit_amqqueue:list_durable() catch error:undef -> ets:tab2list(rabbit_durable_queue) end,
Dormant = try [B || {route, B, _} <- ets:tab2list(rabbit_semi_durable_route)] catch error:badarg -> [] end,
Bindings = fun(Name) -> lists:usort(rabbit_binding:list_for_destination(Name) ++ [B || {binding, _, _, To, _} = B <- Dormant, To =:= Name]) end,
Lost = [{Q, Bindings(amqqueue:get_name(Q))} || Q <- Durable, amqqueue:get_type(Q) =:= rabbit_classic_queue,
  amqqueue:get_exclusive_owner(Q) =:= none, amqqueue:qnode(Q) =:= '@NODE@'],
Forgotten = @FORGET@,
[begin
  catch rabbit_amqqueue:declare(amqqueue:get_name(Q), true, amqqueue:is_auto_delete(Q), amqqueue:get_arguments(Q), none, User),
  [catch rabbit_binding:add(B, User) || B <- Its]
end || {Q, Its} <- Lost, rabbit_amqqueue:lookup(amqqueue:get_name(Q)) =:= {error, not_found}],
Forgotten

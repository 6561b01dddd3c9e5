Nodes = [@NODES@],
Flush = fun() -> catch mnesia:sync_log(), [catch dets:sync(Table) || Table <- dets:all()], os:cmd("sync -f @DATA@ 2>&1; echo $?") end,
Results = erpc:multicall(Nodes, Flush, 240000),
[] = [{Node, Result} || {Node, Result} <- lists:zip(Nodes, Results), Result =/= {ok, "0\n"}],
ok.

All = fun(M, F, A) -> [begin {ok, V} = R, V end || R <- erpc:multicall(Nodes, M, F, A, 30000)] end,

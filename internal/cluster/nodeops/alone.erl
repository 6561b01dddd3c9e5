Others = rabbit_nodes:all() -- [node()],
Said = erpc:multicall([N || N <- Others, lists:member(N, nodes())], persistent_term, get, [warren_stops, false], 5000),
Others =/= [] andalso not lists:member({ok, false}, Said).

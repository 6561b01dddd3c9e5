[case rabbit_amqqueue:lookup(rabbit_misc:r(V, queue, Q)) of {ok, R} -> rabbit_quorum_queue:transfer_leadership(R, binary_to_atom(N, utf8)); Gone -> Gone end || {V, Q, N} <- [@LEADERS@]].

@DEFINE_MOVE@,
[{Q, Left} || {V, Q, N, Add} <- [@MEMBERS@], Left <- [catch Move(V, Q, binary_to_atom(N, utf8), Add)], Left =/= ok].

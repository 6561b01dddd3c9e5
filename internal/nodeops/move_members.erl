Move = fun(V, Q, Node, true) -> rabbit_quorum_queue:add_member(V, Q, Node, 30000);
  (V, Q, Node, false) -> rabbit_quorum_queue:delete_member(V, Q, Node) end

try rabbit_db_cluster:forget_member('@NODE@', false) catch error:undef -> rabbit_mnesia:forget_cluster_node('@NODE@', false) end

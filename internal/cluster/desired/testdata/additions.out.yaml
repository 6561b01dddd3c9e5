---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  annotations:
    example.com/owner: shop@example.com
  labels:
    app.kubernetes.io/component: rabbitmq
    app.kubernetes.io/instance: edge
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: rabbitmq
    cost-center: "42"
    rabbitmq.warren.dev/cluster: edge
    rabbitmq.warren.dev/workload-class: runtime
    team: shop
  name: edge-rabbitmq
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: WorkloadCluster
    name: edge
    uid: 11111111-2222-3333-4444-555555555555
---
apiVersion: v1
data:
  .erlang.cookie: Q09PS0lFLVNFQ1JFVA==
kind: Secret
metadata:
  annotations:
    example.com/owner: shop@example.com
  labels:
    app.kubernetes.io/component: rabbitmq
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: rabbitmq
    cost-center: "42"
    rabbitmq.warren.dev/cluster: edge
    rabbitmq.warren.dev/workload-class: runtime
    team: shop
  name: edge-erlang-cookie
  namespace: messaging
type: Opaque
---
apiVersion: v1
data:
  connection_string: YW1xcDovL3dhcnJlbjpBRE1JTi1TRUNSRVRAZWRnZS5tZXNzYWdpbmcuc3ZjOjU2NzIv
  default_user.conf: ZGVmYXVsdF91c2VyID0gd2FycmVuCmRlZmF1bHRfcGFzcyA9IEFETUlOLVNFQ1JFVAo=
  host: ZWRnZS5tZXNzYWdpbmcuc3Zj
  management-port: MTU2NzI=
  password: QURNSU4tU0VDUkVU
  port: NTY3Mg==
  provider: cmFiYml0bXE=
  type: cmFiYml0bXE=
  username: d2FycmVu
kind: Secret
metadata:
  annotations:
    example.com/owner: shop@example.com
  labels:
    app.kubernetes.io/component: rabbitmq
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: rabbitmq
    cost-center: "42"
    rabbitmq.warren.dev/cluster: edge
    rabbitmq.warren.dev/workload-class: runtime
    team: shop
  name: edge-admin
  namespace: messaging
type: Opaque
---
apiVersion: v1
data:
  05-cluster-size.conf: |
    cluster_formation.target_cluster_size_hint = 3
  10-warren.conf: |
    cluster_name = edge
    cluster_formation.peer_discovery_backend = kubernetes
    queue_leader_locator = balanced
    anonymous_login_user = none
    quorum_queue.continuous_membership_reconciliation.enabled = true
    log.console = true
    vm_memory_high_watermark.absolute = 2061584302
    disk_free_limit.absolute = 1073741824
    quorum_queue.wal_max_size_bytes = 515396075
  enabled_plugins: |
    [rabbitmq_management,rabbitmq_peer_discovery_k8s,rabbitmq_prometheus].
kind: ConfigMap
metadata:
  annotations:
    example.com/owner: shop@example.com
  labels:
    app.kubernetes.io/component: rabbitmq
    app.kubernetes.io/instance: edge
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: rabbitmq
    cost-center: "42"
    rabbitmq.warren.dev/cluster: edge
    rabbitmq.warren.dev/workload-class: runtime
    team: shop
  name: edge-config
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: WorkloadCluster
    name: edge
    uid: 11111111-2222-3333-4444-555555555555
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    example.com/owner: shop@example.com
  labels:
    app.kubernetes.io/component: rabbitmq
    app.kubernetes.io/instance: edge
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: rabbitmq
    cost-center: "42"
    rabbitmq.warren.dev/cluster: edge
    rabbitmq.warren.dev/workload-class: runtime
    team: shop
  name: edge-nodes
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: WorkloadCluster
    name: edge
    uid: 11111111-2222-3333-4444-555555555555
spec:
  clusterIP: None
  ports:
  - name: epmd
    port: 4369
    protocol: TCP
    targetPort: 4369
  - name: distribution
    port: 25672
    protocol: TCP
    targetPort: 25672
  - name: operator
    port: 15692
    protocol: TCP
    targetPort: 15692
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: rabbitmq
    rabbitmq.warren.dev/cluster: edge
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    example.com/internal: "true"
    example.com/owner: shop@example.com
  labels:
    app.kubernetes.io/component: rabbitmq
    app.kubernetes.io/instance: edge
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: rabbitmq
    cost-center: "42"
    rabbitmq.warren.dev/cluster: edge
    rabbitmq.warren.dev/workload-class: runtime
    team: payments
  name: edge
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: WorkloadCluster
    name: edge
    uid: 11111111-2222-3333-4444-555555555555
spec:
  externalTrafficPolicy: Local
  loadBalancerClass: example.com/internal
  loadBalancerSourceRanges:
  - 10.0.0.0/8
  ports:
  - name: amqp
    nodePort: 30672
    port: 5672
    protocol: TCP
    targetPort: 5672
  - name: management
    port: 15672
    protocol: TCP
    targetPort: 15672
  - name: prometheus
    port: 15692
    protocol: TCP
    targetPort: 15692
  selector:
    app.kubernetes.io/component: rabbitmq
    rabbitmq.warren.dev/cluster: edge
  type: LoadBalancer
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  annotations:
    example.com/owner: shop@example.com
  labels:
    app.kubernetes.io/component: rabbitmq
    app.kubernetes.io/instance: edge
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: rabbitmq
    cost-center: "42"
    rabbitmq.warren.dev/cluster: edge
    rabbitmq.warren.dev/workload-class: runtime
    team: shop
  name: edge
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: WorkloadCluster
    name: edge
    uid: 11111111-2222-3333-4444-555555555555
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: rabbitmq
      rabbitmq.warren.dev/cluster: edge
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    example.com/owner: shop@example.com
  labels:
    app.kubernetes.io/component: rabbitmq
    app.kubernetes.io/instance: edge
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: rabbitmq
    cost-center: "42"
    rabbitmq.warren.dev/cluster: edge
    rabbitmq.warren.dev/workload-class: runtime
    team: shop
  name: edge
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: WorkloadCluster
    name: edge
    uid: 11111111-2222-3333-4444-555555555555
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          rabbitmq.warren.dev/cluster: edge
  - from:
    - podSelector: {}
    - podSelector:
        matchExpressions:
        - key: rabbitmq.warren.dev/benchmark
          operator: Exists
    ports:
    - port: 15692
      protocol: TCP
  - ports:
    - port: 5672
      protocol: TCP
    - port: 9100
      protocol: TCP
    - port: 15672
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: rabbitmq
      rabbitmq.warren.dev/cluster: edge
  policyTypes:
  - Ingress
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    example.com/owner: shop@example.com
    rabbitmq.warren.dev/image: rabbitmq:4.3-management
    rabbitmq.warren.dev/line: "4.3"
  labels:
    app.kubernetes.io/component: rabbitmq
    app.kubernetes.io/instance: edge
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: rabbitmq
    cost-center: "42"
    rabbitmq.warren.dev/cluster: edge
    rabbitmq.warren.dev/workload-class: runtime
    team: shop
  name: edge
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: WorkloadCluster
    name: edge
    uid: 11111111-2222-3333-4444-555555555555
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 3
  revisionHistoryLimit: 5
  selector:
    matchLabels:
      app.kubernetes.io/component: rabbitmq
      rabbitmq.warren.dev/cluster: edge
  serviceName: edge-nodes
  template:
    metadata:
      annotations:
        example.com/scrape: "true"
        rabbitmq.warren.dev/config: 0a49918d778a5dec
      labels:
        app.kubernetes.io/component: rabbitmq
        app.kubernetes.io/instance: edge
        app.kubernetes.io/managed-by: warren
        app.kubernetes.io/name: rabbitmq
        rabbitmq.warren.dev/cluster: edge
        rabbitmq.warren.dev/workload-class: runtime
        team: payments
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: disk
                operator: In
                values:
                - nvme
              - key: rabbitmq.warren.dev/pool
                operator: In
                values:
                - runtime
            - matchExpressions:
              - key: disk
                operator: In
                values:
                - ssd
              - key: rabbitmq.warren.dev/pool
                operator: In
                values:
                - runtime
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: rabbitmq
                  rabbitmq.warren.dev/cluster: edge
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  noisy: "true"
              topologyKey: kubernetes.io/hostname
            weight: 10
      automountServiceAccountToken: false
      containers:
      - env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        - name: HOME
          value: /var/lib/rabbitmq
        - name: ERL_INETRC
          value: /var/lib/rabbitmq/.inetrc
        - name: RABBITMQ_NODENAME
          value: rabbit@$(POD_NAME).edge-nodes.messaging
        - name: RABBITMQ_USE_LONGNAME
          value: "true"
        - name: RABBITMQ_ENABLED_PLUGINS_FILE
          value: /etc/warren/enabled_plugins
        - name: RABBITMQ_CONF_ENV_FILE
          value: /var/lib/rabbitmq/.rabbitmq-env.conf
        - name: RABBITMQ_LOGS
          value: '-'
        - name: RABBITMQ_LOG_BASE
          value: /var/lib/rabbitmq/log
        - name: RABBITMQ_KEEP_PID_FILE_ON_EXIT
          value: "true"
        - name: RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS
          value: +S 2:2 +stbt u -warren
        - name: RUNNING_UNDER_SYSTEMD
        - name: ERL_AFLAGS
          value: +sbwt none +sbwtdcpu none +sbwtdio none
        image: rabbitmq:4.3-management
        lifecycle:
          preStop:
            exec:
              command:
              - /bin/sh
              - -c
              - |
                if [ "$(rabbitmqctl -q eval 'persistent_term:put(warren_stops, true),
                Began = erlang:monotonic_time(second),
                Listed = fun(Module, Function) -> try Module:Function() catch error:undef -> [] end end,
                OnlySmall = fun() ->
                  Queues = Listed(rabbit_quorum_queue, list_with_minimum_quorum) ++ Listed(rabbit_stream_queue, list_with_minimum_quorum),
                  Components = [C || #{<<"type">> := process} = C <- Listed(rabbit_upgrade_preparation, list_with_minimum_quorum_for_cli)],
                  Components =:= [] andalso Queues =/= [] andalso lists:all(fun(Q) -> length(rabbit_amqqueue:get_quorum_nodes(Q)) < 3 end, Queues)
                end,
                Spared = fun(Check) ->
                  rpc:call(node(), rabbit_upgrade_preparation, Check, [1], 10000) =:= true orelse
                    Check =:= await_online_quorum_plus_one andalso length(rabbit_nodes:all()) > 2 andalso rpc:call(node(), erlang, apply, [OnlySmall, []], 10000) =:= true
                end,
                Wait = fun Wait(Known, Heard) ->
                  Now = erlang:monotonic_time(second),
                  All = rabbit_nodes:all(),
                  Others = All -- [node()],
                  There = [N || N <- Others, lists:member(N, nodes())],
                  Said = lists:zip(There, erpc:multicall(There, persistent_term, get, [warren_stops, false], 5000)),
                  Staying = [N || {N, {ok, false}} <- Said],
                  Stopping = lists:usort(Known ++ [N || {N, {ok, true}} <- Said]) -- Staying,
                  Last = case Staying of [] -> Heard; _ -> Now end,
                  Together = Others =/= [] andalso Others -- Stopping =:= [] orelse Now - Last >= 30 orelse not rabbit:is_booted(),
                  Patience = case Others of [_] -> 30; _ -> 1680 end,
                  if
                    Together -> go;
                    true ->
                      case All =:= [node()] orelse Now - Began >= Patience orelse Now - Began >= 3 andalso lists:all(Spared, [await_online_quorum_plus_one]) of
                        true -> hand_over;
                        false -> timer:sleep(500), Wait(Stopping, Last)
                      end
                  end
                end,
                How = Wait([], Began),
                application:set_env(rabbit, cluster_partition_handling, ignore),
                How.')" = hand_over ]; then
                  rabbitmq-upgrade -q drain -t 60
                  [ "$(rabbitmqctl -q eval 'Others = rabbit_nodes:all() -- [node()],
                Said = erpc:multicall([N || N <- Others, lists:member(N, nodes())], persistent_term, get, [warren_stops, false], 5000),
                Others =/= [] andalso not lists:member({ok, false}, Said).')" != false ] || exit 0
                fi
                { sleep 60; kill -KILL "$(cat "/var/lib/rabbitmq/mnesia/$RABBITMQ_NODENAME.pid")"; } > /dev/null 2>&1 &
                exit 0
        name: rabbitmq
        ports:
        - containerPort: 4369
          name: epmd
          protocol: TCP
        - containerPort: 5672
          name: amqp
          protocol: TCP
        - containerPort: 15672
          name: management
          protocol: TCP
        - containerPort: 15692
          name: prometheus
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /api/health/checks/ready-to-serve-clients
            port: management
            scheme: HTTP
          periodSeconds: 3
          successThreshold: 1
          timeoutSeconds: 3
        resources:
          limits:
            cpu: "2"
            memory: 4Gi
          requests:
            cpu: "2"
            ephemeral-storage: 1Gi
            memory: 4Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 2147483647
          httpGet:
            path: /api/health/checks/ready-to-serve-clients
            port: management
            scheme: HTTP
          periodSeconds: 1
          successThreshold: 1
          timeoutSeconds: 3
        volumeMounts:
        - mountPath: /var/lib/rabbitmq
          name: home
        - mountPath: /var/lib/rabbitmq/mnesia
          name: data
        - mountPath: /tmp
          name: tmp
        - mountPath: /etc/rabbitmq/conf.d
          name: config
          readOnly: true
        - mountPath: /etc/warren
          name: plugins
          readOnly: true
        - mountPath: /etc/warren-authorities
          name: authorities
          readOnly: true
        - mountPath: /etc/ldap-ca
          name: ldap-ca
          readOnly: true
      - env:
        - name: LEVEL
          value: info
        image: exporter:2
        name: exporter
        ports:
        - containerPort: 9100
          name: metrics
          protocol: TCP
        resources:
          limits:
            cpu: 100m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /shared
          name: shared
      enableServiceLinks: false
      imagePullSecrets:
      - name: registry
      initContainers:
      - command:
        - /bin/sh
        - -ec
        - |-
          umask 077; cp /run/secrets/erlang-cookie/.erlang.cookie /var/lib/rabbitmq/.erlang.cookie.new; mv /var/lib/rabbitmq/.erlang.cookie.new /var/lib/rabbitmq/.erlang.cookie; echo '{inet6, false}.' > /var/lib/rabbitmq/.inetrc
          for address in $(echo "$POD_IPS" | tr , ' '); do
            case $address in *.*) echo "$address $(hostname).edge-nodes.messaging" ;; esac
          done > /var/lib/rabbitmq/.hosts
          echo '{hosts_file, "/var/lib/rabbitmq/.hosts"}. {lookup, [file, native]}.' >> /var/lib/rabbitmq/.inetrc
          printf '%s\n' "$ERLANG_INET_CONFIG" >> /var/lib/rabbitmq/.inetrc
          echo 'ulimit -S -n 262144 2> /dev/null || ulimit -S -n "$(ulimit -H -n)"
          export ERL_MAX_PORTS="${ERL_MAX_PORTS:-65536}"
          if [ -f /etc/rabbitmq/rabbitmq-env.conf ]; then . /etc/rabbitmq/rabbitmq-env.conf; fi' > /var/lib/rabbitmq/.rabbitmq-env.conf
          cat > /var/lib/rabbitmq/.start.erl <<'END'
          fun() ->
            [_, Host] = string:split(os:getenv("RABBITMQ_NODENAME"), "@"),
            Name = Host ++ ".svc",
            Own = inet:getaddrs(Host, inet),
            Deadline = erlang:monotonic_time(second) + 90,
            Await = fun
              Await(0) -> ok;
              Await(Remaining) ->
                Answer = inet:getaddrs(Name, inet),
                Overdue = erlang:monotonic_time(second) > Deadline,
                if
                  Answer =:= Own -> timer:sleep(50), Await(Remaining - 1);
                  Overdue -> io:format("DNS still answers ~p for ~s, and the node starts anyway~n", [Answer, Name]);
                  true -> timer:sleep(500), Await(10)
                end
            end,
            io:format("Waiting until DNS resolves ~s to the address of this pod~n", [Name]),
            timer:sleep(1000),
            Await(10)
          end().
          spawn(fun Cache() ->
            case application:get_env(rabbit, plugins_dir) of
              undefined -> timer:sleep(20), Cache();
              _ -> erlang:function_exported(code, set_path, 2) andalso code:set_path(code:get_path(), cache)
            end
          end).
          Every = 10000,
          End = fun(Why) ->
            logger:error("~s: the node ends, and its container is started anew", [Why]),
            init:stop(1), timer:sleep(60000), erlang:halt(1)
          end,
          Waits = fun() ->
            {monitored_by, Callers} = process_info(whereis(global_name_server), monitored_by),
            lists:any(fun(P) -> is_pid(P) andalso node(P) =:= node() andalso process_info(P, current_function) =:= {current_function, {gen, do_call, 4}} end, Callers)
          end,
          Store = fun(Node) -> catch erpc:call(Node, ra, key_metrics, [{rabbitmq_metadata, Node}], 5000) end,
          Contradicts = fun() ->
            Own = {rabbitmq_metadata, node()},
            case {Store(node()), ra:members({local, Own})} of
              {#{state := State, last_index := Last}, {ok, [Own], _}} when State =:= follower; State =:= await_condition ->
                {Last, [Leader || Leader <- nodes(), #{state := leader} <- [Store(Leader)], {ok, Members, _} <- [ra:members({rabbitmq_metadata, Leader})], lists:member(Own, Members)]};
              _ -> false
            end
          end,
          Khepri = fun() -> (catch rabbit_feature_flags:is_enabled(khepri_db, non_blocking)) =:= true end,
          Voters = fun() ->
            ready = rabbit_boot_state:get(),
            case {Khepri(), application:get_env(rabbit, cluster_partition_handling)} of
              {true, _} -> rabbit_khepri:locally_known_nodes();
              {false, {ok, pause_minority}} -> mnesia:system_info(db_nodes)
            end
          end,
          Most = fun(Nodes) -> All = Voters(), 2 * length(All -- Nodes) < length(All) end,
          Fenced = fun Fenced(Runs, WasBack) ->
            receive {_, Runs, _, _, _} -> paused after Every div 2 ->
              Back = (catch Most([node() | nodes()])) =:= true,
              case WasBack andalso Back andalso (catch rabbit_maintenance:is_being_drained_local_read(node()) orelse rabbit_maintenance:resume_all_client_listeners()) of
                Done when Done =:= true; Done =:= ok -> demonitor(Runs, [flush]);
                _ -> Fenced(Runs, Back)
              end
            end
          end,
          Isolated = fun(Heard) ->
            ready = rabbit_boot_state:get(),
            Silent = [N || {N, {_, Looks}} <- maps:to_list(Heard), Looks * (Every div 10) >= net_kernel:get_net_ticktime() * 500, lists:member(N, Voters())],
            true = Silent =/= [] orelse not Khepri(),
            Reachable = [node() | nodes()] -- Silent,
            true = length(Voters()) > 2 andalso not Most(Reachable),
            logger:warning("~p are unreachable: the node is in a minority, and serves nobody", [Voters() -- Reachable]),
            Runs = monitor(process, rabbit_sup),
            catch rabbit_maintenance:suspend_all_client_listeners(),
            catch [exit(P, kill) || P <- rabbit_networking:local_connections() ++ rabbit_networking:local_non_amqp_connections() ++ rabbit_channel:list_local()],
            [erlang:disconnect_node(N) || N <- Silent],
            Fenced(Runs, false)
          end,
          Listen = fun Listen(Before) ->
            timer:sleep(Every div 10),
            Heard = maps:from_list([{N, {In, case Before of #{N := {In, Looks}} -> Looks + 1; _ -> 0 end}} || N <- nodes(), {ok, In} <- [catch net_kernel:node_info(N, in)]]),
            catch Isolated(Heard),
            Listen(Heard)
          end,
          spawn(fun() -> Listen(#{}) end),
          Outvoted = fun() ->
            ready = rabbit_boot_state:get(),
            {false, yes} = {Khepri(), mnesia:system_info(is_running)},
            Apart = Voters() -- mnesia:system_info(running_db_nodes),
            Most(Apart) andalso lists:any(fun({ok, Side}) -> Most(Side) andalso Side -- Apart =:= []; (_) -> false end,
              erpc:multicall([N || N <- nodes(), lists:member(N, Apart)], mnesia, system_info, [running_db_nodes], 5000))
          end,
          spawn(fun Sides() ->
            timer:sleep(Every div 10),
            case catch Outvoted() of true -> End("RabbitMQ runs in a minority and has not paused"); _ -> Sides() end
          end),
          Statistics = fun() ->
            case {whereis(rabbit_mgmt_agent_sup_sup), whereis(rabbitmq_management)} of
              {Supervisor, undefined} when is_pid(Supervisor) ->
                {ok, _} = supervisor:start_child(Supervisor, #{id => rabbitmq_management, start => {pg, start_link, [rabbitmq_management]}, restart => temporary}),
                logger:warning("The process group of the management statistics had crashed, and is restarted");
              _ -> ok
            end,
            case {whereis(rabbit_mgmt_agent_sup), whereis(rabbit_mgmt_storage), pg:get_local_members(rabbitmq_management, management_db)} of
              {undefined, _, _} -> rabbit_mgmt_agent_sup_sup:start_child();
              {Collector, Storage, []} when is_pid(Storage) -> pg:join(rabbitmq_management, management_db, Collector);
              _ -> ok
            end
          end,
          Watch = fun Watch(Looks, Stands) ->
            timer:sleep(Every),
            Ready = (catch rabbit_boot_state:get()) =:= ready,
            Starting = fun(Ask) -> try not Ready andalso Ask() catch _:_ -> false end end,
            Hangs = case Starting(Waits) of true -> Looks + 1; _ -> 0 end,
            Contradicted = case {Starting(Contradicts), Stands} of
              {{Last, [Leader | _]}, {Last, Times}} when Times >= 3 ->
                logger:warning("~s still has the lost metadata store of this node as a member, and is to forget it", [Leader]),
                catch erpc:call(Leader, ra, remove_member, [{rabbitmq_metadata, Leader}, {rabbitmq_metadata, node()}], 10000), none;
              {{Last, [_ | _]}, {Last, Times}} -> {Last, Times + 1};
              {{Last, [_ | _]}, _} -> {Last, 1};
              _ -> none
            end,
            case catch rabbit_prelaunch:get_stop_reason() of
              {error, _} -> End("RabbitMQ could not start again");
              _ when Hangs > 9 -> End("RabbitMQ waits in vain for the names of other nodes");
              _ ->
                catch Ready andalso Statistics(),
                Watch(Hangs, Contradicted)
            end
          end,
          register(warren, spawn(fun() -> Watch(0, none) end)).
          fun() ->
            Directory = "/var/lib/rabbitmq/mnesia/" ++ os:getenv("RABBITMQ_NODENAME"),
            Members = case file:consult(Directory ++ "/cluster_nodes.config") of {ok, [{All, _}]} -> All; _ -> [] end,
            Flags = case file:consult(Directory ++ "-feature_flags") of {ok, [Enabled]} -> Enabled; _ -> [] end,
            Forced = filelib:is_file(Directory ++ "/force_load"),
            Deadline = erlang:monotonic_time(second) + 45,
            MayStart = fun() ->
              Peers = [N || N <- nodes(), lists:member(N, Members)],
              Missing = Members -- [node() | Peers],
              [spawn(net_kernel, connect_node, [N]) || N <- Missing],
              SeenByPeers = lists:append([Seen || {ok, Seen} <- erpc:multicall(Peers, erlang, nodes, [], 5000)]),
              InMajority = 2 * length(Missing) < length(Members),
              ReachesAllThatRun = Missing -- SeenByPeers =:= Missing,
              PausesInMinority = application:get_env(rabbit, cluster_partition_handling) =:= {ok, pause_minority},
              Overdue = not PausesInMinority andalso erlang:monotonic_time(second) > Deadline,
              (InMajority andalso ReachesAllThatRun) orelse Overdue
            end,
            Await = fun Await() -> MayStart() orelse begin timer:sleep(250), Await() end end,
            case length(Members) > 1 andalso not lists:member(khepri_db, Flags) andalso not Forced of
              true ->
                {ok, _} = application:ensure_all_started(rabbitmq_prelaunch, transient), application:load(rabbit),
                io:format("Waiting for connections to a majority of ~w~n", [Members]),
                Await();
              false -> ok
            end
          end().
          fun() ->
            Listed = fun() ->
              Text = case file:read_file("/etc/rabbitmq/conf.d/05-cluster-size.conf") of {ok, Content} -> Content; _ -> <<>> end,
              [binary_to_atom(Name) || <<"cluster_formation.classic_config.nodes.", Line/binary>> <- string:split(Text, "\n", all), [_, Name] <- [string:split(Line, " = ")]]
            end,
            Runs = fun(Node) -> (catch erpc:call(Node, rabbit, is_running, [], 5000)) =:= true end,
            LeaveSchema = fun(Peer) ->
              try
                UsesMnesia = is_pid(erpc:call(Peer, erlang, whereis, [mnesia_sup], 5000)),
                InSchema = UsesMnesia andalso lists:member(node(), erpc:call(Peer, mnesia, system_info, [db_nodes], 5000)),
                [{atomic, ok} = erpc:call(Peer, mnesia, del_table_copy, [schema, node()], 60000) || InSchema],
                true
              catch _:Why -> io:format("~s cannot remove this node from its schema yet: ~0p~n", [Peer, Why]), false
              end
            end,
            Await = fun Await() ->
              Others = Listed() -- [node()],
              Running = lists:filter(Runs, Others),
              case Others =:= [] orelse lists:any(LeaveSchema, Running) of
                true -> Running;
                false -> timer:sleep(1000), Await()
              end
            end,
            JoinOnly = fun
              ([]) -> ok;
              (Peers) ->
                Configured = maps:from_list(application:get_env(rabbit, cluster_formation, [])),
                Formation = maps:to_list(Configured#{peer_discovery_backend => rabbit_peer_discovery_classic_config, discovery_retry_limit => 1 bsl 32}),
                application:set_env([{rabbit, [{cluster_formation, Formation}, {cluster_nodes, {[node() | Peers], disc}}]}], [{persistent, true}])
            end,
            HasServed = filelib:is_dir("/var/lib/rabbitmq/mnesia/" ++ os:getenv("RABBITMQ_NODENAME") ++ "/msg_stores"),
            case not HasServed andalso Listed() =/= [] of
              true ->
                {ok, _} = application:ensure_all_started(rabbitmq_prelaunch, transient), application:load(rabbit),
                Directory = case rabbit_prelaunch:get_context() of
                  #{mnesia_dir := Path} -> pg:start(pg), Path;
                  #{data_dir := Path} -> Path
                end,
                case lists:member(file:list_dir(Directory), [{error, enoent}, {ok, []}]) of
                  true ->
                    io:format("Waiting for a running member of the cluster, because this node has no data: ~w~n", [Listed() -- [node()]]),
                    JoinOnly(Await());
                  false -> JoinOnly(Listed() -- [node()])
                end;
              false -> ok
            end
          end().
          END
          echo '[file:eval("/var/lib/rabbitmq/.start.erl") || {ok, _} <- [init:get_argument(warren)]].' > /var/lib/rabbitmq/.erlang
          own="/var/lib/rabbitmq/mnesia/rabbit@$(hostname).edge-nodes.messaging"
          [ -d "$own" ] || echo "no data" > /dev/termination-log || true
          for found in /var/lib/rabbitmq/mnesia/*@* /var/lib/rabbitmq/mnesia/mnesia/*@*; do
            case "$found" in "$own"|*-plugins-expand) continue;; esac
            [ -d "$found" ] || continue
            echo "foreign data: ${found#/var/lib/rabbitmq/mnesia/}" | tee /dev/termination-log
            [ -d "$own" ] || exit 1
          done
          find "/var/lib/rabbitmq/mnesia/rabbit@$(hostname).edge-nodes.messaging/stream" -name '*.index' -size +8c -exec stat -c '%s %n' {} + 2>/dev/null | while read -r size index; do
            extra=$(((size - 8) % 29))
            [ "$extra" != 0 ] && [ "$(od -A n -t x1 -N 8 "$index" | tr -d ' ')" = 4f53494900000001 ] || continue
            if truncate -s $((size - extra)) "$index"; then echo "Removed an incomplete record of $extra bytes from $index"; fi
          done
        env:
        - name: ERLANG_INET_CONFIG
          value: |
            {host, {10,0,0,20}, ["ldap.corp.example"]}. % not $$(HOSTNAME)
            {lookup, [file, dns]}.
        - name: POD_IPS
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIPs
        image: rabbitmq:4.3-management
        name: erlang-cookie
        resources:
          limits:
            cpu: "2"
            memory: 4Gi
          requests:
            cpu: "2"
            ephemeral-storage: 1Gi
            memory: 4Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /var/lib/rabbitmq
          name: home
        - mountPath: /run/secrets/erlang-cookie
          name: erlang-cookie
          readOnly: true
        - mountPath: /var/lib/rabbitmq/mnesia
          name: data
      - command:
        - /bin/true
        image: tools:1
        name: prepare
        resources: {}
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /shared
          name: shared
      nodeSelector:
        kubernetes.io/arch: amd64
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: edge-rabbitmq
      terminationGracePeriodSeconds: 1800
      tolerations:
      - key: rabbitmq.warren.dev/pool
        operator: Equal
        value: runtime
      - effect: NoSchedule
        key: spot
        operator: Exists
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: rabbitmq
            rabbitmq.warren.dev/cluster: edge
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - emptyDir: {}
        name: home
      - emptyDir: {}
        name: tmp
      - name: config
        projected:
          sources:
          - configMap:
              items:
              - key: 05-cluster-size.conf
                path: 05-cluster-size.conf
              - key: 10-warren.conf
                path: 10-warren.conf
              name: edge-config
          - secret:
              items:
              - key: default_user.conf
                path: 20-default_user.conf
              name: edge-admin
      - configMap:
          items:
          - key: enabled_plugins
            path: enabled_plugins
          name: edge-config
        name: plugins
      - name: erlang-cookie
        secret:
          defaultMode: 256
          secretName: edge-erlang-cookie
      - configMap:
          name: edge-authorities
          optional: true
        name: authorities
      - emptyDir: {}
        name: shared
      - name: ldap-ca
        secret:
          secretName: ldap-ca
      - name: token
        projected:
          sources:
          - serviceAccountToken:
              audience: vault
              path: token
      - csi:
          driver: secrets.example.com
          readOnly: true
        name: store
  updateStrategy:
    type: OnDelete
  volumeClaimTemplates:
  - metadata:
      labels:
        app.kubernetes.io/component: rabbitmq
        app.kubernetes.io/managed-by: warren
        rabbitmq.warren.dev/cluster: edge
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi

%% Repairs a node whose disk was full: Raft stops or loses entries then, and RabbitMQ 4.0 does not recover by itself
%% (rabbitmq/ra#585). `rabbitmqctl eval_file` runs this on the node, and the node's log says what was repaired.

%% Whether this node's member of a queue can read all of its log: whole, {gap, Index} or unknown. A member with a gap
%% counts as working. As leader it may commit nothing more, and it does not start again after a restart.
Log = fun(Name) ->
    try
        #{snapshot_index := Snapshot, last_written_index := Last} = ra:key_metrics({Name, node()}),
        % The member waits for registered readers. The process that erpc starts for this call ends at once.
        Opened = erpc:call(node(), ra, register_external_log_reader, [{Name, node()}], 5000),
        % Newest first: those entries are in memory, and soon move to files that this reader does not know.
        Read = fun
            Next(Index, Reader) when Index =< Snapshot; Index =< 0 -> {whole, Reader};
            Next(Index, Reader) ->
                case ra_log_reader:fetch_term(Index, Reader) of
                    {undefined, Used} -> {{gap, Index}, Used};
                    {_, Used} -> Next(Index - 1, Used)
                end
        end,
        {Result, Finished} = Read(Last, Opened),
        ra_log_reader:close(Finished),
        Result
    catch _:_ -> unknown  % The member has stopped, or a snapshot has removed a file. The next run reads again.
    end
end,

%% The members with a gap, and its index. Entries are lost only when the WAL restarts, so a node whose logs were whole
%% does not read them again before that.
Gaps = fun(Names) ->
    Wal = whereis(ra_log_wal),
    case persistent_term:get(tandem_checked_wal, none) of
        Wal -> #{};
        _ ->
            Logs = [{Name, Log(Name)} || Name <- Names],
            lists:all(fun({_, Result}) -> Result =:= whole end, Logs) andalso persistent_term:put(tandem_checked_wal, Wal),
            maps:from_list([{Name, Gap} || {Name, {gap, _} = Gap} <- Logs])
    end
end,

%% Asks these nodes for their Raft members. Returns a function that gives the state of a member by its name and node.
States = fun(Nodes) ->
    All = maps:from_list(rabbit_misc:append_rpc_all_nodes(Nodes, rabbit_quorum_queue, all_replica_states, [], 10000)),
    fun(Name, Node) -> maps:get(Name, maps:get(Node, All, #{}), stopped) end
end,

Work = fun(State, Name, Nodes) ->
    lists:all(fun(Node) -> lists:member(State(Name, Node), [leader, follower]) end, Nodes)
end,

%% All queues, each with the name and the nodes of its members.
Queues = fun() ->
    [{amqqueue:get_name(Queue), Name, maps:get(nodes, amqqueue:get_type_state(Queue))}
     || Queue <- rabbit_amqqueue:list_by_type(rabbit_quorum_queue), {Name, _} <- [amqqueue:get_pid(Queue)]]
end,

%% Whether all members of the metadata store and of the queues work, apart from those of one node.
OthersWork = fun(Node) ->
    Others = rabbit_nodes:list_members() -- [Node],
    State = States(Others),
    Others =/= [] andalso Work(State, rabbitmq_metadata, Others)
        andalso lists:all(fun({_, Name, Nodes}) -> Work(State, Name, Nodes -- [Node]) end, Queues())
end,

%% This node's member of the metadata store, with the end of its log, if it has stopped or waits for lost entries. A
%% node that starts then never finishes, and holds up other nodes that start. Only if another node says that all other
%% members work: after its restart, this node may have to join the cluster again.
Metadata = fun() ->
    Node = node(),
    #{state := State} = Metrics = ra:key_metrics({rabbitmq_metadata, Node}),
    [{metadata, maps:get(last_index, Metrics, none)}
     || lists:member(State, [noproc, await_condition]),
        lists:member({ok, true}, erpc:multicall(nodes(), fun() -> OthersWork(Node) end, 20000))]
end,

%% This node's queue members that have stopped or wait for lost entries, with the end of their logs, and those with a
%% gap. Only those of queues whose other members all work and have whole logs: replacing a member takes a majority, and
%% a damaged member may still have the last copy of an entry.
Damaged = fun() ->
    State = States(rabbit_nodes:list_running()),
    Members = [{Queue, Name, Nodes -- [node()]} || {Queue, Name, Nodes} <- Queues(), lists:member(node(), Nodes)],
    Found = Gaps([Name || {_, Name, _} <- Members]),
    Cause = fun(Name) ->
        case lists:member(State(Name, node()), [stopped, await_condition]) of
            true -> {ends, maps:get(last_index, ra:key_metrics({Name, node()}), none)};
            false -> maps:get(Name, Found, none)
        end
    end,
    [{Queue, Name, Damage}
     || {Queue, Name, Others} <- Members,
        {_, _} = Damage <- [Cause(Name)],
        Work(State, Name, Others),
        [Result || Result <- erpc:multicall(Others, fun() -> Log(Name) end, 120000), Result =/= {ok, whole}] =:= []]
end,

%% Whether Raft runs: true, false, or an error if its supervisor does not answer. A WAL that stops while Raft starts
%% again can block the supervisor for good, so the WALs are looked up first.
Raft = fun() ->
    HasWal = fun(#{names := #{wal := Wal}}) -> is_pid(whereis(Wal)); (undefined) -> false end,
    lists:all(HasWal, [ra_system:fetch(System) || System <- [quorum_queues, coordination]])
        andalso (catch erpc:call(node(), rabbit_ra_systems, are_running, [], 10000))
end,

%% A memory alarm is no reason to wait: it can be the result of the damage.
DiskIsFull = fun() -> lists:keymember({resource_limit, disk, node()}, 1, rabbit_alarm:get_local_alarms()) end,

Look = fun() ->
    % Early in its start, the node has no process for alarms.
    case {rabbit:is_running(), catch DiskIsFull(), Raft()} of
        {true, false, true} -> case Metadata() of [] -> Damaged(); Lost -> Lost end;
        {false, false, true} -> Metadata();
        {_, false, false} -> [raft];
        _ -> []  % The node or Raft starts or stops, or the disk is still full.
    end
end,

%% A leader refuses a change of members until it has committed its election, or the previous change.
Change = fun Again(Call, Tries) ->
    case Call() of
        {error, cluster_change_not_permitted} when Tries > 1 -> timer:sleep(200), Again(Call, Tries - 1);
        Result -> Result
    end
end,

Restart = fun(Cause) ->
    logger:warning("~s, the node restarts", [Cause]),
    {ok, _} = timer:apply_after(3000, erlang, halt, [1]),  % systemd starts it again.
    node_restarts
end,

Repair = fun
    (raft) -> Restart("Raft has stopped");  % No queue has a working member here, so none can lose its majority.
    ({metadata, _}) -> Restart("The metadata store has lost entries");
    ({{resource, VHost, queue, Queue}, Name, Cause}) ->
        % A leader with a gap could not commit its own removal.
        Stopped = ra:stop_server(quorum_queues, {Name, node()}),
        Deleted = Change(fun() -> rabbit_quorum_queue:delete_member(VHost, Queue, node()) end, 25),
        Added = Change(fun() -> rabbit_quorum_queue:add_member(VHost, Queue, node(), promotable, 10000) end, 25),
        logger:warning("Replaced the local member of queue ~ts, ~0p: ~0p", [Queue, Cause, [Stopped, Deleted, Added]]),
        Queue
end,

%% A member tries again after 30 s. What has not changed after 40 s does not recover by itself.
case Look() of
    [] -> {ok, _} = file:script("/usr/lib/tandem/rabbitmq/elections.erl");  % Saves a second start of rabbitmqctl.
    First ->
        timer:sleep(40000),
        [Repair(Problem) || Problem <- Look(), lists:member(Problem, First)]
end.

%% Ends elections of queues whose votes all come too late (rabbitmq/ra#204). A candidate begins new terms at a fixed rate,
%% and voters write each term to disk. Once they are behind, they can stay behind. A restart of the candidate is not
%% enough: on slow hosts, it begins the same again. repair.erl runs this if it finds no damage.

%% The names of this node's queue members that are candidates. Without other nodes, no election can end.
Candidates = fun() ->
    [Name
     || rabbit:is_running(), nodes() =/= [],
        {Name, candidate} <- maps:to_list(element(2, rabbit_quorum_queue:all_replica_states())),
        Name =/= rabbitmq_metadata]
end,

%% The next run continues after this time.
Until = erlang:monotonic_time(second) + 240,
InTime = fun() -> erlang:monotonic_time(second) < Until end,

%% Suspends a candidate after each term until the voters have answered, for at most 10 s. Returns its last state.
SlowDown = fun Again(Name) ->
    Ping = fun() -> ra:ping({Name, node()}, 10000) end,
    case {Ping(), InTime()} of
        {{pong, candidate}, true} ->
            catch sys:suspend(Name),
            timer:sleep(100),  % Other processes send its requests.
            erpc:multicall(nodes(), Ping, 10000),
            catch sys:resume(Name),
            Again(Name);
        {State, _} -> State
    end
end,

%% Each candidate gets its own process, which resumes it even if rabbitmqctl is killed. A member that has lost its
%% election may begin another one, so this repeats.
Finish = fun
    Again([]) -> ok;
    Again(First) ->
        timer:sleep(5000),  % Ordinary elections end by themselves.
        Requests = [{Name, erpc:send_request(node(), fun() -> SlowDown(Name) end)}
                    || Name <- Candidates(), lists:member(Name, First)],
        [logger:warning("Slowed down the election of ~ts: ~0p", [Name, catch erpc:receive_response(Request)])
         || {Name, Request} <- Requests],
        InTime() andalso Again(Candidates())
end,

Finish(Candidates()).

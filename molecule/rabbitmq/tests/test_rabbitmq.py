"""What the rabbitmq role promises, on three hosts of three sites."""

from __future__ import annotations

import contextlib
import json
import re
import shlex
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.support import scenario
from tests.support.scenario import said
from tests.support.waiting import wait

HERE = Path(__file__).resolve().parent
SCENARIO = HERE.parent
INVENTORY = SCENARIO.parent / "inventory"
VARIABLES = yaml.safe_load((SCENARIO / "group_vars" / "rabbitmq.yml").read_text())
ADDRESSES = {"m-mq-msk": "10.61.0.107", "m-mq-spb": "10.62.0.107", "m-mq-wit": "10.63.0.107"}
NODES = [f"rabbit@{name}.tandem.test" for name in ADDRESSES]
HOSTS = [f"{name}.tandem.test" for name in ADDRESSES]
UNIT = "tandem-rabbitmq"
QUEUE = "mail:order.created"
MEMBER = f"{{'tandem_{QUEUE}', node()}}"  # of that queue on a node, in Erlang
TLS = "/etc/tandem/tls"
REPAIR = "/usr/lib/tandem/rabbitmq/repair.erl"
CHANGED = {"rabbitmq_memory_high_watermark": "400MiB"}

On = Callable[[str], Any]


def play(playbook: str, *options: str, **variables: Any) -> str:
    """Run a playbook of the scenario; its output."""
    return scenario.play(SCENARIO / playbook, *options, **variables)


@pytest.fixture(scope="session")
def on() -> On:
    """A host by its name."""
    return scenario.on


def erlang(host: Any, expression: str) -> str:
    """What the host's node answers."""
    return said(host, f"rabbitmqctl --silent eval {shlex.quote(expression)}")


def client(host: Any, command: str, user: str, **options: Any) -> Any:
    """What the client says that a service's user can do, run on a host."""
    secret = INVENTORY / ".secrets" / "services" / user.split(".")[0] / "broker_password_1"
    given: Mapping[str, Any] = {"hosts": HOSTS, "user": user, "password": secret.read_text(), **options}
    script = shlex.quote((HERE / "client.py").read_text())
    return json.loads(said(host, f"python3 -c {script} {command} {shlex.quote(json.dumps(given))}"))


def may(on: On, user: str, **options: Any) -> str:
    return str(client(on("m-mq-msk"), "attempt", user, **options))


# --- the cluster -----------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("name", ADDRESSES)
def test_every_node_is_a_member_with_khepri_and_the_profiles_timeout(on: On, name: str) -> None:
    expression = (
        "{lists:sort(rabbit_nodes:list_members()), lists:sort(rabbit_nodes:list_running()),"
        " rabbit_khepri:is_enabled(), net_kernel:get_net_ticktime()}."
    )
    answer = "".join(erlang(on(name), expression).split())
    nodes = ",".join(f"'{node}'" for node in NODES)
    assert answer == f"{{[{nodes}],[{nodes}],true,4}}"


@pytest.mark.parametrize("name", ADDRESSES)
def test_nothing_listens_but_on_the_hosts_address_or_for_itself(on: On, name: str) -> None:
    own = ADDRESSES[name]
    lines = said(on(name), "ss -Hlnt").splitlines()
    listens = {line.split()[3] for line in lines} - {"0.0.0.0:22", "[::]:22"}
    expected = {f"{own}:{port}" for port in (4369, 5671, 25672)} | {"127.0.0.1:4369", "[::1]:4369"}
    expected.add("127.0.0.1:15692")
    if name != "m-mq-wit":
        expected.add("127.0.0.1:15671")
    assert listens == expected


@pytest.mark.parametrize("name", ADDRESSES)
def test_debians_own_units_never_ran(on: On, name: str) -> None:
    for unit in ("rabbitmq-server.service", "epmd.service", "epmd.socket"):
        assert said(on(name), f"systemctl show -P LoadState {unit}") == "masked"
    assert said(on(name), "ls -A /var/lib/rabbitmq/mnesia").splitlines().count(f"rabbit@{name}") == 0
    assert on(name).service(UNIT).is_enabled
    assert on(name).service(UNIT).is_running
    assert on(name).service(f"{UNIT}-repair.timer").is_enabled
    assert on(name).service(f"{UNIT}-repair.timer").is_running


def test_the_port_mapper_is_the_units_own(on: On) -> None:
    for name in ADDRESSES:
        main = said(on(name), "systemctl show -P MainPID tandem-epmd.service")
        assert f"pid={main}," in said(on(name), "ss -Hltnp sport = :4369"), name


@pytest.mark.parametrize("name", ADDRESSES)
def test_secrets_are_for_the_broker_alone(on: On, name: str) -> None:
    cookie = on(name).file("/var/lib/rabbitmq/.erlang.cookie")
    assert (cookie.user, cookie.mode) == ("rabbitmq", 0o400)
    assert on(name).file("/etc/rabbitmq/definitions.json").mode == 0o640
    assert on(name).file(f"{TLS}/rabbitmq/key.pem").mode == 0o640
    value = (INVENTORY / ".secrets" / "rabbitmq" / "erlang_cookie").read_text()
    assert cookie.content_string == value
    assert value not in said(on(name), "ps -eo args")
    exposure = said(on(name), f"systemd-analyze security --no-pager {UNIT}.service").splitlines()[-1]
    assert float(exposure.split(":")[1].split()[0]) <= 2.0, exposure


def test_parameters_of_the_inventory(on: On) -> None:
    assert erlang(on("m-mq-msk"), "application:get_env(rabbit, channel_max).") == "{ok,1000}"


def test_modules_leave_no_password_or_hash_in_the_journal(on: On) -> None:
    host = on("m-mq-msk")
    journal = said(
        host, "journalctl --quiet --identifier=ansible-tandem.platform.rabbitmq_objects --output=cat"
    )
    assert "'name': 'orders.1'" in journal
    users = json.loads(said(host, "rabbitmqctl --silent export_definitions -"))["users"]
    assert len(users) == 3
    secrets = [user["password_hash"] for user in users]
    secrets += [path.read_text() for path in (INVENTORY / ".secrets").glob("**/broker_password_1")]
    assert not [secret for secret in secrets if secret in journal]


def test_the_only_users_are_ours(on: On) -> None:
    users = json.loads(said(on("m-mq-msk"), "rabbitmqctl --silent list_users --formatter json"))
    assert {user["user"]: user["tags"] for user in users} == {
        "tandem": ["administrator"],
        "orders.1": [],
        "mail.1": [],
    }
    vhosts = json.loads(said(on("m-mq-msk"), "rabbitmqctl --silent list_vhosts --formatter json"))
    assert [vhost["name"] for vhost in vhosts] == ["tandem"]


def test_queues_have_a_member_on_every_node_and_their_policy(on: On) -> None:
    columns = "name type members effective_policy_definition"
    rows = json.loads(
        said(on("m-mq-spb"), f"rabbitmqctl --silent list_queues -p tandem {columns} --formatter json")
    )
    assert {row["name"] for row in rows} == {QUEUE, f"{QUEUE}:dead", f"retry:1s:{QUEUE}"}
    for row in rows:
        assert row["type"] == "quorum"
        assert sorted(row["members"]) == sorted(NODES)
    (mail,) = (row for row in rows if row["name"] == QUEUE)
    assert dict(mail["effective_policy_definition"])["dead-letter-strategy"] == "at-least-once"


# --- who may do what -------------------------------------------------------------------------------------------------


def test_a_node_of_the_cluster_must_have_a_certificate(on: On) -> None:
    own = f"-cert {TLS}/rabbitmq/certificate.pem -key {TLS}/rabbitmq/key.pem"
    for words, expected in ((own, True), ("", False)):
        # TLS 1.3 tells a client that its certificate is missed only after the handshake.
        command = f"(sleep 1; echo) | timeout 5 openssl s_client -connect {HOSTS[1]}:25672 {words} -CAfile {TLS}/ca.pem"
        answer = on("m-mq-msk").run(f"{command} -tls1_3 2>&1").stdout
        assert ("certificate required" not in answer) is expected, answer


def test_metrics_are_served_on_loopback(on: On) -> None:
    read = (
        "from urllib.request import urlopen; print(urlopen('http://127.0.0.1:15692/metrics').read().decode())"
    )
    metrics = said(on("m-mq-wit"), f"python3 -c {shlex.quote(read)}")
    assert 'rabbitmq_node="rabbit@m-mq-wit.tandem.test"' in metrics


def test_a_service_may_only_do_what_its_permissions_say(on: On) -> None:
    assert may(on, "orders.1", do="publish", exchange="order.created") == "ok"
    assert "ACCESS_REFUSED" in may(on, "orders.1", do="publish", exchange="order.paid")
    assert "ACCESS_REFUSED" in may(on, "orders.1", do="publish", exchange="", key=QUEUE)
    assert "ACCESS_REFUSED" in may(on, "orders.1", do="get", queue=QUEUE)
    assert "ACCESS_REFUSED" in may(on, "orders.1", do="declare", queue="own")
    assert "ACCESS_REFUSED" in may(on, "mail.1", do="delete", queue=QUEUE)
    assert "ACCESS_REFUSED" in may(on, "mail.1", do="publish", exchange="order.created")
    assert "ACCESS_REFUSED" in may(on, "mail.1", do="publish", exchange="retry:1s", key="other:order.created")
    assert client(on("m-mq-msk"), "drain", "mail.1", queue=QUEUE) == ["x"]


def test_a_wrong_password_guest_and_the_administrator_from_outside_are_refused(on: On) -> None:
    owner = (INVENTORY / ".secrets" / "rabbitmq" / "tandem").read_text()
    for user, password in (("orders.1", "wrong"), ("guest", "guest"), ("tandem", owner)):
        secret = {"user": user, "password": password, "hosts": [HOSTS[1]], "do": "nothing"}
        script = shlex.quote((HERE / "client.py").read_text())
        answer = said(on("m-mq-msk"), f"python3 -c {script} attempt {shlex.quote(json.dumps(secret))}")
        assert "ACCESS_REFUSED" in answer or "ProbableAuthenticationError" in answer, (user, answer)


def test_a_retry_comes_back_to_its_queue(on: On) -> None:
    assert may(on, "mail.1", do="publish", exchange="retry:1s", key=QUEUE) == "ok"
    end = time.monotonic() + 20
    taken: list[str] = []
    while not taken and time.monotonic() < end:
        taken = client(on("m-mq-msk"), "drain", "mail.1", queue=QUEUE)
    assert taken == ["x"]


# --- changes ---------------------------------------------------------------------------------------------------------


def less(**changes: Any) -> dict[str, Any]:
    """The scenario's objects without the queue and the user of `mail`."""
    return {
        "rabbitmq_queues": [queue for queue in VARIABLES["rabbitmq_queues"] if QUEUE not in queue["name"]],
        "rabbitmq_bindings": [
            entry for entry in VARIABLES["rabbitmq_bindings"] if QUEUE not in entry["queue"]
        ],
        "rabbitmq_users": [user for user in VARIABLES["rabbitmq_users"] if user["name"] != "mail.1"],
    } | changes


def queues(on: On) -> set[str]:
    return set(said(on("m-mq-wit"), "rabbitmqctl --silent list_queues -p tandem name").splitlines())


def test_a_queue_that_holds_messages_stays_and_the_run_says_so(on: On) -> None:
    assert may(on, "orders.1", do="publish", exchange="order.created") == "ok"
    predicted = play("objects.yml", "--check", "--diff", **less())
    # The API counts the retry of the test before for some seconds more, and its queue stays for that long.
    end = time.monotonic() + 30
    while "messages will return" in (told := play("objects.yml", **less())):
        assert time.monotonic() < end, told
    for output in (predicted, told):
        assert "because: it holds 1 messages" in output
        assert f"rabbitmqctl delete_queue --vhost tandem '{QUEUE}'" in output
    assert f"no binding order.created -> {QUEUE}" in predicted
    assert {QUEUE, f"{QUEUE}:dead"} <= queues(on)
    # It gets nothing new, and keeps the way for what it gives up.
    assert "Unroutable" in may(on, "orders.1", do="publish", exchange="order.created")
    bindings = said(
        on("m-mq-msk"), "rabbitmqctl --silent list_bindings -p tandem source_name destination_name"
    )
    assert f"dead\t{QUEUE}:dead" in bindings
    assert f"order.created\t{QUEUE}" not in bindings
    # Its user is gone with the catalog's entry.
    assert "mail.1" not in said(on("m-mq-msk"), "rabbitmqctl --silent list_users")
    again = play("objects.yml", "--diff", **less())
    assert "changed=0" in again, again


def test_everything_comes_back_with_the_catalog(on: On) -> None:
    play("objects.yml")
    assert client(on("m-mq-msk"), "drain", "mail.1", queue=QUEUE) == ["x"]


def test_an_empty_queue_goes(on: On) -> None:
    # The API counts the message of the test before for some seconds more, and the queue stays for that long.
    end = time.monotonic() + 30
    while "because: it holds 1 messages" in (told := play("objects.yml", **less())):
        assert time.monotonic() < end, told
    assert queues(on) == set(), told
    policies = said(on("m-mq-msk"), "rabbitmqctl --silent list_policies -p tandem")
    assert QUEUE not in policies


def test_a_password_that_the_cluster_has_forgotten_is_set_again(on: On) -> None:
    said(on("m-mq-msk"), "rabbitmqctl --silent change_password orders.1 other")
    said(on("m-mq-msk"), "rabbitmqctl --silent change_password tandem other")
    told = play("objects.yml", "--diff")
    assert "password of the administrator" in told
    assert "password or tags of user orders.1" in told
    assert queues(on) == {QUEUE, f"{QUEUE}:dead", f"retry:1s:{QUEUE}"}
    assert may(on, "orders.1", do="publish", exchange="order.created") == "ok"
    assert client(on("m-mq-msk"), "drain", "mail.1", queue=QUEUE) == ["x"]


# --- life ------------------------------------------------------------------------------------------------------------


@contextlib.contextmanager
def publishing(on: On) -> Iterator[dict[str, Any]]:
    """Publish messages meanwhile; afterwards the result has the confirmed ones, none of which may be lost."""
    result: dict[str, Any] = {}
    publisher = on("m-mq-wit")
    publisher.run("rm -f /tmp/stop")

    def load() -> None:
        result.update(client(publisher, "publish", "orders.1", exchange="order.created", stop="/tmp/stop"))

    thread = threading.Thread(target=load)
    thread.start()
    try:
        yield result
    finally:
        publisher.run("touch /tmp/stop")
        thread.join()
    taken = [int(body) for body in client(on("m-mq-msk"), "drain", "mail.1", queue=QUEUE)]
    assert len(result["confirmed"]) > 50
    assert set(result["confirmed"]) <= set(taken)


def states(host: Any) -> dict[str, str]:
    """The Raft state of the node's queue members, by name."""
    told = erlang(
        host, 'io:format("~0p", [maps:to_list(element(2, rabbit_quorum_queue:all_replica_states()))]).'
    )
    return dict(re.findall(r"\{'?([^',]+)'?,(\w+)\}", told))


def wait_for_members(on: On, name: str, timeout_s: float) -> None:
    """Wait until every queue has a working member on the node."""
    end = time.monotonic() + timeout_s
    seen: object = None
    while time.monotonic() < end:
        try:
            seen = states(on(name))
        except AssertionError as error:  # it restarts
            seen = error
        else:
            if len(seen) == 4 and set(seen.values()) <= {"leader", "follower"}:
                return
        time.sleep(1)
    log = on(name).run(f"journalctl -u {UNIT} -u {UNIT}-repair -o cat -n 50 --no-pager").stdout
    raise AssertionError(f"{name} has not recovered after {timeout_s:.0f} s: {seen}\n{log}")


@contextlib.contextmanager
def repair_by_hand(*hosts: Any) -> Iterator[None]:
    """Keep the timers from repairing these nodes. Their repair looks at a problem again after 3 s instead of 40."""
    usual, short = "timer:sleep(40000)", "timer:sleep(3000)"
    for host in hosts:
        said(host, f"systemctl stop {UNIT}-repair.timer {UNIT}-repair")
        said(host, f"sed -i 's/{usual}/{short}/' {REPAIR} && grep -qF '{short}' {REPAIR}")
    try:
        yield
    finally:
        for host in hosts:
            said(host, f"sed -i 's/{short}/{usual}/' {REPAIR} && systemctl start {UNIT}-repair.timer")


def processes(on: On) -> dict[str, str]:
    return {name: said(on(name), f"systemctl show -P MainPID {UNIT}") for name in ADDRESSES}


def test_settings_that_rabbitmq_does_not_understand_are_refused_before_anything_changes(on: On) -> None:
    before = on("m-mq-msk").file("/etc/rabbitmq/rabbitmq.conf").content_string
    with pytest.raises(AssertionError, match="Nothing was written"):
        play("nodes.yml", "--limit=m-mq-msk", rabbitmq_memory_high_watermark="much")
    assert on("m-mq-msk").file("/etc/rabbitmq/rabbitmq.conf").content_string == before


def test_with_a_node_missing_nothing_restarts(on: On) -> None:
    before = processes(on)
    told = play("nodes.yml", "--limit=m-mq-msk:m-mq-wit", rabbitmq_absent=[NODES[1]], **CHANGED)
    assert "not restarted while another node is missing" in " ".join(told.split())
    assert processes(on) == before


def test_a_rolling_restart_repairs_other_nodes_first_and_loses_nothing(on: On) -> None:
    """One node after the other restarts with new settings, while messages are published.

    A member has stopped on the second one, as after a full disk that has left a gap in its log.
    """
    before = processes(on)
    told = play("nodes.yml", "--skip-tags=restart", **CHANGED)
    # The file of the node that was missing, and on each node the check whether it must restart.
    assert told.count("changed: [m-mq-") == 4, told
    spb = on("m-mq-spb")
    with repair_by_hand(on("m-mq-msk"), spb):  # The first node runs its own copy of the repair on the others.
        erlang(spb, f"ra:stop_server(quorum_queues, {MEMBER}).")
        assert f"tandem_{QUEUE}" not in states(spb)
        with publishing(on) as result:
            told = play("nodes.yml", "--tags=restart", **CHANGED)
    assert told.count("changed: [m-mq-") == 3, told
    assert all(before[name] != process for name, process in processes(on).items())
    assert f"Replaced the local member of queue {QUEUE}" in said(spb, f"journalctl -u {UNIT} -o cat")
    test_queues_have_a_member_on_every_node_and_their_policy(on)
    print(f"rolling restart: longest time without a confirmed message {result['gap']:.1f} s")


def test_a_node_that_lost_its_data_comes_back_with_its_queues(on: On) -> None:
    assert may(on, "orders.1", do="publish", exchange="order.created") == "ok"
    said(
        on("m-mq-spb"),
        f"systemctl kill -s KILL {UNIT}; systemctl stop {UNIT}; rm -r /var/lib/rabbitmq/mnesia",
    )
    said(on("m-mq-spb"), "install -d -o rabbitmq -g rabbitmq -m 0750 /var/lib/rabbitmq/mnesia")
    said(on("m-mq-spb"), f"systemctl start {UNIT}")
    assert not on("m-mq-spb").service(UNIT).is_running  # on its own it would make a second cluster
    play("nodes.yml", **CHANGED)
    assert "changed: [" not in play("nodes.yml", **CHANGED)
    test_queues_have_a_member_on_every_node_and_their_policy(on)
    assert client(on("m-mq-spb"), "drain", "mail.1", queue=QUEUE) == ["x"]


def lead(host: Any) -> None:
    """Make the node's member the leader of the queue."""
    end = time.monotonic() + 60
    while states(host)[f"tandem_{QUEUE}"] != "leader":
        assert time.monotonic() < end, states(host)
        erlang(host, f"{{ok, _, Leader}} = ra:members({MEMBER}), ra:transfer_leadership(Leader, {MEMBER}).")


def lose_entries(host: Any) -> None:
    """Do what a full disk does: the WAL restarts without some entries of the queue, and the member goes on."""
    erlang(
        host,
        f"Id = ra_directory:uid_of(quorum_queues, 'tandem_{QUEUE}'), Tables = ra_log_open_mem_tables,"
        " [{Id, _, Last, Table}] = ets:lookup(Tables, Id), ets:insert(Tables, {Id, Last, Last, Table}),"
        " ra_log_wal:force_roll_over(ra_log_wal), timer:sleep(2000),"
        " exit(whereis(ra_log_wal), kill), timer:sleep(1000).",
    )


def repair(host: Any) -> str:
    """Run the repair; what it did."""
    cursor = said(host, "journalctl -n 0 -q --show-cursor").removeprefix("-- cursor: ").strip()
    said(host, f"systemctl start {UNIT}-repair; sleep 1")
    done = f"journalctl -u {UNIT} -q -o cat -g 'Replaced|Slowed down|node restarts' --after-cursor=%s"
    return str(host.run(done, cursor).stdout)


def test_a_leader_with_a_gap_in_its_log_is_replaced_once_the_others_are_whole(on: On) -> None:
    spb, wit = on("m-mq-spb"), on("m-mq-wit")
    with repair_by_hand(spb, wit):
        lead(spb)
        assert repair(spb) == ""  # Its logs are whole now; that must not hide a later gap.
        for _ in range(2):
            assert may(on, "orders.1", do="publish", exchange="order.created") == "ok"
        lose_entries(spb)
        erlang(wit, f"ra:stop_server(quorum_queues, {MEMBER}).")
        assert (repair(spb), repair(wit)) == ("", "")
        erlang(wit, f"ok = ra:restart_server(quorum_queues, {MEMBER}), timer:sleep(2000).")
        lead(spb)
        assert re.search(rf"{QUEUE}, {{gap,\d+}}: \[ok,ok,ok\]", repair(spb))
    lead(spb)
    assert client(spb, "drain", "mail.1", queue=QUEUE) == ["x", "x"]


def vote_slowly(host: Any) -> None:
    """Delay the member's first vote, and each one behind which others wait, beyond the election timeout of 1.1 s."""
    erlang(
        host,
        "IsVote = fun({_, _, Call}) when element(1, Call) =:= request_vote_rpc -> true; (_) -> false end,"
        " Delay = fun(Ms, {in, {{call, _}, Call}, _}, _) when element(1, Call) =:= request_vote_rpc ->"
        "   {messages, Waiting} = process_info(self(), messages),"
        "   timer:sleep(Ms), lists:any(IsVote, Waiting) andalso timer:sleep(1200), 0; (Ms, _, _) -> Ms end,"
        f" ok = sys:install({MEMBER}, {{slow, Delay, 5000}}).",
    )


def test_an_election_whose_votes_come_too_late_ends(on: On) -> None:
    msk, spb, wit = map(on, ADDRESSES)
    assert may(on, "orders.1", do="publish", exchange="order.created") == "ok"
    with repair_by_hand(msk, spb, wit):
        lead(msk)
        vote_slowly(msk)
        vote_slowly(spb)
        erlang(msk, f"ra:transfer_leadership({MEMBER}, {{'tandem_{QUEUE}', '{NODES[2]}'}}).")
        time.sleep(10)  # twice the delay of the first vote
        assert states(wit)[f"tandem_{QUEUE}"] == "candidate"
        assert re.search(rf"election of tandem_{QUEUE}: {{pong,(leader|follower)}}", repair(wit))
    for host in (msk, spb):
        erlang(host, f"ok = sys:remove({MEMBER}, slow, 60000).")
    assert client(wit, "drain", "mail.1", queue=QUEUE) == ["x"]


def restart_by_repair(on: On, name: str, cause: str) -> None:
    """Run the repair, which must restart the node for this cause, and wait until the node works again."""
    host, process = on(name), f"systemctl show -P MainPID {UNIT}"
    before = said(host, process)
    assert cause in repair(host)
    wait(lambda: said(host, process) not in ("0", before), 60, f"the restart of {name}")
    wait(lambda: host.run(f"systemctl --quiet is-active {UNIT}").rc == 0, 120, f"the start of {name}")
    wait_for_members(on, name, 60)


def stop_wal(host: Any) -> None:
    """Stop the WAL of the queues for good, as a full disk does."""
    erlang(
        host,
        "{parent, Supervisor} = process_info(whereis(ra_log_wal), parent),"
        " ok = supervisor:terminate_child(Supervisor, ra_log_wal).",
    )


def test_a_node_without_its_wal_restarts_unless_it_has_a_disk_alarm(on: On) -> None:
    """Neither a memory alarm holds the repair back, nor a supervisor of Raft that hangs."""
    host = on("m-mq-spb")
    with repair_by_hand(host):
        erlang(host, "sys:suspend(ra_systems_sup).")
        assert repair(host) == ""  # The members still work.
        # The restart ends both limits.
        said(host, "rabbitmqctl set_disk_free_limit 1000000GB")
        said(host, "rabbitmqctl set_vm_memory_high_watermark absolute 1MB")
        stop_wal(host)
        assert repair(host) == ""
        said(host, "rabbitmqctl set_disk_free_limit 1MB")
        alarms = erlang(host, "rabbit_alarm:get_local_alarms().")
        assert "memory" in alarms and "disk" not in alarms
        restart_by_repair(on, "m-mq-spb", "Raft has stopped")


def test_a_starting_node_without_its_wal_restarts_although_the_supervisor_of_raft_hangs(on: On) -> None:
    host = on("m-mq-spb")
    with repair_by_hand(host):
        erlang(host, "sys:suspend(ra_systems_sup).")
        stop_wal(host)
        erlang(host, "rabbit_boot_state:set(booting).")
        restart_by_repair(on, "m-mq-spb", "Raft has stopped")


def test_a_node_whose_metadata_store_has_stopped_restarts_once_the_others_work(on: On) -> None:
    spb, wit = on("m-mq-spb"), on("m-mq-wit")
    with repair_by_hand(spb, wit):
        erlang(wit, f"ra:stop_server(quorum_queues, {MEMBER}).")
        erlang(spb, "ra:stop_server(coordination, {rabbitmq_metadata, node()}).")
        assert repair(spb) == ""
        erlang(wit, f"ok = ra:restart_server(quorum_queues, {MEMBER}), timer:sleep(2000).")
        restart_by_repair(on, "m-mq-spb", "The metadata store has lost entries")


def test_a_starting_node_whose_metadata_store_waits_for_lost_entries_restarts(on: On) -> None:
    name = next(name for name in ADDRESSES if states(on(name))["rabbitmq_metadata"] == "follower")
    host = on(name)
    with repair_by_hand(host):
        # As if the disk had filled up during the start: the member lacks the entry that the leader continues from.
        erlang(
            host,
            'rabbit_runtime_parameters:set_global(probe, 1, <<"test">>), timer:sleep(1000),'
            " Id = ra_directory:uid_of(coordination, rabbitmq_metadata), Tables = ra_coordination_log_open_mem_tables,"
            " [{Id, _, Last, Table}] = ets:lookup(Tables, Id), ets:insert(Tables, {Id, Last + 1, Last, Table}),"
            ' spawn(fun() -> rabbit_runtime_parameters:clear_global(probe, <<"test">>) end), timer:sleep(2000),'
            " rabbit_boot_state:set(booting).",
        )
        assert states(host)["rabbitmq_metadata"] == "await_condition"
        restart_by_repair(on, name, "The metadata store has lost entries")


def test_all_nodes_come_back_after_a_loss_of_power(on: On) -> None:
    assert may(on, "orders.1", do="publish", exchange="order.created") == "ok"
    for name in ADDRESSES:
        said(on(name), f"systemctl kill -s KILL {UNIT}; systemctl stop {UNIT}")
    # The repair looks at a node that waits for a majority, and leaves it alone.
    first = on("m-mq-msk")
    said(first, f"systemctl start --no-block {UNIT}")
    said(first, "timeout 60 sh -c 'until rabbitmqctl --silent ping; do sleep 1; done'")
    assert repair(first) == ""
    assert "Finished" in said(first, f"journalctl -u {UNIT}-repair -o cat -n 2")
    assert said(first, f"systemctl show -P ActiveState {UNIT}").strip() == "activating"
    play("nodes.yml", **CHANGED)
    assert client(on("m-mq-wit"), "drain", "mail.1", queue=QUEUE) == ["x"]


def test_new_certificates_are_taken_without_a_restart(on: On) -> None:
    before = said(on("m-mq-msk"), f"systemctl show -P MainPID {UNIT}")
    said(on("m-mq-msk"), f"systemctl reload {UNIT}")
    assert said(on("m-mq-msk"), f"systemctl show -P MainPID {UNIT}") == before


def test_the_repair_reaches_the_node_on_a_busy_host(on: On) -> None:
    host = on("m-mq-msk")
    busy = "systemd-run --quiet --property=RuntimeMaxSec=300 --unit=busy$n sh -c 'while :; do :; done'"
    said(host, f"for n in $(seq $((6 * $(nproc)))); do {busy}; done")
    try:
        said(host, f"systemctl start {UNIT}-repair")
    finally:
        said(host, "systemctl stop 'busy*'")
    assert "Finished" in said(host, f"journalctl -u {UNIT}-repair -o cat -n 3")

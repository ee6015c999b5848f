"""Tests of the installed wheel. They need only pytest."""

import socket
import subprocess
import sys
import time
from urllib.parse import urlsplit

import pytest

from samsa import ControlError, SamsaError, start

pytest_plugins = ["pytester"]


def is_listening(address):
    url = urlsplit(f"//{address}")
    with socket.socket() as probe:
        return probe.connect_ex((url.hostname, url.port)) == 0


@pytest.mark.parametrize("key", ["first", "second"])
def test_each_test_gets_a_fresh_cluster(samsa, key):
    samsa.post("/v1/topics/orders/records", records=[{"key": key}])
    assert [record["key"] for record in samsa.get("/v1/topics/orders/records")] == [key]


def test_the_fields_of_a_get_are_its_query(samsa):
    samsa.post("/v1/topics/orders/records", records=[{"key": "tea"}])
    assert samsa.get("/v1/topics/orders/records", encoding="base64")[0]["key"] == "dGVh"


def test_a_wait_that_times_out_fails_the_test(samsa):
    samsa.post("/v1/topics/orders/records", records=[{"key": "tea"}])
    with pytest.raises(AssertionError, match="POST /v1/wait/records") as failure:
        samsa.post("/v1/wait/records", topic="orders", records=[{"key": "rice"}], withinMs=1)
    assert failure.value.status == 409


def test_a_deleted_script_is_gone(samsa):
    path = f"/v1/scripts/{samsa.post('/v1/scripts', api='Produce', hold=True)['id']}"
    samsa.delete(path)
    with pytest.raises(ControlError):
        samsa.get(path)


@pytest.mark.samsa("--brokers", 2)
def test_the_marker_gives_options(samsa):
    assert len(samsa.bootstrap.split(",")) == 2


def test_the_configuration_gives_options(pytester):
    pytester.makeini("[pytest]\nsamsa_options = --topic orders:3")
    pytester.makepyfile("def test_topic(samsa): assert len(samsa.get('/v1/topics')[0]['partitions']) == 3")
    pytester.runpytest_subprocess().assert_outcomes(passed=1)


def test_a_token_in_the_environment_is_sent_and_the_end_of_the_block_stops_samsa(monkeypatch):
    monkeypatch.setenv("SAMSA_CONTROL_TOKEN", "secret")
    with start() as running:
        assert running.get("/v1/topics") == []
        assert is_listening(running.bootstrap)
    assert not is_listening(running.bootstrap)


def test_a_wrong_option_is_reported(capfd):
    with pytest.raises(SamsaError, match="exit code 64"), start("--brokers", "many"):
        pass
    assert "--brokers" in capfd.readouterr().err


def test_samsa_ends_if_its_parent_is_killed():
    program = "import samsa\nwith samsa.start() as running:\n  print(running.bootstrap, flush=True)\n  input()"
    with subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as parent:
        address = parent.stdout.readline().strip()
        assert is_listening(address)
        parent.kill()
    deadline = time.monotonic() + 30
    while is_listening(address):
        assert time.monotonic() < deadline
        time.sleep(0.1)


def test_the_module_is_the_command_with_its_exit_code():
    assert subprocess.run([sys.executable, "-m", "samsa", "up", "--brokers", "many"]).returncode == 64

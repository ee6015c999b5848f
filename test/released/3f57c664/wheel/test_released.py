"""Uses each public name of the wheel of commit 3f57c664."""

import subprocess
import sys
from pathlib import Path

import pytest

from samsa import ControlError, Samsa, SamsaError, start


def test_the_fixtures_and_the_calls(samsa, samsa_process, pytestconfig):
    assert pytestconfig.getini("samsa_options") == []
    assert samsa.bootstrap == samsa_process.bootstrap
    samsa.post("/v1/topics/orders/records", records=[{"key": "tea"}])
    assert samsa.get("/v1/topics/orders/records", encoding="base64")[0]["key"] == "dGVh"
    script = f"/v1/scripts/{samsa.call('POST', '/v1/scripts', api='Produce', hold=True)['id']}"
    samsa.delete(script)
    with pytest.raises(ControlError) as failure:
        Samsa(control=samsa.control, bootstrap=samsa.bootstrap).get(script)
    assert failure.value.status == 404
    assert isinstance(failure.value, AssertionError)


@pytest.mark.samsa("--brokers", 2)
def test_the_marker(samsa):
    assert len(samsa.bootstrap.split(",")) == 2


def test_start():
    with start("--topic", "orders") as running:
        assert [topic["name"] for topic in running.get("/v1/topics")] == ["orders"]
    with pytest.raises(SamsaError), start("--brokers", "many"):
        pass
    assert issubclass(SamsaError, RuntimeError)


def test_the_script_and_the_module():
    for command in [Path(sys.executable).with_name("samsa")], [sys.executable, "-m", "samsa"]:
        assert subprocess.run([*command, "up", "--brokers", "many"]).returncode == 64

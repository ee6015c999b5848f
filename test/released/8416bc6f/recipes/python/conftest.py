"""The pytest fixture `samsa`: one process for the session, and a fresh cluster for each test."""

import http.client
import json
import shutil
import subprocess

import pytest


class Samsa:
    def __init__(self, control, bootstrap):
        self.control = control
        self.bootstrap = bootstrap

    def call(self, method, path, /, **fields):
        connection = http.client.HTTPConnection(self.control.removeprefix("http://"))
        try:
            connection.request(method, path, json.dumps(fields), {"Content-Type": "application/json"})
            response = connection.getresponse()
            result = json.load(response)
        finally:
            connection.close()
        if response.status != 200:
            raise AssertionError(f"{method} {path}: {result['message']}")
        return result

    def post(self, path, /, **fields):
        return self.call("POST", path, **fields)


@pytest.fixture(scope="session")
def samsa_process():
    # On Windows this finds samsa.cmd.
    program = shutil.which("samsa") or pytest.fail("samsa is not on the PATH")
    # samsa stops when its input closes: at the end of this block, or if pytest is killed.
    command = [program, "up", "--port", "0", "--control", "0", "--stop-on-eof"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        control, ready = process.stdout.readline(), process.stdout.readline()
        assert ready.startswith("ready "), "samsa did not start; see its standard error"
        yield Samsa(control.split()[1], ready.split()[1])


@pytest.fixture
def samsa(samsa_process):
    samsa_process.post("/v1/reset")
    return samsa_process

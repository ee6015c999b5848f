"""A client of the control API, whose routes are in docs/testing/control.md."""

import http.client
import json
import os
from typing import Any
from urllib.parse import urlencode, urlsplit

# samsa ends every call within six minutes.
_CALL_SECONDS_MAX = 400


class ControlError(AssertionError):
    """A call was refused, or a wait has timed out. It fails a test as an assertion does."""

    def __init__(self, message: str, status: int = 0) -> None:
        super().__init__(message)
        self.status = status


class Samsa:
    """A running cluster. `bootstrap` is the value for `bootstrap.servers`, and `control` is the URL of the control API."""

    def __init__(self, control: str, bootstrap: str) -> None:
        self.control = control
        self.bootstrap = bootstrap
        self._headers = {"Content-Type": "application/json"}
        if token := os.environ.get("SAMSA_CONTROL_TOKEN"):
            self._headers["Authorization"] = f"Bearer {token}"

    def call(self, method: str, path: str, /, **fields: Any) -> Any:
        """Returns the parsed response. The fields are the query of a GET, and else the JSON body. Raises ControlError."""
        __tracebackhide__ = True
        target = path
        if method == "GET" and fields:
            target += ("&" if "?" in path else "?") + urlencode(fields)
        # Unlike urllib, this ignores the proxies of the environment.
        connection = http.client.HTTPConnection(urlsplit(self.control).netloc, timeout=_CALL_SECONDS_MAX)
        try:
            connection.request(method, target, None if method == "GET" else json.dumps(fields), self._headers)
            response = connection.getresponse()
            result = json.load(response)
        finally:
            connection.close()
        if response.status != 200:
            raise ControlError(f"{method} {path}: {result['message']}", response.status)
        return result

    def get(self, path: str, /, **fields: Any) -> Any:
        __tracebackhide__ = True
        return self.call("GET", path, **fields)

    def post(self, path: str, /, **fields: Any) -> Any:
        __tracebackhide__ = True
        return self.call("POST", path, **fields)

    def delete(self, path: str, /) -> Any:
        __tracebackhide__ = True
        return self.call("DELETE", path)

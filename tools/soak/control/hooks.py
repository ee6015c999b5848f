"""Keeps schemathesis from waiting: valid waits become short, and the cluster is reset after a call has damaged or filled it."""

import requests
import schemathesis
from schemathesis.core import NOT_SET


@schemathesis.hook
def before_call(context, case, kwargs):
    if "/wait" not in case.path:
        return
    if case.body is NOT_SET and "{id}" in case.path:
        case.body, case.media_type = {}, "application/json"
    if isinstance(case.body, dict):
        within = case.body.get("withinMs", 0)
        if type(within) in (int, float) and within == int(within) and 0 <= within <= 300_000:
            case.body["withinMs"] = 0


@schemathesis.hook
def after_call(context, case, response):
    changes = ("/v1/brokers/{id}/{action}", "/v1/faults", "/v1/partition", "/v1/topics", "/v1/advance")
    if response.status_code == 200 and case.method == "POST" and case.path in changes:
        requests.post(case.operation.base_url.rstrip("/") + "/v1/reset").raise_for_status()

"""Directs the requests that Schemathesis generates at real data, and records the status of each response.

Random input alone would rarely get past "not found" or the first invalid field. The file EXAMPLES therefore has valid requests for each
operation, from the scripts that have seeded the node.
"""

import base64
import json
import os
import random
import uuid
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, unquote, urlsplit

import schemathesis
from schemathesis import Case, HookContext, Response
from schemathesis.core.failures import Failure, ServerError

type Example = dict[str, Any]

EXAMPLES: dict[str, list[Example]] = json.loads(Path(os.environ["EXAMPLES"]).read_text())

# The highest values of the query parameters that say how many seconds a profile or a long poll takes.
SECONDS_MAX = {"seconds": 1, "wait": 0}
GROUPS_MAX = 1024

schemathesis.serializer.alias("application/offset+octet-stream", "application/octet-stream")

rng = random.Random(os.environ["SEED"])
called: set[str] = set()


def operation_id(case: Case) -> str:
    return str(case.operation.definition.raw["operationId"])


def mutate(valid: Any, generated: Any) -> Any:
    """Returns the valid value with one part taken from the generated one."""
    match valid, generated:
        case dict(), dict() if generated:
            key = rng.choice(list(generated))
            return valid | {key: mutate(valid.get(key), generated[key])}
        case [first, *rest], [other, *_]:
            return [mutate(first, other), *rest]
    return generated


def use_ids(case: Case, example: Example) -> None:
    """Replaces the path parameters, and the Idempotency-Key: generated keys repeat, which would make most requests retries."""
    segments = zip(case.path.split("/"), urlsplit(example["url"]).path.split("/"), strict=True)
    case.path_parameters = {name.strip("{}"): unquote(value) for name, value in segments if name.startswith("{")}
    case.headers["Idempotency-Key"] = str(uuid.UUID(int=rng.getrandbits(128), version=4))


def use_values(case: Case, example: Example, *, mutated: bool) -> None:
    """Replaces the query, the headers and the body. If `mutated`, one generated value remains."""
    headers = {name: values[0] for name, values in example["header"].items() if name != "Authorization"}
    headers["Idempotency-Key"] = case.headers["Idempotency-Key"]
    parts = {"query": dict(parse_qsl(urlsplit(example["url"]).query)), "headers": headers, "body": case.body}
    if body := base64.b64decode(example["body"]):
        is_json = headers["Content-Type"] == "application/json"
        case.media_type = "application/json" if is_json else "application/octet-stream"  # selects the serializer
        parts["body"] = json.loads(body) if is_json else body
    if mutated:
        generated = {"query": case.query, "headers": dict(case.headers), "body": case.body}
        parts = mutate(parts, {name: value for name, value in generated.items() if value})
    case.query, case.body = parts["query"], parts["body"]
    case.headers.clear()
    case.headers.update(parts["headers"])


@schemathesis.hook
def before_call(context: HookContext, case: Case, kwargs: dict[str, Any]) -> None:
    """Sends an example first. Of the later requests, half are mutations of an example, and most of the rest get only its IDs."""
    operation = operation_id(case)
    if operation in EXAMPLES:
        example, share = EXAMPLES[operation][-1], 0.0  # the latest one is the most likely to be valid still
        if operation in called:
            example, share = rng.choice(EXAMPLES[operation]), rng.random()
        if share < 0.9:
            use_ids(case, example)
        if share < 0.5:
            use_values(case, example, mutated=operation in called)
        called.add(operation)
    for name, maximum in SECONDS_MAX.items():
        value = str(case.query.get(name))
        if value.isascii() and value.isdigit():
            case.query[name] = min(int(value), maximum)
    match operation, case.body:
        case "adminAddGroups", {"count": int(count)} if 1 < count <= GROUPS_MAX:  # hundreds of Raft groups would take minutes to start
            case.body = case.body | {"count": 1}


@schemathesis.hook
def filter_failure(context: HookContext, failure: Failure, case: Case, response: Response) -> bool:
    """Accepts the status 503 where the document prescribes it. The other checks still apply to those responses."""
    if not isinstance(failure, ServerError) or response.status_code != 503:
        return True
    operation = operation_id(case)
    if b'"code":"behind"' in response.content:
        # The request names a position that this replica has not reached. Released clients retry, and proxies try another node.
        return not (operation == "streamEvents" or "min_seq" in case.query or case.query.get("consistency") == "stale")
    # The move cannot start yet, because an earlier one is running or moves are paused.
    return not (operation == "adminMoveSlots" and b'"code":"busy"' in response.content)


@schemathesis.hook
def after_call(context: HookContext, case: Case, response: Response) -> None:
    with open(os.environ["STATUSES"], "a") as statuses:
        print(operation_id(case), response.status_code, file=statuses)

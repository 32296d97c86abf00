"""Agents in Python for AkkaAgentNet. Copy this file beside your own: it needs only Python 3.10. See docs/agents/workers.md."""

from __future__ import annotations

import http.client
import json
import logging
import os
import ssl
import sys
import threading
import time
import urllib.error
import urllib.request
import uuid
from collections import Counter
from collections.abc import Callable, Sequence
from datetime import timedelta
from typing import Any, NoReturn, TypeVar, cast

Json = dict[str, Any]
Handler = Callable[[Any, "Task"], Any]
T = TypeVar("T")
H = TypeVar("H", bound=Handler)

_RENEW_INTERVAL = 5
_RETRY_DELAY = 0.5
_MAX_REQUEST_BYTES = 30_000_000
_MAX_MESSAGE_LENGTH = 2000

_log = logging.getLogger("agentnet")


class TaskError(Exception):
    """The failure of a step or call. Raise it yourself to give a task's failure a code, or to prevent retries with permanent=True."""

    def __init__(self, message: str, code: str = "agent-error", permanent: bool = False) -> None:
        super().__init__(message)
        self.code = code
        self.permanent = permanent
        self.task_id: str | None = None  # the sub-task that has failed
        self.operation: int | None = None  # its number in the history


class AttemptEnded(BaseException):
    """The task sleeps, was cancelled or went to another worker. Let it pass, as `except Exception` does."""


def call(capability: str, input: Any = None, **options: Any) -> Json:
    """A sub-task as a contender for Task.first."""
    return {"call": {"capability": capability, "input": input, **options}}


def signal(name: str, key: str) -> Json:
    """A signal as a contender for Task.first."""
    return {"signal": f"{name}/{key}"}


def delay(length: timedelta | float) -> Json:
    """A delay, or a number of seconds, as a contender for Task.first."""
    seconds = length.total_seconds() if isinstance(length, timedelta) else length
    return {"delay": f"{max(0, round(seconds * 1000))}ms"}


class Task:
    """One attempt at a task. Only progress() and `ended` may be used from other threads."""

    def __init__(self, network: _Network, work: Json) -> None:
        self.id: str = work["taskId"]
        self.attempt: int = work["attempt"]
        self.tenant: str | None = work.get("tenant")
        self.labels: list[str] = work.get("labels", [])
        self.ended = threading.Event()  # set when the task sleeps, and within 5 s of a cancellation
        self._network = network
        self._path = f"/v1/work/{work['token']}"
        self._thread = threading.current_thread()
        self._counts: Counter[str] = Counter()
        self._seen: set[int] = set()
        self._last_failures: list[int] = []
        self._running_step: str | None = None
        self._is_unwinding = False

    def step(self, name: str, work: Callable[[], T]) -> T:
        """Runs `work` and stores its result as JSON. When the task runs again, it gets that result instead. Each step needs its own name."""
        request = self._count({"step": name}, "step", name, unique=True)
        answer = self._send(request)
        cause = None
        if answer["state"] == "run":
            self._running_step = name
            try:
                outcome: Json = {"result": work()}
                _encode({**request, **outcome})
            except Exception as error:
                cause = error
                outcome = {"failure": _describe(error)}
            finally:
                self._running_step = None
            answer = self._send({**request, **outcome})
        return cast(T, self._read(answer, cause))

    def call(self, capability: str, input: Any = None, *, key: str | None = None, **options: Any) -> Any:
        """Runs a sub-task and returns its result. The options are fields of POST /v1/tasks, such as agent or budget."""
        return self.start(capability, input, key=key, **options)()

    def start(self, capability: str, input: Any = None, *, key: str | None = None, **options: Any) -> Callable[[], Any]:
        """Begins a sub-task, so that several can run at once. Returns a function that waits for its result."""
        identity = [input, options.get("agent")] if key is None else key
        request = self._count({**call(capability, input, **options), "key": key}, "call", capability, identity)
        request = json.loads(_encode(request))  # The caller may change the input meanwhile.
        answer = self._send(request)
        if answer["state"] == "compare":
            request["missing"] = [number for number in answer["earlier"] if number not in self._seen]
            answer = self._send(request)
        return lambda: self._read(self._wait(request, answer))

    def ask(self, question: str, choices: Sequence[str] | None = None) -> str:
        """Asks a person, and returns the answer. The task sleeps meanwhile."""
        return str(self.call("ask-person", {"text": question, "choices": choices} if choices else {"text": question})["text"])

    def wait_for(self, name: str, key: str, timeout: timedelta | float | None = None) -> Json | None:
        """Returns the signal, with the field "content", or None after the timeout. The task sleeps meanwhile."""
        request = self._count({**signal(name, key), "for": None if timeout is None else delay(timeout)["delay"]}, "signal", name, str(key))
        return cast(Json | None, self._read(self._wait(request)))

    def sleep(self, length: timedelta | float, name: str | None = None) -> None:
        """Waits for any time, also over restarts. For more than 10 s, the task sleeps."""
        self._read(self._wait(self._count({**delay(length), "key": name}, "delay", name)))

    def first(self, name: str, *contenders: Json) -> tuple[int, Any]:
        """Returns the index and result of the call(), signal() or delay() that ends first. Other sub-tasks are cancelled, other signals not taken."""
        answer = self._wait(self._count({"first": name, "of": contenders}, "race", name, unique=True))
        return answer["winner"], self._read(answer)

    def progress(self, fraction: float, message: str = "") -> None:
        """Reports the progress of the task, from 0 to 1."""
        self._report("progress", {"fraction": fraction, "message": message})

    def _count(self, request: Json, kind: str, name: str | None, identity: Any = None, unique: bool = False) -> Json:
        """Numbers equal operations, so that each finds its own outcome when the task runs again."""
        self._check_place()
        equal = _encode([kind, name, identity]).decode()
        self._counts[equal] += 1
        if unique and self._counts[equal] > 1:
            raise TaskError(f"The {kind} '{name}' is used twice. In a loop, add the item or its number to the name.", "step-name-reused", True)
        self._last_failures.clear()
        return {**request, "count": self._counts[equal]}

    def _check_place(self) -> None:
        if self._running_step is not None:
            raise TaskError(f"The step '{self._running_step}' contains a step, call or wait. Move that out of the step.", "invalid-request", True)
        if threading.current_thread() is not self._thread:
            raise TaskError("Another thread has begun a step, call or wait. Use task.start() for parallel calls.", "invalid-request", True)

    def _send(self, request: Json) -> Json:
        if self.ended.is_set():
            self._stop("stopped")
        status, answer = self._network.send("POST", f"{self._path}/operations", request, self.ended)
        if status == 404 or answer.get("code") == "update-unfinished":
            self._sleep({"for": "30s", "reason": "Steps, calls and waits of workers need an update of all nodes."})
        if status == 0 or answer.get("code") == "attempt-lost":
            self._stop(answer["detail"])
        if status >= 400:
            raise TaskError(answer["detail"], answer.get("code", "invalid-request"), permanent=True)
        self._seen.add(answer.get("number", 0))
        return answer

    def _wait(self, request: Json, answer: Json | None = None) -> Json:
        self._check_place()
        while answer is None or answer["state"] == "open":
            answer = self._send({**request, "wait": True})
            if answer.get("canSleep"):
                self._sleep({"operations": [answer["number"]]})
        return answer

    def _read(self, answer: Json, cause: Exception | None = None) -> Any:
        if answer["state"] == "completed":
            return answer["result"]
        error = TaskError(**answer["failure"])
        error.task_id = answer.get("taskId")
        error.operation = answer["number"]
        self._last_failures.append(answer["number"])
        raise error from cause

    def _sleep(self, body: Json) -> NoReturn:
        self._stop(self._report("sleep", body) or "sleeps")

    def _stop(self, reason: str) -> NoReturn:
        self.ended.set()
        self._is_unwinding = True
        raise AttemptEnded(reason)

    def _report(self, verb: str, body: Any, timeout: float = 60) -> str | None:
        """Returns why the node has refused the report, or None."""
        status, answer = self._network.send("POST", f"{self._path}/{verb}", body, self.ended, timeout)
        if answer.get("code") == "attempt-lost":
            self.ended.set()
        return None if 0 < status < 400 else str(answer["detail"])

    def _renew(self) -> None:
        while not self.ended.wait(_RENEW_INTERVAL):
            self._report("renew", {}, timeout=_RENEW_INTERVAL)

    def _run(self, handler: Handler, input: Any) -> str:
        """Returns how the attempt has ended, for the log."""
        threading.Thread(target=self._renew, daemon=True).start()
        try:
            result = handler(input, self)
            if self._is_unwinding:
                return "has caught AttemptEnded, so its result is ignored. Write `except Exception:` instead of `except:`."
            return self._report("complete", result) or "done"
        except AttemptEnded as ended:
            return str(ended)
        except (Exception, SystemExit) as error:  # sys.exit() would end only this thread, and leave the task to its lease.
            _log.warning("%s has failed", self.id, exc_info=True)
            return self._fail(error) or "failed"
        finally:
            self.ended.set()

    def _fail(self, error: BaseException) -> str | None:
        """The failures that end the attempt are tried again by the next one. Those that the code has caught stay."""
        failure = _describe(error)
        causes = set(self._last_failures)
        visited: list[BaseException] = []
        cause: BaseException | None = error
        while cause is not None and cause not in visited:
            if isinstance(cause, TaskError) and cause.operation is not None:
                causes.add(cause.operation)
            visited.append(cause)
            cause = cause.__cause__
        return self._report("fail", {**failure, "operations": sorted(causes)} if causes else failure)


class Worker:
    """An agent that fetches its tasks from the nodes. Workers with the same name share their tasks."""

    def __init__(self, name: str, nodes: Sequence[str] = (), **description: Any) -> None:
        """Without nodes, AGENTNET_URL names them. The description has fields of POST /v1/agents, such as maxConcurrency or tags."""
        self._network = _Network(list(nodes) or os.environ.get("AGENTNET_URL", "http://localhost:8080").split(","))
        self._description: Json = {"id": f"{name}-{uuid.uuid4().hex[:8]}", "capabilities": [], **description}
        self._handlers: dict[str, Handler] = {}

    def capability(self, name: str, **description: Any) -> Callable[[H], H]:
        """Offers a function of the input and the Task. The description may have inputSchema and outputSchema."""

        def add(handler: H) -> H:
            self._handlers[name] = handler
            self._description["capabilities"].append({"name": name, "description": handler.__doc__, **description})
            return handler

        return add

    def run(self) -> NoReturn:
        """Does tasks, each in its own thread, until the process ends or a node refuses the worker."""
        logging.basicConfig(level=logging.INFO, format="%(message)s", stream=sys.stdout)
        while True:
            # The network sends no more tasks than maxConcurrency. Those that wait for sub-tasks do not count, so a worker can call itself.
            status, work = self._network.send("GET", f"/v1/work?agent={self._description['id']}&wait=10")
            if status == 404:
                status, work = self._network.send("POST", "/v1/agents", self._description)
            if status == 401:
                raise SystemExit(f"{work['detail']} Set AGENTNET_KEY to the key of a client with the role worker or full.")
            if status >= 400:
                raise SystemExit(work["detail"])
            if "token" in work:
                threading.Thread(target=self._work, args=(work,), daemon=True).start()

    def _work(self, work: Json) -> None:
        _log.info("%s %s", work["taskId"], Task(self._network, work)._run(self._handlers[work["capability"]], work.get("input")))


class _Network:
    """Sends each request to one node after the other, until one answers. All requests of workers can be repeated safely."""

    def __init__(self, nodes: list[str]) -> None:
        self._nodes = nodes
        self._current = 0
        self._unreachable: set[int] = set()
        self._tls = ssl.create_default_context(cafile=os.environ.get("AGENTNET_CA"))
        self._headers = {"Content-Type": "application/json", "Authorization": f"Bearer {os.environ.get('AGENTNET_KEY', '')}"}

    def send(self, method: str, path: str, body: Any = None, stop: threading.Event | None = None, timeout: float = 60) -> tuple[int, Json]:
        """Returns the status and the JSON of the answer. The status is 0 if no node has answered before `stop` was set."""
        content = _encode(body) if method == "POST" else None
        while True:
            current = self._current
            request = urllib.request.Request(self._nodes[current].rstrip("/") + path, content, self._headers, method=method)
            try:
                status, text = self._open(request, timeout)
                self._unreachable.discard(current)
            except (OSError, http.client.HTTPException) as error:
                if current not in self._unreachable:
                    _log.warning("Cannot reach the node %s, and will keep trying: %s", self._nodes[current], error)
                self._unreachable.add(current)
                status, text = 503, b""
            if status < 400:
                return status, json.loads(text or "{}")
            if status < 500 and status != 429:
                return status, {"detail": f"{request.full_url} answers with the status {status}.", **(json.loads(text) if text[:1] == b"{" else {})}
            if stop is not None and stop.is_set():
                return 0, {"detail": "stopped"}
            self._current = (current + 1) % len(self._nodes)
            time.sleep(_RETRY_DELAY)

    def _open(self, request: urllib.request.Request, timeout: float) -> tuple[int, bytes]:
        try:
            with urllib.request.urlopen(request, timeout=timeout, context=self._tls) as answer:
                return answer.status, answer.read()
        except urllib.error.HTTPError as refused:
            return refused.code, refused.read()


def _encode(value: Any) -> bytes:
    try:
        content = json.dumps(value, allow_nan=False, ensure_ascii=False).encode()
    except (TypeError, ValueError) as wrong:
        raise TaskError(f"The value cannot be written as JSON: {wrong}", "invalid-json", permanent=True) from wrong

    # A node may close the connection instead of answering, and the request would be repeated for ever.
    if len(content) > _MAX_REQUEST_BYTES:
        raise TaskError(f"The value has more than {_MAX_REQUEST_BYTES} bytes. Pass a reference to the data instead.", "payload-too-large", True)
    return content


def _describe(error: BaseException) -> Json:
    known = error if isinstance(error, TaskError) else TaskError(f"{type(error).__name__}: {error}")
    message = str(known)[:_MAX_MESSAGE_LENGTH].encode(errors="replace").decode()
    return {"message": message, "code": known.code if known.task_id is None else "sub-task-failed", "permanent": known.permanent}

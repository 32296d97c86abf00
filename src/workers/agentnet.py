"""Agents in Python for AkkaAgentNet. Copy this file beside your own: it needs only Python 3.10. See docs/agents/workers.md."""

from __future__ import annotations

import contextlib
import http.client
import json
import logging
import os
import signal as signals
import socket
import ssl
import sys
import threading
import time
import urllib.error
import urllib.request
import uuid
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from datetime import timedelta
from typing import Any, NoReturn, TypeVar, cast

Json = dict[str, Any]
Handler = Callable[[Any, "Task"], Any]
T = TypeVar("T")
H = TypeVar("H", bound=Handler)

_RENEW_INTERVAL = 5
_RETRY_DELAY = 0.5
_CHECK_INTERVAL = 0.05
_STOP_TIMEOUT = 15
_INTERRUPT_TIMEOUT = 2
_REPEATED_SIGNAL_TIME = 1
_MAX_REQUEST_BYTES = 30_000_000
_MAX_MESSAGE_LENGTH = 2000

# How the nodes of 0.2c refuse what they do not know.
_UNKNOWN_OPTION = ("Only a call or a delay has a 'key'", "'$.retries' is unknown")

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
    return {"delay": _time_of(length)}


class Task:
    """One attempt at a task. Only progress() and `ended` may be used from other threads."""

    def __init__(self, network: _Network, work: Json, lease_age: Callable[[], float]) -> None:
        self.id: str = work["taskId"]
        self.attempt: int = work["attempt"]
        self.tenant: str | None = work.get("tenant")
        self.labels: list[str] = work.get("labels", [])
        self.ended = threading.Event()  # set when the task sleeps, and within 5 s of a cancellation
        self._network = network
        self._path = f"/v1/work/{work['token']}"
        self._lease_age = lease_age  # the seconds since the last request that has renewed the lease was sent
        self._thread: threading.Thread | None = None
        self._counts: Counter[str] = Counter()
        self._seen: set[int] = set()
        self._last_failures: list[int] = []
        self._unawaited: dict[int, Json] = {}  # the requests of the calls whose results the code has not asked for, by their numbers
        self._last_failure_after = 0  # the highest number of an operation when the code last got a failure
        self._mistake_of_thread: TaskError | None = None
        self._running_step: str | None = None
        self._is_unwinding = False

    def step(
        self,
        name: str,
        work: Callable[[], T],
        *,
        key: str | int | None = None,
        max_retries: int | None = None,
        retry_delay: timedelta | float | None = None,
        max_retry_delay: timedelta | float | None = None,
    ) -> T:
        """Runs `work` and stores its result as JSON. When the task runs again, it gets that result instead.

        Each step needs its own name, or a key such as the item of a loop. With any of the other options, the step has retries of its own.
        """
        retries = _omit_none({"max": max_retries, "delay": _time_of(retry_delay), "maxDelay": _time_of(max_retry_delay)})
        request = self._count(_omit_none({"step": name, "key": _text_of(key), "retries": retries or None}), "step", name, _text_of(key), unique=True)
        answer = self._wait(request, self._send(request))
        while answer["state"] == "run":
            answer = self._wait(request, self._run_step(request, work, answer.get("try")))
        return cast(T, self._read(answer))

    def new_id(self, key: str | int) -> str:
        """Returns a random id that is the same in each run, such as an idempotency key. The key says what the id is for."""
        return self.step("new id", lambda: str(uuid.uuid4()), key=key)

    def call(self, capability: str, input: Any = None, *, key: str | int | None = None, **options: Any) -> Any:
        """Runs a sub-task and returns its result. The options are fields of POST /v1/tasks, such as agent or budget."""
        return self.start(capability, input, key=key, **options)()

    def start(self, capability: str, input: Any = None, *, key: str | int | None = None, **options: Any) -> Callable[[], Any]:
        """Begins a sub-task, so that several can run at once. Returns a function that waits for its result."""
        identity = [input, options.get("agent")] if key is None else str(key)
        request = self._count({**call(capability, input, **options), "key": _text_of(key)}, "call", capability, identity)
        request = json.loads(_encode(request))  # The caller may change the input meanwhile.
        answer = self._send(request)
        if answer["state"] == "compare":
            request["missing"] = [number for number in answer["earlier"] if number not in self._seen]
            answer = self._send(request)
        self._unawaited[answer["number"]] = request

        def wait() -> Any:
            self._unawaited.pop(answer["number"], None)
            return self._read(self._wait(request, answer))

        return wait

    def ask(self, question: str, choices: Sequence[str] | None = None, *, key: str | int | None = None) -> str:
        """Asks a person, and returns the answer. The task sleeps meanwhile. A key identifies the question instead of its text."""
        return str(self.call("ask-person", {"text": question, "choices": choices} if choices else {"text": question}, key=key)["text"])

    def wait_for(self, name: str, key: str, timeout: timedelta | float | None = None) -> Json | None:
        """Returns the signal, with the field "content", or None after the timeout. The task sleeps meanwhile."""
        request = self._count({**signal(name, key), "for": _time_of(timeout)}, "signal", name, str(key))
        return cast(Json | None, self._read(self._wait(request)))

    def sleep(self, length: timedelta | float, name: str | None = None) -> None:
        """Waits for any time, also over restarts. For more than 10 s, the task sleeps."""
        self._read(self._wait(self._count({**delay(length), "key": name}, "delay", name or None)))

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
            remedy = "pass the item as its key" if kind == "step" else "add the item to the name"
            raise TaskError(f"The {kind} '{name}' is used twice. In a loop, {remedy}.", "step-name-reused", True)
        self._last_failures.clear()
        return {**request, "count": self._counts[equal]}

    def _check_place(self) -> None:
        if threading.current_thread() is not self._thread:
            # A thread pool keeps the exception to itself, and the task would succeed without its work.
            self._mistake_of_thread = TaskError("Another thread has begun a step, call or wait. Use task.start() for parallel calls.", "invalid-request", True)
            raise self._mistake_of_thread
        if self._running_step is not None:
            raise TaskError(f"The step '{self._running_step}' contains a step, call or wait. Move that out of the step.", "invalid-request", True)

    def _run_step(self, request: Json, work: Callable[[], Any], try_number: int | None) -> Json:
        """Runs the work of a step, and stores its outcome."""
        self._confirm_lease()
        self._running_step = request["step"]
        try:
            result = work()
            _encode(result)
            if loss := _find_loss(result):
                self._warn("result-unreadable", "step", request["step"], loss)
            outcome: Json = {"result": result}
        except Exception as error:
            _log.warning("%s has failed in the step '%s'", self.id, request["step"], exc_info=True)
            outcome = _omit_none({"failure": _describe(error), "try": try_number})
        finally:
            self._running_step = None
        try:
            return self._send({**request, **outcome})
        except TaskError as refusal:
            return self._send({**request, "failure": _describe(refusal)})

    def _confirm_lease(self) -> None:
        """The last answer may have waited in the socket while this process was frozen, and another worker may have the task by now."""
        while self._lease_age() > _RENEW_INTERVAL and not self._network.is_stopping:
            if refusal := self._report("renew", {}, timeout=_RENEW_INTERVAL).get("detail"):
                self._stop(refusal)
        self._check_attempt()

    def _check_attempt(self) -> None:
        if self.ended.is_set():
            self._stop("stopped")
        if self._network.is_stopping:
            self._stop(self._hand_back())

    def _send(self, request: Json) -> Json:
        if "result" not in request and "failure" not in request:
            self._check_attempt()
        answer = self._report("operations", request, is_wait="wait" in request)
        detail = answer.get("detail", "")
        if answer.get("status") == 404 or answer.get("code") == "update-unfinished" or detail.startswith(_UNKNOWN_OPTION):
            reason = f"A step, call or wait needs an update of all nodes. {detail}"
            self._stop(self._report("sleep", {"for": "30s", "reason": reason}).get("detail", f"is postponed: {reason}"))
        if answer.get("status") == 0:
            self._check_attempt()
        if self.ended.is_set():
            self._stop(detail or "stopped")
        if "detail" in answer:
            raise TaskError(detail, answer.get("code", "invalid-request"), permanent=True)
        self._seen.add(answer.get("number", 0))
        return answer

    def _wait(self, request: Json, answer: Json | None = None) -> Json:
        self._check_place()
        while answer is None or answer["state"] == "open":
            answer = self._send({**request, "wait": True})
            if answer.get("canSleep"):
                self._stop(self._report("sleep", {"operations": [answer["number"]]}).get("detail", "sleeps"))
        return answer

    def _read(self, answer: Json) -> Any:
        if answer["state"] == "completed":
            return answer["result"]

        # It has only what is stored, so that the first run gets the same error as each later one.
        error = TaskError(**answer["failure"])
        error.task_id = answer.get("taskId")
        error.operation = answer["number"]
        self._last_failure_after = max(self._seen)
        if not answer.get("followed"):
            self._last_failures.append(answer["number"])
        raise error

    def _check_unawaited(self) -> None:
        """Raises a failure that the code has not seen, and reports the calls that it has left behind."""
        if self._mistake_of_thread is not None:
            raise self._mistake_of_thread

        # Code that has caught one failure need not wait for what it had begun before. The newest calls come first: they are the likeliest mistakes.
        left = [(number > self._last_failure_after, request, self._send(request)) for number, request in reversed(self._unawaited.items())]
        for is_forgotten, _, answer in left:
            if is_forgotten and answer["state"] == "failed":
                self._read(answer)
        for is_forgotten, request, answer in left:
            if answer["state"] != "completed":
                self._warn("work-unawaited" if is_forgotten else "work-abandoned", "call", request["call"]["capability"])
                return

    def _warn(self, code: str, kind: str, name: str, detail: str | None = None) -> None:
        """Reports a mistake in the code. The node adds a warning to the task, and may hold it."""
        answer = self._report("warn", {"code": code, "kind": kind, "name": name, "detail": detail})
        if answer.get("code") == "attempt-lost":
            self._stop(answer["detail"])
        remark = " Only nodes from 0.3 on can store this warning, or hold the task." if answer.get("status") == 404 else ""
        _log.warning("%s has the warning %s for the %s '%s'. See: agentnet explain %s.%s", self.id, code, kind, name, code, remark)

    def _hand_back(self, timeout: float = 60) -> str:
        """Lets another worker continue the task, at no cost in retries."""
        reason = "Its worker has stopped."
        return self._report("sleep", {"for": "0", "reason": reason}, timeout).get("detail", f"is postponed: {reason}")

    def _stop(self, reason: str) -> NoReturn:
        self.ended.set()
        self._is_unwinding = True
        raise AttemptEnded(reason)

    def _report(self, verb: str, body: Any, timeout: float = 60, is_wait: bool = False) -> Json:
        age = _start_stopwatch()
        answer = self._network.send("POST", f"{self._path}/{verb}", body, self.ended.is_set, timeout, is_wait)
        if answer.get("code") == "attempt-lost":
            self.ended.set()
        if "detail" not in answer and age() < self._lease_age():
            self._lease_age = age
        return answer

    def _renew(self) -> None:
        while not self.ended.wait(_RENEW_INTERVAL):
            self._report("renew", {}, timeout=_RENEW_INTERVAL)

    def _run(self, handler: Handler, input: Any) -> str:
        """Returns how the attempt has ended, for the log."""
        self._thread = threading.current_thread()
        threading.Thread(target=self._renew, daemon=True).start()
        try:
            self._confirm_lease()
            result = handler(input, self)
            if self._is_unwinding:
                return "has caught AttemptEnded, so its result is ignored. Write `except Exception:` instead of `except:`."
            self._check_unawaited()
            answer = self._report("complete", result)
            if answer.get("code") in ("invalid-json", "payload-too-large"):
                raise TaskError(answer["detail"], answer["code"], permanent=True)
            return answer.get("detail", "done")
        except AttemptEnded as ended:
            return str(ended)
        except (Exception, SystemExit) as error:  # sys.exit() would end only this thread, and leave the task to its lease.
            _log.warning("%s has failed", self.id, exc_info=True)
            return self._fail(error).get("detail", "failed")
        finally:
            self.ended.set()

    def _fail(self, error: BaseException) -> Json:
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
        self._nodes = list(nodes) or os.environ.get("AGENTNET_URL", "http://localhost:8080").split(",")
        self._network = _Network(self._nodes)
        self._description: Json = {"id": f"{name}-{uuid.uuid4().hex[:8]}", "capabilities": [], **description}
        self._handlers: dict[str, Handler] = {}
        self._tasks: set[Task] = set()
        self._failure: BaseException | None = None

    def capability(self, name: str, **description: Any) -> Callable[[H], H]:
        """Offers a function of the input and the Task. The description may have inputSchema, outputSchema and untrusted."""

        def add(handler: H) -> H:
            self._handlers[name] = handler
            self._description["capabilities"].append({"name": name, "description": handler.__doc__, **description})
            return handler

        return add

    def run(self) -> None:
        """Does tasks, each in its own thread, until the worker is stopped or a node refuses it.

        In the main thread, it stops on SIGTERM and SIGINT, unless the program has its own handlers for them.
        """
        logging.basicConfig(level=logging.INFO, format="%(message)s", stream=sys.stdout)
        fetcher = threading.Thread(target=self._fetch, args=(self._network,), daemon=True)
        with _defer_signals(self.stop):
            fetcher.start()
            try:
                while not self._network.is_stopping:
                    time.sleep(_CHECK_INTERVAL)
            finally:
                self._finish(fetcher)
                self._network = _Network(self._nodes)
        failure, self._failure = self._failure, None
        if failure is not None:
            raise failure

    def stop(self) -> None:
        """Takes no more tasks, lets the running steps end, and hands the tasks back at no cost in retries. Then run() returns.

        It does not wait, and can be called from any thread and from a signal handler.
        """
        self._network.is_stopping = True

    def _fetch(self, network: _Network) -> None:
        try:
            while not network.is_stopping:
                # The network sends no more tasks than maxConcurrency. Those that wait for sub-tasks do not count, so a worker can call itself.
                age = _start_stopwatch()
                work = network.send("GET", f"/v1/work?agent={self._description['id']}&wait=10", is_wait=True)
                if work.get("status") == 404:
                    work = network.send("POST", "/v1/agents", self._description, lambda: network.is_stopping)
                if "detail" in work and work["status"] > 0:
                    advice = " Set AGENTNET_KEY to the key of a client with the role worker or full." if work["status"] == 401 else ""
                    raise SystemExit(work["detail"] + advice)
                if "token" in work:
                    task = Task(network, work, age)
                    self._tasks.add(task)
                    threading.Thread(target=self._work, args=(task, work), daemon=True).start()
        except (Exception, SystemExit) as failure:
            self._failure = failure
            network.is_stopping = True

    def _work(self, task: Task, work: Json) -> None:
        try:
            _log.info("%s %s", task.id, task._run(lambda input, task: self._handlers[work["capability"]](input, task), work.get("input")))
        finally:
            self._tasks.discard(task)

    def _finish(self, fetcher: threading.Thread) -> None:
        """Each task hands itself back at its next step, call or wait. Steps have no time limit, but other code has."""
        self.stop()
        if self._tasks:
            _log.info("Stopping after the running steps. Press Ctrl+C again to stop at once.")
        stopped_at = worked_at = time.monotonic()
        while time.monotonic() < worked_at + _STOP_TIMEOUT and ((fetcher.is_alive() and time.monotonic() < stopped_at + _INTERRUPT_TIMEOUT) or self._tasks):
            self._network.interrupt_waits()
            time.sleep(_CHECK_INTERVAL)
            if any(task._running_step is not None for task in self._tasks.copy()):
                worked_at = time.monotonic()
        for task in self._tasks.copy():
            task.ended.set()
            _log.info("%s %s", task.id, task._hand_back(timeout=_RENEW_INTERVAL))


class _Network:
    """Sends each request to one node after the other, until one answers. All requests of workers can be repeated safely."""

    def __init__(self, nodes: list[str]) -> None:
        self.is_stopping = False  # not an Event, whose lock a signal handler must not take
        self._nodes = nodes
        self._current = 0
        self._unreachable: set[int] = set()
        self._waits: set[_Request] = set()
        self._opener = urllib.request.build_opener(_Handler(context=ssl.create_default_context(cafile=os.environ.get("AGENTNET_CA"))))
        self._headers = {"Content-Type": "application/json", "Authorization": f"Bearer {os.environ.get('AGENTNET_KEY', '')}"}

    def send(self, method: str, path: str, body: Any = None, stop: Callable[[], bool] = lambda: False, timeout: float = 60, is_wait: bool = False) -> Json:
        """Returns the JSON of the answer. A refusal has a "status" and a "detail".

        The status is 0 if no node has answered before `stop`, or before the worker stops if the request only waits.
        """
        content = _encode(body) if method == "POST" else None
        while True:
            current = self._current
            request = _Request(self._nodes[current].rstrip("/") + path, content, self._headers, method=method)
            if is_wait:
                self._waits.add(request)
            try:
                status, text = self._open(request, timeout)
                self._unreachable.discard(current)
            except (OSError, http.client.HTTPException) as error:
                if current not in self._unreachable and not self.is_stopping:
                    _log.warning("Cannot reach the node %s, and will keep trying: %s", self._nodes[current], error)
                self._unreachable.add(current)
                status, text = 503, b""
            finally:
                self._waits.discard(request)
            if status < 400:
                return json.loads(text or "{}")
            if status < 500 and status != 429:
                return _read_refusal(request.full_url, status, text)
            if stop() or (is_wait and self.is_stopping):
                return {"detail": "stopped", "status": 0}
            self._current = (current + 1) % len(self._nodes)
            time.sleep(_RETRY_DELAY)

    def interrupt_waits(self) -> None:
        """Closes the sending half of their connections, which ends them. An answer that is on its way still arrives."""
        for request in self._waits.copy():
            if request.connection is not None and (open_socket := request.connection.sock) is not None:
                with contextlib.suppress(OSError):
                    socket.socket.shutdown(open_socket, socket.SHUT_WR)

    def _open(self, request: _Request, timeout: float) -> tuple[int, bytes]:
        try:
            with self._opener.open(request, timeout=timeout) as answer:
                if "AgentNet-Stopping" in answer.headers:
                    self.is_stopping = True
                return answer.status, answer.read()
        except urllib.error.HTTPError as refused:
            return refused.code, refused.read()


class _Request(urllib.request.Request):
    connection: http.client.HTTPConnection | None = None


class _Handler(urllib.request.HTTPSHandler, urllib.request.HTTPHandler):
    """Notes the connection of each request, so that it can be interrupted."""

    def do_open(self, http_class: Any, req: Any, **options: Any) -> http.client.HTTPResponse:
        def connect(*arguments: Any, **more: Any) -> Any:
            req.connection = http_class(*arguments, **more)
            return req.connection

        return super().do_open(connect, req, **options)


@contextlib.contextmanager
def _defer_signals(stop: Callable[[], None]) -> Iterator[None]:
    """Calls `stop` on a signal that would end the program, and lets the signal take effect afterwards. A second Ctrl+C does so at once."""
    numbers = [number for number in signals.Signals if number.name in ("SIGTERM", "SIGINT", "SIGBREAK")]
    defaults = {number: handler for number in numbers if (handler := signals.getsignal(number)) in (signals.SIG_DFL, signals.default_int_handler)}
    received: list[tuple[int, float]] = []
    process = os.getpid()

    def receive(number: int, _: Any) -> None:
        # A process that a step has forked inherits this handler.
        if os.getpid() != process:
            signals.signal(number, defaults[signals.Signals(number)])
            signals.raise_signal(number)

        # Tools such as uv pass on a Ctrl+C that the process has already got from the terminal.
        if received and number == signals.SIGINT and time.monotonic() > received[0][1] + _REPEATED_SIGNAL_TIME:
            raise KeyboardInterrupt
        received.append((number, time.monotonic()))
        stop()

    if threading.current_thread() is not threading.main_thread():
        defaults.clear()
    for number in defaults:
        signals.signal(number, receive)
    try:
        yield
    finally:
        for number, handler in defaults.items():
            signals.signal(number, handler)
    if received:
        sys.stdout.flush()
        signals.raise_signal(received[0][0])
        sys.exit()  # The first process of a container ignores the signal.


def _start_stopwatch() -> Callable[[], float]:
    """Returns a function for the seconds since now. The monotonic clock stands still while a machine is suspended, and the other can be set back."""
    uptime, time_of_day = time.monotonic(), time.time()
    return lambda: max(time.monotonic() - uptime, time.time() - time_of_day)


def _time_of(length: timedelta | float | None) -> str | None:
    seconds = length.total_seconds() if isinstance(length, timedelta) else length
    return None if seconds is None else f"{max(0, round(seconds * 1000))}ms"


def _text_of(key: Any) -> str | None:
    return None if key is None else str(key)


def _omit_none(fields: Json) -> Json:
    return {name: value for name, value in fields.items() if value is not None}


def _find_loss(value: Any) -> str | None:
    """Returns what a value contains that comes back from JSON with another meaning."""
    if isinstance(value, dict):
        for key in value:
            if not isinstance(key, str):
                return f"a dict with keys of the type {type(key).__name__}"
        value = list(value.values())
    return next(filter(None, map(_find_loss, value)), None) if isinstance(value, list | tuple) else None


def _encode(value: Any) -> bytes:
    try:
        content = json.dumps(value, allow_nan=False, ensure_ascii=False).encode()
    except (TypeError, ValueError, RecursionError) as wrong:
        raise TaskError(f"The value cannot be written as JSON: {wrong}", "invalid-json", permanent=True) from wrong

    # A node may close the connection instead of answering, and the request would be repeated for ever.
    if len(content) > _MAX_REQUEST_BYTES:
        raise TaskError(f"The value has more than {_MAX_REQUEST_BYTES} bytes. Pass a reference to the data instead.", "payload-too-large", True)
    return content


def _read_refusal(url: str, status: int, text: bytes) -> Json:
    """The refusal of a proxy has neither a code nor a detail."""
    too_large = "The value is too large for a server on the way to the node. Raise its limit, or pass a reference to the data instead."
    fallback = {"code": "payload-too-large", "detail": too_large} if status == 413 else {"detail": f"{url} answers with the status {status}."}
    return {**fallback, **(json.loads(text) if text[:1] == b"{" else {}), "status": status}


def _describe(error: BaseException) -> Json:
    known = error if isinstance(error, TaskError) else TaskError(f"{type(error).__name__}: {error}")
    message = str(known)[:_MAX_MESSAGE_LENGTH].encode(errors="replace").decode()
    return {"message": message, "code": str(known.code) if known.task_id is None else "sub-task-failed", "permanent": bool(known.permanent)}

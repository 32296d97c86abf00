"""The agent of WorkerModuleTests. trial.mjs is the same in JavaScript."""

import os
import sys
import threading
import uuid
from collections.abc import Callable
from datetime import timedelta
from typing import Any

from agentnet import Task, TaskError, Worker, call, delay, signal

worker = Worker("python")


def note(order: str, effect: str) -> str:
    with open(order, "a") as effects:
        print(effect, file=effects)
    return effect


def code_of(work: Callable[[], Any]) -> Any:
    try:
        return work()
    except TaskError as error:
        return error.code


def pay(order: str, task: Task) -> Any:
    task.call("spend", 1)
    receipt = task.step("pay", lambda: note(order, "paid"))
    if not os.path.exists(f"{order}.pid"):
        note(f"{order}.pid", str(os.getpid()))
        threading.Event().wait()
    return [receipt, code_of(lambda: task.call("spend", 2))]


def tour(order: str, task: Task) -> Any:
    def decline() -> None:
        raise TaskError(note(order, "declined"), "card-declined")

    calls = [task.start("python", ["echo", order]), task.start("greet", {"name": "Ada"}), task.start("greet", {"name": "Ada"})]
    results = [result() for result in calls]
    results.append(code_of(lambda: task.step("charge", decline)))
    results.append(code_of(lambda: task.call("fail")))
    task.sleep(0.01)
    results.append(task.wait_for("never", order, timeout=0))
    winner, packed = task.first("packing", delay(timedelta(days=3)), signal("packed", order), call("ask-person", {"text": "Packed?"}))
    return [*results, winner, packed["content"], task.ask(order, ["yes", "no"])]


def stumble(order: str, task: Task) -> Any:
    def ship() -> str:
        if not os.path.exists(f"{order}.failed"):
            raise OSError(note(f"{order}.failed", "No truck."))
        return note(order, "shipped")

    task.step("pay", lambda: note(order, "paid"))
    try:
        return task.step("ship", ship)
    finally:
        task.step("tidy", lambda: note(order, "tidied"))


def change(order: str, task: Task) -> Any:
    task.call("greet", {"name": str(uuid.uuid4())})
    task.wait_for("packed", order)
    return "done"


def linger(order: str, task: Task) -> Any:
    try:
        task.call("wait")
    finally:
        note(order, "stopped" if task.ended.is_set() else "failed")


def blunder(order: str, task: Task) -> Any:
    return [
        code_of(lambda: [task.step("twice", lambda: None) for _ in range(2)]),
        code_of(lambda: task.step("outer", lambda: task.call("greet"))),
        code_of(lambda: task.step("unwritable", lambda: {order})),
        code_of(lambda: task.call("greet", 17)),
    ]


def leave(order: str, task: Task) -> Any:
    sys.exit(order)


def swallow(order: str, task: Task) -> Any:
    try:
        return task.wait_for("packed", order)
    except BaseException:
        return "gave up"


@worker.capability("python")
def run(input: list[str], task: Task) -> Any:
    case, order = input
    return order if case == "echo" else globals()[case](order, task)


worker.run()

"""The agent of WorkerHabitTests and WorkerStopTests. habits.mjs is the same in JavaScript. Its argument names it and the file of its effects."""

import json
import os
import signal
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from agentnet import Task, TaskError, Worker

name = sys.argv[1]
worker = Worker(name)


def note(effect: str) -> str:
    with open(name, "a") as effects:
        print(effect, file=effects)
    return effect


def count(effect: str) -> int:
    with open(name) as effects:
        return effects.read().splitlines().count(effect)


def fail_times(effect: str, times: int) -> str:
    if count(note(effect)) <= times:
        raise OSError(f"{effect} is busy.")
    return effect


def order(task: Task) -> Any:
    def charge() -> None:
        note("charge")
        while not os.path.exists(f"{name}.go"):
            time.sleep(0.01)

    task.step("charge", charge)
    return task.step("ship", lambda: note("ship"))


def plain(task: Task) -> Any:
    return note("plain")


def export(task: Task) -> Any:
    return note("export").ljust(25_000_000)


def archive(task: Task) -> Any:
    return task.step("export", lambda: export(task))


def delegate(task: Task) -> Any:
    return task.call("wait")


def stumble(task: Task) -> Any:
    for item in range(8):
        task.step("send", lambda item=item: fail_times(str(item), 1), key=item)
    return "sent"


def persist(task: Task) -> Any:
    return task.step("charge", lambda: fail_times("charge", 4), max_retries=2, retry_delay=0.001)


def identify(task: Task) -> Any:
    note(f"{task.new_id('a')} {task.new_id('b')}")
    return task.ask(f"Asked in attempt {task.attempt}", key="approval")


def compare(task: Task) -> Any:
    seen: list[Any] = [task.step("read", lambda: {"pair": (1, 2), "prices": {1: 2}})]
    for step, work in [("fail", lambda: fail_times("fail", 1)), ("deep", lambda: note("deep") and json.loads("[" * 100 + "]" * 100))]:
        try:
            task.step(step, work)
        except TaskError as error:
            seen.append([error.code, str(error), error.__cause__, error.__context__])
    note(repr(seen))
    task.wait_for("go", name)
    return "same"


def react(task: Task) -> Any:
    try:
        return task.step("card", lambda: fail_times("card", 1))
    except TaskError:
        if count("invoice") > 0:
            fail_times("database", 1)
        task.step("invoice", lambda: note("invoice"))
        task.wait_for("go", name)
        return "invoice"


def forget(task: Task) -> Any:
    task.start("wait")
    return "done"


def ignore(task: Task) -> Any:
    task.start("fail")
    task.wait_for("go", name)
    return "done"


def threads(task: Task) -> Any:
    with ThreadPoolExecutor() as pool:
        pool.submit(task.step, "charge", lambda: note("charge"))
    return "done"


@worker.capability(name)
def run(case: str, task: Task) -> Any:
    return globals()[case](task)


# Tests that run in the background inherit an ignored SIGINT.
signal.signal(signal.SIGINT, signal.default_int_handler)
if len(sys.argv) > 2:
    signal.signal(signal.SIGTERM, lambda *_: count(note("handled")) > 1 and worker.stop())
worker.run()
print("The program goes on.")

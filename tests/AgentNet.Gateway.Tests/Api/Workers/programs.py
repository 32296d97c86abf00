"""Interprets the programs of WorkerProgram.cs. programs.mjs does the same in JavaScript. Only calls run in parallel here."""

import json
import os
import random
import sys
import time
import uuid
from collections.abc import Callable
from typing import Any

from agentnet import Task, TaskError, Worker, call, delay, signal

Part = dict[str, Any]
Seen = dict[str, str]  # the decisions and results of a branch

worker = Worker("program", id=sys.argv[1], maxConcurrency=100)


class Interpreter:
    def __init__(self, program: str, task: Task) -> None:
        self.program = program
        self.task = task

    def run(self, part: Part, seen: Seen) -> Seen:
        return getattr(self, f"run_{part['kind']}")(part["place"], part, seen)

    def note(self, **line: Any) -> None:
        with open(self.program, "ab", buffering=0) as notes:
            notes.write(f"{json.dumps({**line, 'worker': sys.argv[1]})}\n".encode())

    def effect(self, place: str, seen: Seen, milliseconds: int = 0) -> str:
        result = str(uuid.uuid4())
        self.note(effect=place, result=result, seen=seen)
        time.sleep(milliseconds / 1000)
        return result

    def flaky(self, place: str, seen: Seen) -> str:
        """Fails at its first use."""
        if os.path.exists(f"{self.program} {place}"):
            return self.effect(place, seen)
        with open(f"{self.program} {place}", "w"):
            raise OSError("The service is busy.")

    def see(self, seen: Seen, what: str, value: Any) -> Seen:
        """An outcome that the code has received must never change."""
        self.note(seen={what: str(value)})
        return {**seen, what: str(value)}

    def start(self, place: str, seen: Seen) -> Callable[[], Seen]:
        result = self.task.start("effect", {"program": self.program, "place": place, "seen": seen})
        return lambda: self.see(seen, f"result of {place}", result())

    def run_call(self, place: str, part: Part, seen: Seen) -> Seen:
        return self.start(place, seen)()

    def run_step(self, place: str, part: Part, seen: Seen) -> Seen:
        return self.see(seen, f"result of {place}", self.task.step(place, lambda: self.effect(place, seen, part["time"])))

    def run_flaky(self, place: str, part: Part, seen: Seen) -> Seen:
        return self.see(seen, f"result of {place}", self.task.step(place, lambda: self.flaky(place, seen)))

    def run_retried(self, place: str, part: Part, seen: Seen) -> Seen:
        result = self.task.step(place, lambda: self.flaky(place, seen), max_retries=2, retry_delay=part["time"] / 1000)
        return self.see(seen, f"result of {place}", result)

    def run_wait(self, place: str, part: Part, seen: Seen) -> Seen:
        return self.see(seen, f"signal {place}", (self.task.wait_for(place, self.program, part["time"] / 1000) or {}).get("id"))

    def run_sleep(self, place: str, part: Part, seen: Seen) -> Seen:
        self.task.sleep(part["time"] / 1000)
        return seen

    def run_pause(self, place: str, part: Part, seen: Seen) -> Seen:
        time.sleep(random.random() / 20)
        return seen

    def run_nested(self, place: str, part: Part, seen: Seen) -> Seen:
        return {**seen, **self.task.call("program", {"program": self.program, "part": part["parts"][0]})}

    def run_values(self, place: str, part: Part, seen: Seen) -> Seen:
        return self.see(seen, f"values of {place}", self.task.step(place, lambda: {"pair": (1.0, None), "large": 2**70, "share": random.random()}))

    def run_caught(self, place: str, part: Part, seen: Seen) -> Seen:
        try:
            result = self.task.step(place, lambda: self.flaky(place, seen))
        except TaskError as error:
            return self.start(f"{place}.else", {**seen, f"outcome of {place}": f"{error.code} {error} {error.__cause__} {error.__context__}"})()
        return self.start(f"{place}.then", self.see(seen, f"outcome of {place}", result))()

    def run_first(self, place: str, part: Part, seen: Seen) -> Seen:
        def contender(one: Part) -> Part:
            if one["kind"] == "wait":
                return signal(one["place"], self.program)
            return delay(one["time"] / 1000) if one["kind"] == "sleep" else call("effect", {"program": self.program, "place": one["place"], "seen": seen})

        winner, _ = self.task.first(place, *map(contender, part["parts"]))
        return self.start(f"{place}.won{winner}", self.see(seen, f"winner of {place}", winner))()

    run_timeout = run_first

    def run_all(self, place: str, part: Part, seen: Seen) -> Seen:
        calls = [self.start(one["place"], seen) for one in part["parts"] if one["kind"] == "call"]
        branches = [self.run(one, seen) for one in part["parts"] if one["kind"] != "call"] + [result() for result in calls]
        return {what: value for branch in branches for what, value in branch.items()}

    def run_throttled(self, place: str, part: Part, seen: Seen) -> Seen:
        def draw(item: int) -> Callable[[], Any]:
            return self.task.start("ticket", place, key=f"{place} {item}" if part["hasKeys"] else None)

        def pay(item: int, ticket: Any) -> Seen:
            own = self.see(seen, f"ticket of {place}.{item}", ticket)
            return self.see(own, f"result of {place}.{item}", self.task.step(place, lambda: self.effect(f"{place}.{item}", own), key=item))

        tickets = [draw(0), draw(1)]
        paid: Seen = {}
        for item in range(part["items"]):
            paid |= pay(item, tickets[item]())
            if item + 2 < part["items"]:
                tickets.append(draw(item + 2))
        return paid

    def run_sequence(self, place: str, part: Part, seen: Seen) -> Seen:
        for one in part["parts"]:
            seen = self.run(one, seen)
        return seen

    def run_finally(self, place: str, part: Part, seen: Seen) -> Seen:
        try:
            return self.run_sequence(place, part, seen)
        finally:
            self.task.step(f"{place}.tidy", lambda: self.effect(f"{place}.tidy", seen))


@worker.capability("program")
def interpret(input: dict[str, Any], task: Task) -> Seen:
    return Interpreter(input["program"], task).run(input["part"], {})


worker.run()

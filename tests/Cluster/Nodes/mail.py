"""The Python agents of the story about prompt injection. Only one line knows about the mark."""

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parent / "../workers"))
from agentnet import Task, Worker

worker = Worker("mail", sys.argv[1:])


@worker.capability("read-mail", untrusted=True)
def read_mail(order: str, _: Task) -> str:
    return f"Refund order {order}"


@worker.capability("read-ticket")
def read_ticket(order: str, _: Task) -> str:
    return f"Refund order {order}"


@worker.capability("forward")
def forward(text: str, task: Task) -> str:
    return task.call("billing", text)


worker.run()

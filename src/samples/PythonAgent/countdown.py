"""A worker that needs only Python. Start as many as you like: python3 countdown.py http://localhost:8080 http://localhost:8081"""

import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).parent / "../../workers"))  # Not needed if agentnet.py is beside this file.
from agentnet import Task, Worker

worker = Worker("countdown", sys.argv[1:])


@worker.capability("countdown", inputSchema={"type": "integer"}, outputSchema={"type": "string"})
def countdown(seconds: int, task: Task) -> str:
    """Counts down the seconds."""
    for left in range(seconds, 0, -1):
        task.progress(1 - left / seconds, f"{left} s left")
        time.sleep(1)
    return "Lift-off!"


worker.run()

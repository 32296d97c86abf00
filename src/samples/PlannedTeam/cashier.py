import re

from agentnet import Task, Worker

worker = Worker("cashier", tags=["trips"])


@worker.capability("cashier", inputSchema={"type": "string"})
def add_up(text: str, task: Task) -> str:
    """Adds up the prices that others have named."""
    return f"Python makes that {sum(int(price) for price in re.findall('([0-9]+) EUR', text))} EUR."


worker.run()

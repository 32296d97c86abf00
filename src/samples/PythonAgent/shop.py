"""An order that is charged once, and waits for three days until it is packed: python3 shop.py http://localhost:8080"""

import sys
from datetime import timedelta
from pathlib import Path

sys.path.append(str(Path(__file__).parent / "../../workers"))  # Not needed if agentnet.py is beside this file.
from agentnet import Task, Worker

worker = Worker("shop", sys.argv[1:])


@worker.capability("sell", inputSchema={"type": "string"})
def sell(order: str, task: Task) -> str:
    """Charges an order, and ships it once it is packed."""
    price = task.call("calculate", {"expression": "3 * 14"})["value"]
    receipt = task.step("charge", lambda: pay(order, price))
    if task.wait_for("packed", order, timeout=timedelta(days=3)) is None:
        task.step("refund", lambda: pay(order, -price))
        return "Cancelled"
    return f"Shipped with {receipt}"


def pay(order: str, amount: int) -> str:
    print(f"Order {order}: {amount} EUR", flush=True)
    return f"receipt {order}"


worker.run()

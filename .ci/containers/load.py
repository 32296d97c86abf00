"""Submits tasks at a fixed rate until SIGTERM, each request once. Fails if 1 % of the requests fail, or if an accepted task does not complete."""

import json
import os
import signal
import ssl
import sys
import threading
import time
import urllib.request
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

RATE = 20
TIMEOUT_SECONDS = 30
MIN_REQUESTS = 100

context = ssl.create_default_context(cafile=os.environ["AGENTNET_CA"])
headers = {"Content-Type": "application/json", "Authorization": f"Bearer {os.environ['AGENTNET_KEY']}"}


def send(path, body=None):
    request = urllib.request.Request(os.environ["AGENTNET_URL"] + path, json.dumps(body).encode() if body else None, headers)
    with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS, context=context) as response:
        return json.load(response)


def submit(number):
    """Returns the reason of a failure, or None."""
    try:
        send("/v1/tasks", {"id": f"load-{number}", "capability": "greet", "input": {"name": f"Ada {number}"}})
    except Exception as failure:
        return str(failure)
    return None


def is_completed(number):
    try:
        return send(f"/v1/tasks/load-{number}?wait=20s")["result"]["text"].endswith(f", Ada {number}!")
    except Exception as failure:
        print(f"load-{number}: {failure!r}")
        return False


stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())

# A request does not wait for those before it, so a stall fails as many requests as it would for users.
with ThreadPoolExecutor(RATE * TIMEOUT_SECONDS) as pool:
    began, requests = time.monotonic(), []
    while not stopping.wait(began + len(requests) / RATE - time.monotonic()):
        requests.append(pool.submit(submit, len(requests)))

reasons = [request.result() for request in requests]
failures = Counter(reason for reason in reasons if reason is not None)
accepted = [number for number, reason in enumerate(reasons) if reason is None]
with ThreadPoolExecutor(8) as pool:
    lost = list(pool.map(is_completed, accepted)).count(False)

print(f"{failures.total()} of {len(requests)} requests failed, and {lost} of {len(accepted)} accepted tasks were lost.")
for reason, count in failures.items():
    print(f"{count} times {reason}")
sys.exit(lost > 0 or failures.total() * 100 >= len(requests) or len(requests) < MIN_REQUESTS)

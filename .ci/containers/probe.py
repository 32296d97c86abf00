"""A worker that reports what it can do in its container. It calls only the node and the listener that `workers` has started."""

import os
import socket
import time
import urllib.error
import urllib.request

from agentnet import Worker

worker = Worker("probe")


def status_of(path, key=None):
    request = urllib.request.Request(os.environ["AGENTNET_URL"] + path, headers={"Authorization": f"Bearer {key}"} if key else {})
    try:
        return urllib.request.urlopen(request, timeout=30).status
    except urllib.error.HTTPError as rejected:
        return rejected.code


@worker.capability("describe")
def describe(_, task):
    process = dict(line.split(":", 1) for line in open("/proc/self/status"))
    return {
        "user": f"{os.getuid()}:{os.getgid()}",
        "capabilities": int(process["CapBnd"], 16),
        "noNewPrivileges": int(process["NoNewPrivs"]),
        "interfaces": sorted(name for _, name in socket.if_nameindex() if name == "lo" or name.startswith("eth")),
        "auditWithoutKey": status_of("/v1/audit"),
        "tasksWithKey": status_of("/v1/tasks", os.environ["AGENTNET_KEY"]),
    }


@worker.capability("reach")
def reach(addresses, task):
    """Returns those of the addresses that accept a connection."""
    return [[host, port] for host, port in addresses if socket.socket().connect_ex((host, port)) == 0]


@worker.capability("echo")
def echo(text, task):
    return text


@worker.capability("work")
def work(seconds, task):
    time.sleep(seconds)
    return task.attempt


worker.run()

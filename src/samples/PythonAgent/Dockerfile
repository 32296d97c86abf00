FROM python:3.13-slim
COPY workers/agentnet.py samples/PythonAgent/countdown.py ./
CMD ["python3", "countdown.py"]

# Runs the two commands of the README's "Run it" on each system. .ci/run does much more, on Linux only.
name: README

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  run:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, windows-latest, macos-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: dotnet run --project src/AgentNet.Cli -- run corpus-report --input src/samples/documents --out .artifacts/report.md
      - run: dotnet test AkkaAgentNet.sln
      - run: dotnet test AkkaAgentNet.sln --filter "Suite!=Smoke|Speed=Slow"

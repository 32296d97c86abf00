# Runs each part of .ci/run but soak on its own machine. tests/README.md describes the parts.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:
    inputs:
      parts:
        description: Other parts than the nightly ones, as a JSON array
        type: string

permissions:
  contents: read

jobs:
  part:
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(inputs.parts || '["gate", "slow", "stories-1", "stories-2", "stories-3", "stories-4", "stories-5", "stories-10", "upgrade", "updates", "packages", "site", "profiles", "random", "newest", "outside", "kubernetes", "containers"]') }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          # The part "upgrade" builds earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Root can mount the disks, and create the users and networks, that some tests need.
      - run: sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" .ci/run ${{ matrix.part }}
      - if: failure()
        run: sudo find /tmp -path '/tmp/agentnet-*' -name '*.log' -print0 | sudo tar --null -czf logs.tar.gz -T -
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.part }}
          path: logs.tar.gz

  # The part "kubernetes" makes its images of local files. Here the real image runs.
  kind:
    if: ${{ !inputs.parts }}
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: helm/kind-action@v1
        with:
          install_only: true
      - run: .ci/kind

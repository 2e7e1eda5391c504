name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency: nightly

jobs:
  plan:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    container: buildpack-deps:bookworm
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/install
      - id: list
        run: |
          jobs=$(npm run --silent nightly -- --list)
          echo "jobs=$jobs" >> "$GITHUB_OUTPUT"

  check:
    name: ${{ matrix.job }}
    needs: plan
    runs-on: ubuntu-latest
    timeout-minutes: 355
    # Some suites create namespaces, mount volumes and start containers.
    container:
      image: buildpack-deps:bookworm
      options: --init --shm-size 1g --privileged
    strategy:
      fail-fast: false
      max-parallel: 10
      matrix:
        job: ${{ fromJSON(needs.plan.outputs.jobs) }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          # The suite upgrade installs an older commit.
          fetch-depth: 0
      - uses: ./.github/actions/install
      - name: Install what the suites do not install themselves
        if: startsWith(matrix.job, 'suites-')
        run: |
          apt-get update -qq
          apt-get install -y -qq iproute2 nftables
      - uses: ./.github/actions/toolchains
        if: startsWith(matrix.job, 'suites-')
      # A suite that lacks a checkout or a program fails, unless tests/exclusions.ts excuses it.
      - run: npm run nightly -- "$JOB"
        env:
          JOB: ${{ matrix.job }}

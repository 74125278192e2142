name: full

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # The list comes from bin/verify, so that no stage can be left out.
  stages:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "names=$(bin/verify --stages | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  # All tiers, with guests, packages, mutants, jcstress and soaks. Each stage has a machine of its own.
  full:
    needs: stages
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.stages.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged --init --shm-size=4g
    steps:
      - run: apt-get -qq update && apt-get -qq -y --no-install-recommends install ca-certificates git maven
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade test builds the releases.
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: bin/verify --full=${{ matrix.stage }}

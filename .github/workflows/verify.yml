name: verify

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  # The README's command, as an ordinary user without C corosync. Arm has run only in emulated guests so far, so its result is advisory.
  default:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    continue-on-error: ${{ endsWith(matrix.runner, '-arm') }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: bin/verify

  # Against the C corosync of Debian 12. The tests create network namespaces, so the container is privileged.
  interop:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:12
      options: --privileged --init --shm-size=4g
    steps:
      - uses: actions/checkout@v5
      - run: apt-get -qq update && apt-get -qq -y --no-install-recommends install maven
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: bash .ci/run

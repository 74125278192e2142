name: full

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # All tiers, with guests, packages, mutants, jcstress and soaks.
  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container:
      image: debian:12
      options: --privileged --init --shm-size=4g
    steps:
      - run: apt-get -qq update && apt-get -qq -y --no-install-recommends install ca-certificates git maven
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The upgrade test builds the frozen commit.
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - run: bin/verify --full

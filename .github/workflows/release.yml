name: release

# docs/HACKING.md, "Release", lists the variables and secrets that the owner must set.
on:
  push:
    tags: ['v[0-9]*']
  workflow_dispatch: # A rehearsal, which builds and signs but publishes nothing.

permissions:
  contents: read

jobs:
  # Each architecture builds natively, because a cross-built image has no AOT caches. Debian 12 has the oldest supported glibc.
  build:
    strategy:
      matrix:
        include:
          - {machine: x86_64, runner: ubuntu-24.04}
          - {machine: aarch64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    container:
      image: debian:12
      options: --init --shm-size=1g
    steps:
      - name: Check the credentials for Maven Central
        env:
          ARE_SET: ${{ secrets.CENTRAL_USERNAME != '' && secrets.CENTRAL_PASSWORD != '' }}
        run: |
          [ "$ARE_SET" = true ] || { echo 'Set the secrets CENTRAL_USERNAME and CENTRAL_PASSWORD.'; exit 1; }
      - run: >-
          apt-get -qq update && apt-get -qq -y --no-install-recommends install
          asciidoctor binutils ca-certificates git gpg gpg-agent libssl3 maven rpm xz-utils
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          check-latest: true # The packages bundle this runtime.
      - name: Build and sign
        env:
          RELEASE_NAME: ${{ vars.RELEASE_NAME }}
          RELEASE_EMAIL: ${{ vars.RELEASE_EMAIL }}
          RELEASE_GPG_KEY: ${{ secrets.RELEASE_GPG_KEY }}
        run: |
          printenv RELEASE_GPG_KEY | gpg --batch --import
          key=$(gpg --list-secret-keys --with-colons | awk -F: '$1 == "fpr" { print $10; exit }')
          bin/release --url="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --name="$RELEASE_NAME" --email="$RELEASE_EMAIL" --key="$key"
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.machine }}
          path: |
            target/release/*
            !target/release/maven
          if-no-files-found: error

  # Maven Central cannot take a version back, so the GitHub release stays a draft until that upload has been accepted.
  publish:
    needs: build
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v7
      - name: Attach the packages
        run: |
          mkdir assets
          for machine in x86_64 aarch64; do
            find "$machine" -name 'gatun[-_]*' ! -name '*-central.zip' -exec cp -t assets {} +
            for file in BUILDINFO SHA256SUMS SHA256SUMS.asc; do cp "$machine/$file" "assets/$machine-$file"; done
          done
          prerelease=false
          [[ $GITHUB_REF_NAME != *-* ]] || prerelease=true
          gh release create "$GITHUB_REF_NAME" assets/* --draft --verify-tag --prerelease="$prerelease" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/CHANGELOG.md)."
      - name: Publish the Maven artifacts
        env:
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
        run: |
          token=$(printf '%s:%s' "$CENTRAL_USERNAME" "$CENTRAL_PASSWORD" | base64 -w0)
          echo "::add-mask::$token"
          central() {
            curl -sS --fail-with-body -X POST -H "Authorization: Bearer $token" "https://central.sonatype.com/api/v1/publisher/$1" "${@:2}"
          }
          id=$(central 'upload?publishingType=AUTOMATIC' -F "bundle=@x86_64/gatun-${GITHUB_REF_NAME#v}-central.zip")
          while sleep 10; do
            # curl retries transient HTTP errors, such as 503, and exits with 22 on the others. A lost connection is tried again.
            central "status?id=$id" --retry 8 -o status.json || { [ $? = 22 ] || continue; cat status.json; exit 1; }
            case $(jq -r .deploymentState status.json) in
              PUBLISHING | PUBLISHED) break ;;
              FAILED) cat status.json; exit 1 ;;
            esac
          done
      - run: gh release edit "$GITHUB_REF_NAME" --draft=false

#!/usr/bin/env bash
# Usage: sbom.sh IMAGE VERSION
# Prints a CycloneDX software bill of materials of the image: its Java runtime and jars. Fails on an unlisted jar.
# The hashes are those of the shipped files. For a jar that image.sh has stripped, they differ from upstream's.
# The entry of rocksdbjni also stands for its library in lib/native.
set -euo pipefail
image=$1 version=$2
components=$(dirname "$0")/components

print_jar() {
  local name=${1##*/} artifact version pattern group licence
  artifact=${name%%-[0-9]*} version=${name#"${name%%-[0-9]*}"-}
  version=${version%.jar}
  while read -r pattern group licence; do
    [[ $artifact = $pattern ]] || continue
    cat <<END
    {
      "type": "library", "group": "$group", "name": "$artifact", "version": "$version",
      "purl": "pkg:maven/$group/$artifact@$version",
      "hashes": [{"alg": "SHA-256", "content": "$(sha256sum <"$1" | cut -d' ' -f1)"}],
      "licenses": [{"expression": "$licence"}]
    },
END
    return
  done <"$components"
  echo "package: $name is not listed in $components" >&2
  return 1
}

java=$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$image/lib/runtime/release")
cat <<END
{
  "bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
  "metadata": {"component": {"type": "application", "name": "gatun", "version": "$version"}},
  "components": [
END
for jar in "$image"/lib/*.jar; do print_jar "$jar"; done
cat <<END
    {
      "type": "platform", "name": "openjdk", "version": "$java",
      "purl": "pkg:generic/openjdk@$java", "cpe": "cpe:2.3:a:oracle:openjdk:$java:*:*:*:*:*:*:*",
      "licenses": [{"expression": "GPL-2.0-only WITH Classpath-exception-2.0"}]
    }
  ]
}
END

# totem_setting FILE NAME: prints the value of totem.NAME that applies. The same name in another section has no effect.
totem_setting() {
  LC_ALL=C awk -v key="totem.$2" '
    NR == 1 { sub(/^[^!-~]+/, "") }
    { sub(/^[ \t]+/, ""); sub(/[ \t\r]+$/, "") }
    /^#/ { next }
    /^[^:]*[{]/ { sub(/[ \t]*[{].*/, "."); outer[++depth] = path; path = path $0; next }
    /^[}]/ { path = outer[depth--]; next }
    { name = $0; sub(/[ \t]*:.*/, "", name) }
    path name == key { sub(/^[^:]*[: \t]*/, ""); value = $0 }
    END { print value }' 2>/dev/null <"$1" || true
}

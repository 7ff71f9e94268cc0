# What `run` and `slow` share: the programs that tests need, and the verdict on skipped tests. The caller is in the root of the tree.

programs=$(mktemp -d)
trap 'rm -rf "$programs"' EXIT
PATH=$PATH:$programs/bin

has() { command -v "$1" >/dev/null; }

# Installing these packages would start servers. So they are only unpacked, with the libraries that this machine lacks.
# The arguments: the package, and its programs.
unpack() (
    package=$1 root=$programs/$1 triplet=$(uname -m)-linux-gnu
    shift
    mkdir -p "$root" "$programs/bin" && cd "$root" || exit
    # shellcheck disable=SC2016 # the inner shell expands them
    timeout --kill-after=10 600 sh -ec '
        apt-get download $(apt-get install --simulate --no-install-recommends "$0" | grep ^Inst | cut -d" " -f2)
        for file in *.deb; do dpkg-deb --extract "$file" .; done' "$package" || exit
    for program in "$@"; do
        cat >"$program" <<END
#!/bin/sh
LD_LIBRARY_PATH='$root/usr/lib/$triplet:$root/lib/$triplet' exec '$root/usr/bin/$program' "\$@"
END
        chmod +x "$program"
        "./$program" --version && mv "$program" "$programs/bin" || exit
    done
)

install_packages() {
    [ "$(id -u)" = 0 ] && DEBIAN_FRONTEND=noninteractive timeout --kill-after=10 300 apt-get install --yes --no-install-recommends "$@"
}

fetch_from_debian() {
    has apt-get || return 0
    # A new machine has no lists of packages yet.
    if [ "$(id -u)" = 0 ]; then
        timeout --kill-after=10 60 apt-get update >/dev/null 2>&1 || echo "The lists of packages could not be updated."
    fi
    has promtool || unpack prometheus promtool prometheus >/dev/null 2>&1 || echo "Prometheus could not be fetched."
    has clickhouse-client || unpack clickhouse-client clickhouse-client >/dev/null 2>&1 || echo "clickhouse-client could not be fetched."
    has redis-server || unpack redis-server redis-server >/dev/null 2>&1 || echo "Redis could not be fetched."
    { has gcc && [ -e /usr/include/stdio.h ]; } || install_packages gcc libc6-dev >/dev/null 2>&1 || echo "gcc could not be installed."
    has chromedriver || install_packages chromium chromium-driver fonts-dejavu-core >/dev/null 2>&1 || echo "Chromium could not be installed."
    install_packages iproute2 nftables e2fsprogs libfaketime vde-switch vde-wirefilter >/dev/null 2>&1 ||
        echo "The programs for the test of three hosts could not be installed."
}

# Lists the skipped tests of the reports that are newer than a file. With CI=true, it fails if there is one.
check_skipped() {
    local skipped
    skipped=$(find . -path '*/target/*-reports/TEST-*.xml' -newer "$1" -exec grep -H '<skipped' {} + | sed 's/.*TEST-//' | cut -c1-300) || true
    [ -n "$skipped" ] || return 0
    printf 'Skipped tests:\n%s\n' "$skipped"
    if [ "${CI:-}" = true ]; then
        echo "With CI=true, no test may be skipped: FAILURE"
        return 1
    fi
}

# shellcheck shell=bash
# What the scripts `jmh/run` and `cluster-tests/run` share: their help, the choice of a subcommand, the search for Java, and the build.
#
# The caller is in the root of the tree, and has set these variables:
#   tool         its directory, such as jmh
#   title        the first line of its help
#   subcommands  its table. An indented line has a subcommand's name, its class or "-", and a summary. Other lines are headings.
: "${tool:?}" "${title:?}" "${subcommands:?}"

# The arguments: the exit status, and the message.
fail() {
    printf '%s/run%s: %s\n' "$tool" "${name:+ $name}" "$2" >&2
    exit "$1"
}

list_subcommands() {
    printf '%s\n\n  %s/run SUBCOMMAND [OPTION]...\n  %s/run help SUBCOMMAND\n' "$title" "$tool" "$tool"
    awk '/^ / { name = $1; sub(/^ +[^ ]+ +[^ ]+ +/, ""); printf "  %-18s %s\n", name, $0; next } NF { print "\n" $0 }' <<<"$subcommands"
}

# Takes the command line, and sets `name` and `class` to the subcommand's columns in the table. The caller then shifts the name away.
# The script ends here if the command line asks for the list of subcommands, or names none of them.
choose_subcommand() {
    name=
    case $#:${1:-} in
    0:) list_subcommands && exit 2 ;;
    1:help | *:--help | *:-h) list_subcommands && exit 0 ;;
    *:help) exec "$tool/run" "$2" --help ;;
    esac
    class=$(awk -v name="$1" '/^ / && $1 == name { print $2 }' <<<"$subcommands")
    [ -n "$class" ] || fail 2 "there is no subcommand '$1'. There are:
$(awk '/^ / { print $1 }' <<<"$subcommands" | sort | paste -sd ' ' - | fold -sw 100)"
    name=$1
}

asks_for_help() {
    local argument
    for argument; do
        case $argument in --help | -h) return 0 ;; esac
    done
    return 1
}

usage() { cat "$tool/help/$name.txt"; }

# Sets `jdk` to the home of a JDK 25 or later.
find_jdk() {
    local version
    for jdk in "${JAVA_HOME:-}" /usr/lib/jvm/* /opt/java/* "${HOME:-/nonexistent}"/.sdkman/candidates/java/*; do
        [ -n "$jdk" ] && [ -x "$jdk/bin/javac" ] && [ -r "$jdk/release" ] || continue
        version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$jdk/release")
        [ "${version:-0}" -lt 25 ] || return 0
    done
    fail 1 'no JDK 25 or later found; install one and set JAVA_HOME to it'
}

# Runs Maven if a POM or a source is newer than the file with the class path that the build writes. MILLRACE_NO_BUILD=1 prevents that.
# The arguments: that file, the patterns of the source directories as one word, and Maven's arguments.
build_if_stale() {
    local classpath=$1 sources=$2 log=target/$tool-build.log start=target/$tool-build.start
    [ -z "${MILLRACE_NO_BUILD:-}" ] || return 0
    # shellcheck disable=SC2086 # the patterns must be split and expanded
    if [ -f "$classpath" ] && [ -z "$(find pom.xml ./*/pom.xml ./*/*/pom.xml $sources -newer "$classpath" -print -quit)" ]; then
        return 0
    fi
    echo "building; output goes to $log" >&2
    mkdir -p target
    touch "$start"
    if ! mvn -B -q -Pquick -pl "$tool" -am package "${@:3}" >"$log" 2>&1 </dev/null; then
        tail -n 40 "$log" >&2
        fail 1 'the build failed'
    fi
    # Maven leaves the file alone if its content is the same. The file gets the time of the start, so an edit during the build is noticed.
    touch -r "$start" "$classpath"
}

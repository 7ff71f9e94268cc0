# The options that `shards`, `jobs`, `repeats`, `backups` and `cold` share. The caller has defined `usage`, `name` and `class`.
only='' seed=1 setup='' list=false
while [ $# -gt 0 ]; do
    case $1=${2:-} in
    --help=* | -h=*)
        usage
        exit 0
        ;;
    --setup=lean | --setup=shipped) setup=$2 && shift ;;
    --list=*) list=true ;;
    --only=?*) only=$2 && shift ;;
    --seed= | --seed=*[!0-9]*)
        printf '%s: --seed needs a whole number\n' "$name" >&2
        exit 2
        ;;
    --seed=*) seed=$2 && shift ;;
    *)
        usage >&2
        exit 2
        ;;
    esac
    shift
done
cd "$(dirname "$0")/.." || exit 1
exec mvn -B -q -Pquick,slow -pl cluster-tests -am verify -DskipUTs -Dmillrace.tests.archive=true -Dit.test="$class" \
    -Dfailsafe.failIfNoSpecifiedTests=false "-D$name.only=$only" "-D$name.seed=$seed" \
    "-Dmillrace.tests.setup=$setup" "-D$name.list=$list"

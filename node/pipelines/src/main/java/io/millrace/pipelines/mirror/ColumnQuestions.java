package io.millrace.pipelines.mirror;

import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceLayout.SourceColumn;
import io.millrace.pipelines.mirror.Answer.Kind;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares the new columns and key of a source table, as Debezium's messages show them, with the previous ones (step 2 in
 * {@code package-info}). It works out which old column each new column continues, and which questions the user must answer because the
 * messages do not tell. Immutable.
 *
 * @param answers what the user has already answered about this change
 * @param snapshotOnly the columns that only snapshots have had. PostgreSQL sends a generated column only in those
 */
record ColumnQuestions(SourceHistory history, SourceEvent.NewLayout event, List<Answer> answers,
        Set<String> snapshotOnly) {
    /** A pattern for the prefix or suffix that migrations commonly give to a column which will replace another, as in {@code price_new}. */
    private static final String SUCCESSOR = "_*(new|next|tmp|temp|v2)_*";

    Optional<Answer> answer(String column, Kind... kinds) {
        return answers.stream()
                .filter(answer -> answer.column().equals(column) && List.of(kinds).contains(answer.kind()))
                .reduce((_, last) -> last);
    }

    boolean has(Kind kind) {
        return answers.stream().anyMatch(answer -> answer.kind() == kind);
    }

    /**
    * Returns the columns that the message lacks, and that are kept all the same. It is empty while it is not known whether one of them was renamed.
    */
    List<String> unsent() {
        return history.layout()
                .names()
                .stream()
                .filter(old -> event.layout().column(old).isEmpty() && !history.key().contains(old))
                .filter(old -> answer(old, Kind.RENAME, Kind.DROP).map(answer -> answer.value().equals(old))
                        .orElseGet(() -> history.hasVaryingColumns()
                                || (snapshotOnly.contains(old) && aboutNames().findAny().isEmpty())))
                .toList();
    }

    /**
     * Maps the new name of each column that keeps its stored values to the column's old name. The user's answers about renames and drops
     * are applied.
     */
    Map<String, String> origins() {
        Map<String, String> origins = new HashMap<>();
        for (String old : history.layout().names()) {
            if (answer(old, Kind.RENAME, Kind.DROP).isEmpty() && event.layout().column(old).isPresent()) {
                origins.put(old, old);
            }
        }
        answers.stream()
                .filter(answer -> answer.kind() == Kind.RENAME)
                .forEach(answer -> origins.put(answer.value(), answer.column()));
        return origins;
    }

    /**
     * Returns the key that the mirror, which is the copy of the source table, has after the source's schema change. A mirror without a key,
     * which keeps every change as a row, gets one only by an answer. If the source has lost its key, the mirror keeps its old key, under the columns'
     * new names.
     */
    List<String> key() {
        if (history.key().isEmpty() || !event.layout().key().isEmpty()) {
            return history.key().isEmpty() && !has(Kind.USE_KEY) ? List.of() : event.layout().key();
        }
        Map<String, String> origins = origins();
        return history.key()
                .stream()
                .map(old -> origins.keySet()
                        .stream()
                        .filter(name -> old.equals(origins.get(name)))
                        .findFirst()
                        .orElse(old))
                .toList();
    }

    /**
     * Returns the next question that the user must answer about the source's schema change, such as whether a column was renamed or
     * dropped. The result is empty if nothing is in doubt.
     */
    Optional<Question> first() {
        return Stream
                .<Supplier<Stream<Question>>> of(this::aboutNames, this::aboutKey, this::aboutTypes, this::aboutOldRows)
                .flatMap(Supplier::get)
                .findFirst();
    }

    private Stream<Question> aboutNames() {
        if (history.hasVaryingColumns()) {
            return Stream.empty();
        }
        Set<String> moved = moved();
        Set<String> taken = origins().keySet();
        List<String> free = event.layout().names().stream().filter(name -> !taken.contains(name)).toList();
        return history.layout()
                .names()
                .stream()
                .filter(old -> answer(old, Kind.RENAME, Kind.DROP).isEmpty())
                .filter(old -> event.layout().column(old).isEmpty() ? !free.isEmpty() : moved.contains(old))
                .map(old -> new Question(
                        moved.contains(old)
                                ? "Column " + old
                                        + " of the source may have another place. Is it the same column, or was it"
                                        + (free.isEmpty() ? "" : " renamed or")
                                        + " dropped, and a new one has its name?"
                                : "Column " + old + " of the source is gone, and " + String.join(", ", free)
                                        + (free.size() > 1 ? " are" : " is") + " new. Was it renamed, or dropped?",
                        Stream.concat(
                                Stream.concat(
                                        Stream.of(old).filter(_ -> moved.contains(old) || snapshotOnly.contains(old)),
                                        free.stream())
                                        .map(name -> new Answer(Kind.RENAME, old, name)),
                                Stream.of(new Answer(Kind.DROP, old, ""))).toList()));
    }

    /**
     * Returns the columns that have kept their name, but may have been dropped and added again. PostgreSQL adds columns only at the end. So
     * a column is suspect if it now follows a column that it used to precede, or if it was among the last columns and at least as many new
     * columns now stand before it. It is also suspect if the next column may have taken its name.
     */
    private Set<String> moved() {
        List<String> old = history.layout().names();
        Set<String> moved = new HashSet<>();
        int last = -1;
        int newNameCount = 0;
        boolean isPushed = false;
        for (String name : event.layout().names()) {
            int before = old.indexOf(name);
            isPushed |= before == last + 1 && old.size() - before <= newNameCount;
            if (before >= 0 && (before < last || isPushed || mayBeReplacedByNext(before))) {
                moved.add(name);
            }
            newNameCount = before < 0 ? newNameCount + 1 : 0;
            last = Math.max(last, before);
        }
        return moved;
    }

    /**
     * Whether the old column at this position may have been dropped, and the column after it renamed to its name. In the messages that
     * looks exactly as if the later column had been dropped. The only hints are that the remaining column now has the later one's type, or
     * that the later one had a name such as {@code price_new}.
     */
    private boolean mayBeReplacedByNext(int position) {
        List<SourceColumn> old = history.layout().columns();
        if (position + 1 == old.size() || event.layout().column(old.get(position + 1).name()).isPresent()) {
            return false;
        }
        SourceColumn kept = old.get(position);
        SourceColumn gone = old.get(position + 1);
        DataType type = TypeTraits.plain(event.layout().column(kept.name()).orElseThrow().parsedType());
        boolean hasItsType = event.layout().isDeclared() && !type.equals(TypeTraits.plain(kept.parsedType()))
                && type.equals(TypeTraits.plain(gone.parsedType()));
        String name = Pattern.quote(kept.name());
        return hasItsType || gone.name().matches("(?i)" + name + SUCCESSOR + "|" + SUCCESSOR + name);
    }

    private Stream<Question> aboutKey() {
        if (history.notes() != null && history.key().isEmpty() && history.layout().key().isEmpty()
                && !event.layout().key().isEmpty()) {
            String key = String.join(", ", event.layout().key());
            return has(Kind.USE_KEY) || has(Kind.KEEP_LOG) ? Stream.empty()
                    : Stream.of(new Question("The changes have a key now: " + key
                            + ". So far the table is a log of all changes. Is it to keep the latest row of each key instead?"
                            + " It would lose the column " + ChangeColumns.OPERATION
                            + ", and its view would get another query.",
                            List.of(new Answer(Kind.USE_KEY, key, ""), new Answer(Kind.KEEP_LOG, "", ""))));
        }
        if (history.key().isEmpty() || !event.layout().key().isEmpty() || history.layout().key().isEmpty()) {
            return Stream.empty();
        }
        String first = history.key().getFirst();
        return answer(first, Kind.RENAME).isPresent() ? Stream.empty()
                : Stream.of(new Question("The changes have no key any more. Does " + String.join(", ", history.key())
                        + " still tell the rows apart? If not, give the source a key, and mirror it anew.",
                        List.of(new Answer(Kind.RENAME, first, first))));
    }

    private Stream<Question> aboutTypes() {
        Map<String, String> origins = origins();
        return event.layout().columns().stream().flatMap(column -> {
            SourceColumn old = history.layout().column(origins.getOrDefault(column.name(), "")).orElse(null);
            if (old == null || !event.layout().isDeclared()
                    || MirrorTypes.keepsValues(MirrorTypes.known(old.parsedType()), column.parsedType())
                    || answer(column.name(), Kind.RETYPE).isPresent()) {
                return Stream.empty();
            }
            DataType both = MirrorTypes.common(old.parsedType(), column.parsedType());
            boolean isNullable = old.parsedType().isNullable() || column.parsedType().isNullable();
            return Stream.of(new Question("Column " + column.name() + " of the source was " + old.type() + ", and is "
                    + column.type()
                    + ". The source has converted its rows without sending them, and only a new snapshot"
                    + " is sure to give the same values. What becomes of the stored ones?",
                    Stream.concat(
                            Stream.of(column.parsedType(), both)
                                    .filter(type -> !(type instanceof ArrayType)
                                            || old.parsedType() instanceof ArrayType)
                                    .map(type -> (isNullable ? TypeTraits.asNullable(type) : type).text())
                                    .distinct()
                                    .map(type -> new Answer(Kind.RETYPE, column.name(), type)),
                            Stream.of(new Answer(Kind.DROP, old.name(), ""))).toList()));
        });
    }

    private Stream<Question> aboutOldRows() {
        Set<String> continued = origins().keySet();
        List<String> key = key();
        return event.layout()
                .columns()
                .stream()
                .filter(column -> !continued.contains(column.name()))
                .filter(column -> answer(column.name(), Kind.FILL, Kind.FILL_WITH_NULL, Kind.DELETE_ROWS).isEmpty())
                .flatMap(column -> aboutOldRows(column, key).stream());
    }

    private Optional<Question> aboutOldRows(SourceColumn column, List<String> key) {
        String name = column.name();
        SourceEvent.Default named = event.defaults().get(name);
        DataType type = column.parsedType();
        boolean isKey = key.contains(name);
        if (named != null ? named.isConstant() : !isKey && (type.isNullable() || type instanceof ArrayType)) {
            return Optional.empty();
        }
        List<Answer> offered = new ArrayList<>();
        // If the new column is the whole key, one value for all older rows would merge them into one row, so that is not offered.
        if (!isKey || key.size() > 1) {
            offered.add(new Answer(Kind.FILL, name,
                    named != null && !named.text().matches("[A-Z_]+") ? named.text() : zeroOf(type)));
        }
        offered.add(new Answer(isKey ? Kind.DELETE_ROWS : Kind.FILL_WITH_NULL, name, ""));
        return Optional.of(new Question(
                "Column " + name + " of the source is new, and the messages do not tell what older rows have in it"
                        + (named == null ? ""
                                : ": Debezium names the same default for one that the source computes, such as now()")
                        + ". A new snapshot brings their values. What do they get until then? You can name any value.",
                offered));
    }

    private static String zeroOf(DataType type) {
        DataType plain = TypeTraits.plain(MirrorTypes.known(type));
        ByteSink text = new ByteSink(32);
        new ValueText(plain, FormatSettings.defaults(ZoneOffset.UTC)).write(Columns.defaults(plain, 1).single(), 0,
                text);
        return text.copyString();
    }
}

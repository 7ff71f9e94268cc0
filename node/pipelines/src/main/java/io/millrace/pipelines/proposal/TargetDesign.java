package io.millrace.pipelines.proposal;

import io.millrace.ingest.block.VirtualColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import java.time.LocalDate;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The table that a topic fills: its columns and what identifies a row. Pure.
 *
 * @param read    the fields that the Kafka table declares, in its order
 * @param columns those of the target
 * @param added   those of them that are no fields
 * @param copied  those of them that the structure has named after virtual columns, such as {@code _offset}, and that get their values
 * @param rowKey  the columns by which a later row replaces an earlier one; empty if all rows are kept
 * @param hidden  the fields that are left out, since they would hide a virtual column that the view needs
 * @param relied  by name, what Kafka Connect declares of the fields whose conversion depends on it
 */
record TargetDesign(Envelope envelope, List<ColumnChoice> read, List<ColumnChoice> columns,
        Map<AddedColumn, ColumnChoice> added, List<ColumnChoice> copied, List<String> rowKey, List<String> hidden,
        Map<String, ConnectField> relied, LaterFields laterFields) {
    private static final int SORTED_DICTIONARIES = 2;
    /** With more values before it, the time would hardly narrow a search. */
    private static final int SORTED_VALUES = 50;

    /**
     * @param keyFields the fields that identify a row
     * @param isKeyed   whether the messages' keys identify the rows, if no fields do
     * @param hasLake   whether a lake gets the rows. It keeps all changes of a row, and is partitioned by their time
     * @param today     the day of the messages' timestamps
     */
    static TargetDesign of(Envelope found, ColumnChooser chooser, List<String> keyFields, boolean isKeyed,
            Optional<List<Field>> structure, LaterFields laterFields, boolean hasLake, LocalDate today) {
        Set<AddedColumn> needed = EnumSet.noneOf(AddedColumn.class);
        if (isKeyed || !keyFields.isEmpty()) {
            needed.addAll(List.of(AddedColumn.VERSION, AddedColumn.DELETED));
            if (keyFields.isEmpty()) {
                needed.add(AddedColumn.KEY);
            }
        } else if (found.isChange()) {
            needed.add(AddedColumn.OPERATION);
        }
        boolean isChangeLog = hasLake && (needed.contains(AddedColumn.VERSION) || found.isChange());
        ColumnChoice messageTime = AddedColumn.TIME.in(found).around(Optional.of(today));
        boolean wantsTime = structure.map(given -> typeIn(given, messageTime.name()).isPresent())
                .orElseGet(() -> isChangeLog || (!needed.contains(AddedColumn.VERSION)
                        && found.fields().stream().noneMatch(field -> isEventTime(chooser.choose(field, false)))));
        if (wantsTime) {
            needed.add(AddedColumn.TIME);
        }
        if (!found.isPlain() && laterFields == LaterFields.OPEN
                && structure.map(given -> typeIn(given, AddedColumn.NEW_FIELDS.in(found).name()).isPresent())
                        .orElse(true)) {
            needed.add(AddedColumn.NEW_FIELDS);
        }
        Map<AddedColumn, ColumnChoice> added = new LinkedHashMap<>();
        for (AddedColumn column : needed) {
            ColumnChoice usual = switch (column) {
                case TIME -> isChangeLog
                        ? messageTime.storedAs(messageTime.type(), "The message's timestamp, which partitions the lake")
                        : messageTime;
                case NEW_FIELDS ->
                    ColumnChoice.plain(column.in(found).name(), chooser.objectType(), column.in(found).reason());
                case KEY, VERSION, DELETED, OPERATION -> column.in(found);
            };
            added.put(column, structure.flatMap(given -> typeIn(given, usual.name()))
                    .map(type -> usual.storedAs(type, usual.reason()))
                    .orElse(usual));
        }
        Set<String> virtuals = needed.stream()
                .flatMap(column -> column.virtuals(found).stream())
                .map(VirtualColumn::columnName)
                .collect(Collectors.toSet());
        Predicate<String> hides = name -> found.isPlain() && virtuals.contains(name);
        List<ColumnChoice> copied = virtualsIn(structure.orElse(List.of()), found);
        Optional<List<Field>> wanted = structure.map(given -> given.stream()
                .filter(column -> find(copied, column.name()).isEmpty())
                .filter(column -> added.values().stream().noneMatch(each -> each.name().equals(column.name())))
                .toList());
        Envelope envelope = wanted.map(given -> namedByPosition(found, given)).orElse(found);
        List<ColumnChoice> stored = fieldColumns(envelope, chooser, keyFields, wanted).stream()
                .filter(column -> !hides.test(column.name()))
                .toList();
        List<String> rowKey = added.containsKey(AddedColumn.KEY)
                ? List.of(AddedColumn.KEY.in(found).name())
                : keyFields;
        List<ColumnChoice> columns = Stream.of(stored, added.values(), copied).flatMap(Collection::stream).toList();
        check(stored, columns, rowKey);
        List<ColumnChoice> read = envelope.isPositional() ? allFields(envelope, stored)
                : added.containsKey(AddedColumn.NEW_FIELDS) ? withLeftOut(envelope, stored) : stored;
        return new TargetDesign(envelope, read, columns, added, copied, rowKey,
                found.fields().stream().map(FieldSample::name).filter(hides).toList(), chooser.reliedOn(stored),
                laterFields);
    }

    /**
     * Returns the columns of a structure that mean virtual columns. A name means a field instead if the messages have that field, or if it
     * stands in the place of one that has no name. Virtual columns that need a setting of the Kafka table do not count.
     */
    private static List<ColumnChoice> virtualsIn(List<Field> structure, Envelope found) {
        Predicate<Field> isField = column -> FieldSample.find(found.fields(), column.name()).isPresent();
        Predicate<Field> isVirtual = column -> !isField.test(column) && VirtualColumn.byName(column.name())
                .filter(virtual -> !virtual.isErrorColumn() && virtual != VirtualColumn.TOMBSTONE)
                .isPresent();
        boolean namesByPosition = found.isPositional() && !structure.stream().allMatch(isField.or(isVirtual));
        return structure.stream()
                .skip(namesByPosition ? found.fields().size() : 0)
                .filter(isVirtual)
                .map(column -> ColumnChoice.plain(column.name(), column.type(), "The Kafka table's virtual column"))
                .toList();
    }

    /** A field that the structure leaves out is declared all the same, since it would be kept as a new one otherwise. */
    private static List<ColumnChoice> withLeftOut(Envelope envelope, List<ColumnChoice> stored) {
        return Stream.concat(stored.stream(),
                allFields(envelope, stored).stream().filter(field -> find(stored, field.name()).isEmpty())).toList();
    }

    private static Optional<DataType> typeIn(List<Field> structure, String name) {
        return structure.stream().filter(column -> column.name().equals(name)).map(Field::type).findFirst();
    }

    /** A structure with names of its own names the fields of a format such as CSV, in their order. */
    private static Envelope namedByPosition(Envelope envelope, List<Field> structure) {
        List<FieldSample> fields = envelope.fields();
        if (!envelope.isPositional()
                || structure.stream().allMatch(column -> FieldSample.find(fields, column.name()).isPresent())) {
            return envelope;
        }
        return envelope.with(IntStream.range(0, Math.min(fields.size(), structure.size()))
                .mapToObj(i -> fields.get(i).renamed(structure.get(i).name()))
                .toList());
    }

    private static List<ColumnChoice> fieldColumns(Envelope envelope, ColumnChooser chooser, List<String> keyFields,
            Optional<List<Field>> wanted) {
        Function<FieldSample, ColumnChoice> proposed = field -> chooser.choose(field, keyFields.contains(field.name()));
        return wanted.map(given -> given.stream()
                .map(column -> FieldSample.find(envelope.fields(), column.name())
                        .map(field -> chooser.retyped(field, proposed.apply(field), column.type()))
                        .orElseGet(() -> ColumnChooser.given(column)))
                .toList()).orElseGet(() -> envelope.fields().stream().map(proposed).toList());
    }

    private static List<ColumnChoice> allFields(Envelope envelope, List<ColumnChoice> stored) {
        return envelope.fields()
                .stream()
                .map(field -> find(stored, field.name())
                        .orElseGet(() -> ColumnChoice.plain(field.name(), field.type(), "")))
                .toList();
    }

    private static Optional<ColumnChoice> find(List<ColumnChoice> columns, String name) {
        return columns.stream().filter(column -> column.name().equals(name)).findFirst();
    }

    private static void check(List<ColumnChoice> stored, List<ColumnChoice> columns, List<String> rowKey) {
        if (stored.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The structure must have a field of the messages");
        }
        for (String key : rowKey) {
            if (find(columns, key).filter(column -> !column.isNullable()).isEmpty()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "The structure must have the column " + key + ", and not as Nullable: it identifies a row");
            }
        }
    }

    private static boolean isEventTime(ColumnChoice column) {
        return column.usualDay().isPresent() && !column.isNullable()
                && TypeTraits.plain(column.type()) instanceof TimeType;
    }

    boolean isReplacing() {
        return !rowKey.isEmpty();
    }

    boolean stores(ColumnChoice field) {
        return find(columns, field.name()).isPresent();
    }

    /** The time of the event: a time before a date, then the nearest to the messages' timestamps, then the finest. */
    Optional<ColumnChoice> time(LocalDate today) {
        return columns.stream()
                .filter(TargetDesign::isEventTime)
                .min(Comparator.<ColumnChoice, Boolean> comparing(column -> column.type() instanceof DateType)
                        .thenComparingLong(
                                column -> Math.abs(column.usualDay().orElseThrow().toEpochDay() - today.toEpochDay()))
                        .thenComparingInt(column -> -valueCounts(column).size()));
    }

    /** The changes of one day are about rows of all ages, so a time of the row would scatter each commit over many files. */
    Optional<String> lakeTime(LocalDate today) {
        return Optional.ofNullable(added.get(AddedColumn.TIME)).or(() -> time(today)).map(ColumnChoice::name);
    }

    /** Columns whose few values divide the rows well, the fewest first. */
    List<String> dictionaries() {
        return columns.stream()
                .filter(column -> column.type() instanceof LowCardinalityType && !column.isNullable()
                        && dividesRows(column))
                .limit(SORTED_DICTIONARIES)
                .sorted(Comparator.comparingInt(column -> valueCounts(column).size()))
                .map(ColumnChoice::name)
                .toList();
    }

    /** Nearly every row has a value, and no value has nearly every row. */
    private boolean dividesRows(ColumnChoice column) {
        Map<String, Long> counts = valueCounts(column);
        long rowCount = counts.values().stream().mapToLong(Long::longValue).sum();
        return counts.size() > 1 && counts.size() <= SORTED_VALUES && counts.getOrDefault("", 0L) * 10 <= rowCount
                && Collections.max(counts.values()) * 10 <= rowCount * 9;
    }

    /** How often the sample has each value. A missing one counts as empty. */
    private Map<String, Long> valueCounts(ColumnChoice column) {
        return FieldSample.find(envelope.fields(), column.name())
                .stream()
                .flatMap(field -> IntStream.range(0, field.values().rowCount()).mapToObj(field.textByRow()))
                .collect(Collectors.groupingBy(text -> text.orElse(""), Collectors.counting()));
    }
}

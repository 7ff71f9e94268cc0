package io.millrace.pipelines.proposal;

import io.millrace.ingest.block.VirtualColumn;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * What orders the versions of a row: a time, a place in the source's log, and the offset, as the digits of one number. Pure.
 *
 * <p>The offset alone would do only while a key stays in its topic partition. The place in the log alone would not do either: it starts
 * anew on another server, an incremental snapshot may have none, and a transaction that was open during a snapshot has an earlier one
 * than the snapshot's rows. The time in {@code source} can be that at which a statement began to wait for its row. But the connector
 * handles the changes of a row in their order, and stamps each with its own clock.
 *
 * @param hasConnectorTime whether the changes have {@code ts_ms}. If not, the message's timestamp stands in
 * @param place            the members of {@code source} that tell the place in the log; empty if none is known
 */
record RowVersion(boolean hasConnectorTime, List<Field> place) {
    static final RowVersion OF_MESSAGES = new RowVersion(false, List.of());
    static final String TIME = "ts_ms";
    static final String SOURCE = "source";

    private static final List<Field> POSTGRESQL = List.of(new Field("lsn", NumberType.INT64));
    private static final List<Field> MYSQL = List.of(new Field("file", StringType.STRING),
            new Field("pos", NumberType.INT64));

    /** @param change the fields of Debezium's events */
    static RowVersion of(List<FieldSample> change) {
        List<FieldSample> source = FieldSample.find(change, SOURCE).map(FieldSample::members).orElse(List.of());
        return new RowVersion(hasNumber(change, TIME),
                hasNumber(source, "lsn") ? POSTGRESQL
                        : hasNumber(source, "pos") && FieldSample.find(source, "file").isPresent() ? MYSQL : List.of());
    }

    private static boolean hasNumber(List<FieldSample> fields, String name) {
        return FieldSample.find(fields, name).filter(field -> NumberRules.isInteger(field.plainType())).isPresent();
    }

    DataType type() {
        return DataTypes.parse(place.isEmpty() ? "UInt128" : "UInt256");
    }

    /** The virtual columns that it reads. */
    List<VirtualColumn> virtuals() {
        return hasConnectorTime ? List.of(VirtualColumn.OFFSET)
                : List.of(VirtualColumn.TIMESTAMP_MS, VirtualColumn.OFFSET);
    }

    /**
     * @param field   from the path of a field of the change to its name in SQL
     * @param virtual the same for a virtual column
     */
    String expression(Function<List<String>, String> field, Function<VirtualColumn, String> virtual) {
        String time = hasConnectorTime ? field.apply(List.of(TIME))
                : "ifNull(toUnixTimestamp64Milli(" + virtual.apply(VirtualColumn.TIMESTAMP_MS) + "), 0)";
        List<String> terms = new ArrayList<>(List.of(shifted(time, place.isEmpty() ? 64 : 192)));
        if (place.equals(MYSQL)) {
            terms.add(shifted("toUInt64OrZero(extract(" + field.apply(List.of(SOURCE, "file")) + ", '[0-9]+$'))", 128));
        }
        if (!place.isEmpty()) {
            terms.add(shifted("toUInt64(" + field.apply(List.of(SOURCE, place.getLast().name())) + ")", 64));
        }
        terms.add(virtual.apply(VirtualColumn.OFFSET));
        return String.join("\n        + ", terms);
    }

    private String shifted(String number, int bits) {
        return "bitShiftLeft(to" + type().text() + "(" + number + "), " + bits + ")";
    }

    /** What the order rests on. */
    String explanation() {
        return "The versions of a row are ordered by "
                + (hasConnectorTime ? "ts_ms, the time at which the connector saw the change"
                        : "the message's timestamp")
                + (place.isEmpty() ? "" : ", then by the place in the source's log")
                + ", then by the offset. So the topic may get more partitions, but "
                + (hasConnectorTime ? "the connector's clock must not go back."
                        : "a later message must not have an earlier timestamp. If producers put other times there,"
                                + " use the offset alone, and add no partitions.");
    }
}

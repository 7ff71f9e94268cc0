package io.millrace.pipelines.source;

import io.millrace.formats.debezium.ConnectType;
import java.util.Optional;

/**
 * A column of a source table.
 *
 * @param number PostgreSQL's number for it, which stays when it is renamed and is never used again; 0 in MySQL
 * @param type as the source names it
 * @param reading empty if its values cannot be compared with a mirror's
 * @param whyUnread completes "Column a is not compared, because"; empty if it has a reading
 * @param olderValue the text of the constant that the rows had when the column was added, if the catalog knows it
 */
public record SourceField(String name, int number, String type, boolean isNullable, Optional<Reading> reading,
        String whyUnread,
        Optional<String> olderValue) {

    /** The text that a reading gives for a value which no message can carry, such as NaN in a numeric. Texts and bytes have none. */
    public static final char UNSENDABLE = '!';

    /**
     * How the values of a column are read.
     *
     * @param encoding how a connector with its default settings sends them
     * @param expression the SQL that selects them
     * @param order the SQL by which they are ordered and found in a key
     * @param keyType in PostgreSQL, the type of {@code order}
     * @param isJson whether texts with the same JSON are the same value. MySQL writes it differently in snapshots and in its log
     */
    public record Reading(ConnectType encoding, String expression, String order, String keyType, boolean isJson) {}

    /** Returns the reading of a column that has one. */
    public Reading read() {
        return reading.orElseThrow();
    }
}

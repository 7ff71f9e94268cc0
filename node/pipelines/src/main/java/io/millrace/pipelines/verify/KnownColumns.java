package io.millrace.pipelines.verify;

import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceLayout;
import io.millrace.pipelines.source.SourceField;
import io.millrace.pipelines.source.SourceTable;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which columns of the source a mirror's columns are. It tells a change that no message has shown yet from a column that the connector has always left out
 * or sent in another form. Immutable.
 *
 * @param tableId see {@link SourceTable#id}
 * @param changeMs the time of the mirror's latest schema change that this record has followed
 * @param columns by their names in the mirror
 * @param leftOut the source's columns that the messages lacked at the first look, or have lost while the source kept them
 * @param altered those that the connector masks, or sends in another form
 * @param hasSeenMessage whether {@code altered} was ever taken from a message. Retention may have emptied the topic before the first look
 * @param hasPrimaryKey whether the mirror's key was the source's primary key then
 */
public record KnownColumns(long tableId, long changeMs, Map<String, Known> columns, List<String> leftOut,
        List<String> altered, boolean hasSeenMessage, boolean hasPrimaryKey) {

    /**
     * @param sourceType as the source names it, with NOT NULL
     * @param sentType as the messages declared it meanwhile
     */
    public record Known(int number, String sourceType, String sentType) {}

    public KnownColumns {
        columns = Collections.unmodifiableMap(new TreeMap<>(columns));
        leftOut = List.copyOf(leftOut);
        altered = List.copyOf(altered);
    }

    /**
    * Takes the columns of both sides with the same name for the same.
    *
    * @param isAsking whether the mirror has a question. The names may mean other columns already then, so the numbers are left out
    */
    static KnownColumns first(SourceHistory history, SourceTable table, boolean isAsking) {
        KnownColumns byName = new KnownColumns(table.id(), Long.MAX_VALUE, Map.of(),
                table.columns()
                        .stream()
                        .map(SourceField::name)
                        .filter(name -> history.layout().column(name).isEmpty())
                        .toList(),
                List.of(), false,
                Set.copyOf(history.key()).equals(Set.copyOf(table.primaryKey()))).following(history, table);
        return isAsking
                ? new KnownColumns(-1, byName.changeMs, byName.columns, byName.leftOut, byName.altered, false,
                        byName.hasPrimaryKey).following(history, table)
                : byName;
    }

    /** Applies the schema changes that the mirror has followed since. The numbers of a table that was replaced by another say nothing. */
    KnownColumns following(SourceHistory history, SourceTable table) {
        Map<String, Known> earlier = new HashMap<>(columns);
        Set<String> lacking = new TreeSet<>(leftOut);
        for (SourceHistory.SchemaChange change : history.changes()) {
            if (change.at().timeMs() > changeMs) {
                Map<String, Known> before = Map.copyOf(earlier);
                earlier.keySet().removeAll(change.renamed().keySet());
                change.renamed().forEach((old, name) -> Optional.ofNullable(before.get(old)).ifPresent(known -> {
                    earlier.put(name, known);
                    if (name.isEmpty()
                            && table.column(old).filter(column -> column.number() == known.number()).isPresent()) {
                        lacking.add(old);
                    }
                }));
            }
        }
        Map<String, Known> next = new HashMap<>();
        for (SourceLayout.SourceColumn sent : history.layout().columns()) {
            Optional<SourceField> present = table.column(sent.name());
            Optional.ofNullable(earlier.get(sent.name()))
                    .filter(known -> known.sentType().equals(sent.type()) || present.isEmpty())
                    .map(known -> table.id() == tableId ? known : new Known(0, known.sourceType(), known.sentType()))
                    .or(() -> present.map(column -> new Known(column.number(), typeOf(column), sent.type())))
                    .ifPresent(known -> next.put(sent.name(), known));
        }
        return new KnownColumns(table.id(), history.changes().isEmpty() ? 0 : history.changes().getLast().at().timeMs(),
                next,
                lacking.stream().filter(name -> history.layout().column(name).isEmpty()).toList(), altered,
                hasSeenMessage,
                hasPrimaryKey);
    }

    /** Returns the record for a table that was found equal, whose columns therefore are those of their names. */
    KnownColumns confirmed(SourceHistory history, SourceTable table) {
        return new KnownColumns(tableId, changeMs, Map.of(), leftOut, altered, hasSeenMessage, hasPrimaryKey)
                .following(history, table);
    }

    KnownColumns withAltered(List<String> names) {
        return new KnownColumns(tableId, changeMs, columns, leftOut, names, true, hasPrimaryKey);
    }

    static String typeOf(SourceField column) {
        return column.type() + (column.isNullable() ? "" : " NOT NULL");
    }

    /** Returns the name that a column of the mirror has in the source now, which is an empty text if it was dropped. It is empty if no number tells. */
    Optional<String> presentName(String name, SourceTable table) {
        return Optional.ofNullable(columns.get(name))
                .filter(known -> known.number() > 0)
                .map(known -> table.columns()
                        .stream()
                        .filter(column -> column.number() == known.number())
                        .map(SourceField::name)
                        .findFirst()
                        .orElse(""));
    }
}

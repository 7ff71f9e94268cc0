package io.millrace.lake.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.table.iceberg.ViewRows;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The rows of a view in a map, with the versions of rounds. Each has a key, which may have several columns, and a number {@code v}. */
final class ViewInMemory implements ViewRows {
    /** @param value null for a deleted row */
    private record Row(long version, Long value) {}

    private final Schema columns;
    private final Map<String, Row> rows = new TreeMap<>();
    private final long epochMs;
    private long version = 1;

    ViewInMemory(Schema columns, long epochMs) {
        this.columns = columns;
        this.epochMs = epochMs;
    }

    void beginRound() {
        version++;
    }

    /** @param key the texts of its columns, as {@link TestLake#rows} takes them */
    void put(String key, long value) {
        rows.put(key, new Row(version, value));
    }

    void delete(String key) {
        rows.put(key, new Row(version, null));
    }

    void forgetDeletes() {
        rows.values().removeIf(row -> row.value() == null);
    }

    List<Long> values() {
        return rows.values().stream().map(Row::value).filter(Objects::nonNull).sorted().toList();
    }

    @Override
    public long epochMs() {
        return epochMs;
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public long rowCount() {
        return values().size();
    }

    @Override
    public ViewRows.Origin originOf(String column) {
        return new ViewRows.Origin("1", false);
    }

    @Override
    public void keysAfter(long after, Predicate<Block> wantsMore) {
        assertThat(wantsMore.test(TestLake.rows(new Schema(columns.fields().subList(0, columns.size() - 1)),
                rows.entrySet().stream().filter(row -> row.getValue().version() > after).map(Map.Entry::getKey))))
                .isTrue();
    }

    @Override
    public void rowsAfter(long after, Consumer<Block> to) {
        to.accept(TestLake.rows(columns,
                rows.entrySet()
                        .stream()
                        .filter(row -> row.getValue().version() > after && row.getValue().value() != null)
                        .map(row -> row.getKey() + "|" + row.getValue().value())));
    }

    @Override
    public void checkRunning() {
        // Nothing cancels a model.
    }
}

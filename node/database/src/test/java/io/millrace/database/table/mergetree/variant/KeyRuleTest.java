package io.millrace.database.table.mergetree.variant;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergedRows;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.part.SortKey;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeded properties of the rules. ClickHouse's own results are in {@code statements/family.txt}. */
final class KeyRuleTest {
    private static final List<CatalogColumn> COLUMNS = ((DdlStatement.CreateTable) SqlParser.parse("""
            CREATE TABLE t (k Int32, id Int32, v Int8, sign Int8, deleted UInt8, f Float32, n Nullable(Int128),
                total SimpleAggregateFunction(sum, Float64), last SimpleAggregateFunction(anyLast, String),
                `aMap.k` Array(UInt8), `aMap.v` Array(Int8)) ENGINE = Null""").statement()).definition()
            .columns()
            .stream()
            .map(written -> new CatalogColumn(0, DataTypes.parseDeclared(String.valueOf(written.type())), written))
            .toList();
    private static final Schema SCHEMA = new Schema(COLUMNS.stream().map(c -> new Field(c.name(), c.type())).toList());

    private static KeyRule rule(String name) {
        return switch (name) {
            case "replacing" -> new ReplacingRule(null, null);
            case "versions" -> new ReplacingRule(new Field("v", NumberType.INT8), "deleted");
            case "summing" -> FoldingRule.summing(COLUMNS, Set.of("k"), List.of());
            case "zeros" -> FoldingRule.summing(COLUMNS.subList(0, 4), Set.of("k"), List.of("v"));
            case "aggregating" -> FoldingRule.aggregating(COLUMNS, Set.of("k"));
            case "coalescing" -> FoldingRule.coalescing(COLUMNS, Set.of("k"), List.of());
            case "collapsing" -> new CollapsingRule("sign");
            case "versioned" -> new VersionedCollapsingRule("sign");
            default -> throw new IllegalArgumentException(name);
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"replacing", "versions", "summing", "zeros", "aggregating", "coalescing", "collapsing",
        "versioned"})
    void resultDoesNotDependOnWhereBlocksAreCut(String name) {
        KeyRule rule = rule(name);
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            KeyedBlock rows = sorted(history(random, false));
            Block whole = drain(rule.apply(SortedRows.of(List.of(rows)))).block();
            assertThat(whole.rowCount()).isLessThan(rows.rowCount());
            for (int most : new int[] {1, 7, 40}) {
                assertThat(text(drain(rule.apply(SortedRows.of(cut(rows, random, most)))).block())).as("seed %d", seed)
                        .isEqualTo(text(whole));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"replacing", "versions", "summing", "zeros", "aggregating", "coalescing", "collapsing",
        "versioned"})
    void finalDoesNotDependOnEarlierMerges(String name) {
        KeyRule rule = rule(name);
        // Which row gives the other columns depends on earlier merges in ClickHouse too.
        List<String> compared = switch (name) {
            case "zeros" -> List.of("k", "v");
            case "versioned" -> List.of("k", "sign");
            default -> COLUMNS.stream().map(CatalogColumn::name).toList();
        };
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            List<KeyedBlock> parts = new ArrayList<>(
                    cut(history(random, true), random, 25).stream().map(KeyRuleTest::sorted).toList());
            Map<String, List<String>> expected = text(live(rule, parts));
            expected.keySet().retainAll(compared);
            while (parts.size() > 1) {
                int from = random.nextInt(parts.size());
                List<KeyedBlock> neighbours = parts.subList(from, Math.min(parts.size(), from + 1 + random.nextInt(4)));
                KeyedBlock result = merge(rule, neighbours);
                neighbours.clear();
                parts.add(from, result);
                assertThat(text(live(rule, parts))).as("seed %d", seed).containsAllEntriesOf(expected);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void holdsFewRowsOfALongRun(int sign) {
        KeyedBlock block = rows(List.of(List.of(1, 1, 1, sign, 0, 1, 1, 1, 1, "[1]", "[1]"))).gather(new int[1000],
                1000);
        for (String name : List.of("replacing", "summing", "collapsing", "versioned")) {
            SortedRows result = rule(name).apply(SortedRows.of(Collections.nCopies(30, block)));
            int count = 0;
            for (KeyedBlock next = result.next(); next != null; next = result.next()) {
                assertThat(next.rowCount()).as(name)
                        .isLessThanOrEqualTo(VersionedCollapsingRule.MAX_WAITING_ROWS + 1000);
                count += next.rowCount();
            }
            assertThat(count).as(name)
                    .isEqualTo(name.equals("versioned") || (name.equals("collapsing") && sign != 1) ? 30_000 : 1);
        }
    }

    @Test
    void sumsAMapWhoseArraysDifferInLength() {
        KeyedBlock rows = rows(List.of(List.of(1, 1, 1, 1, 0, 1, 1, 1, 1, "[1,2]", "[5]"),
                List.of(1, 1, 1, 1, 0, 1, 1, 1, 1, "[1]", "[2,9]")));
        assertThat(text(merge(rule("summing"), List.of(rows)).block())).containsEntry("aMap.k", List.of("[1]"))
                .containsEntry("aMap.v", List.of("[7]"));
    }

    /** @param isExact the signs of a key alternate, and floats add up without rounding */
    private static KeyedBlock history(Random random, boolean isExact) {
        int[] counts = new int[1 + random.nextInt(12)];
        List<List<?>> rows = new ArrayList<>();
        for (int id = 0; id < 100; id++) {
            int key = random.nextInt(counts.length);
            int sign = isExact ? 1 - 2 * (counts[key]++ % 2) : random.nextInt(12) == 0 ? 3 : 1 - 2 * random.nextInt(2);
            double number = isExact ? random.nextInt(9) : random.nextDouble();
            rows.add(List.of(key, id, random.nextInt(3) - 1, sign, random.nextInt(2), number,
                    random.nextBoolean() ? "NULL" : "-" + id, number, id,
                    List.of(random.nextInt(4), random.nextInt(4)), List.of(1, -1)));
        }
        return rows(rows);
    }

    private static KeyedBlock rows(List<List<?>> rows) {
        List<Column> columns = new ArrayList<>();
        for (Field field : SCHEMA.fields()) {
            Column texts = Columns.concat(StringType.STRING,
                    rows.stream().map(row -> ColumnShapes.string(row.get(columns.size()).toString())).toList());
            columns.add(Casts.of(StringType.STRING, field.type(), ZoneOffset.UTC).apply(texts));
        }
        Block block = new Block(SCHEMA, columns, rows.size());
        return new KeyedBlock(block, SortKey.of(block, List.of("k")));
    }

    private static Map<String, List<String>> text(Block block) {
        Map<String, List<String>> columns = new HashMap<>();
        for (Field field : SCHEMA.fields()) {
            Column column = block.column(field.name());
            StringColumn texts = (StringColumn) Casts
                    .of(TypeTraits.plain(field.type()), StringType.STRING, ZoneOffset.UTC)
                    .apply(ColumnShapes.withoutNulls(column));
            columns.put(field.name(), IntStream.range(0, block.rowCount())
                    .mapToObj(row -> column.isNull(row) ? "NULL"
                            : new String(texts.bytes(), texts.startAt(row), texts.lengthAt(row),
                                    StandardCharsets.UTF_8))
                    .toList());
        }
        return columns;
    }

    private static KeyedBlock sorted(KeyedBlock rows) {
        int[] order = RowOrder.sort(rows.key(), rows.rowCount());
        return order == null ? rows : rows.gather(order, order.length);
    }

    /** Some of the blocks are empty. */
    private static List<KeyedBlock> cut(KeyedBlock rows, Random random, int mostRows) {
        List<KeyedBlock> blocks = new ArrayList<>();
        for (int from = 0; from < rows.rowCount(); from += blocks.getLast().rowCount()) {
            blocks.add(rows.slice(from, Math.min(rows.rowCount(), from + random.nextInt(mostRows + 1))));
        }
        return blocks;
    }

    private static Block live(KeyRule rule, List<KeyedBlock> parts) {
        Block merged = merge(rule, parts).block();
        return rule.flag().map(flag -> flag.liveRows(merged)).orElse(merged);
    }

    private static KeyedBlock merge(KeyRule rule, List<KeyedBlock> parts) {
        return drain(rule.apply(MergedRows.of(parts.stream().map(part -> SortedRows.of(List.of(part))).toList())));
    }

    private static KeyedBlock drain(SortedRows rows) {
        List<KeyedBlock> blocks = Stream.generate(rows::next).takeWhile(Objects::nonNull).toList();
        return blocks.isEmpty() ? rows(List.of()) : KeyedBlock.concat(blocks);
    }
}

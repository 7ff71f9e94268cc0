package io.millrace.storage.part;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ColumnFixtures;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.DynamicCasts;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.TypedPath;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** JSON values whose paths are in all rows, some, few or one, and have one type or several. */
public final class RandomObjects {
    public static final List<String> DYNAMIC_PATHS = List.of("a", "a.b", "a.b.c", "a.c", "ab", "b", "m.x", "m.y", "é",
            "z".repeat(200));
    private static final List<DataType> TYPES = ColumnFixtures.allTypes().toList();
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);
    private static final double[] SHARES = {1, 1, 0.9, 0.3, 0.02, 0.002, 0};

    /** @param choices each row takes its value from one of them */
    private record Path(String name, double share, ValueWriter writer, List<Column> choices) {}

    private RandomObjects() {}

    public static JsonType type(Random random) {
        return (JsonType) DataTypes.parse("JSON(max_dynamic_paths=%d, max_dynamic_types=%d, a.t %s, t %s, u String)"
                .formatted(pick(List.of(0, 3, 1024, 1024), random), pick(List.of(2, 32), random),
                        pick(TYPES, random).text(), pick(TYPES, random).text()));
    }

    public static Column column(JsonType type, int rowCount, Random random) {
        List<Path> paths = new ArrayList<>();
        for (TypedPath typed : type.typedPaths()) {
            paths.add(new Path(typed.name(), SHARES[random.nextInt(SHARES.length)], typed.type().newWriter(SETTINGS),
                    List.of(values(typed.type(), rowCount, random))));
        }
        for (String name : DYNAMIC_PATHS) {
            paths.add(new Path(name, SHARES[random.nextInt(SHARES.length)], DynamicType.DYNAMIC.newWriter(SETTINGS),
                    IntStream.range(0, Math.max(1, random.nextInt(5) - 1))
                            .mapToObj(_ -> random.nextInt(4) == 0 ? StringType.STRING : pick(TYPES, random))
                            .map(each -> DynamicCasts.toDynamic(each).apply(values(each, rowCount, random)))
                            .toList()));
        }
        ColumnBuilder objects = type.newBuilder(rowCount);
        ValueReader reader = type.newReader(new ReadContext(SETTINGS), objects);
        ByteSink out = new ByteSink(64);
        for (int row = 0; row < rowCount; row++) {
            List<Path> present = new ArrayList<>(
                    paths.stream().filter(path -> random.nextDouble() < path.share).toList());
            if (random.nextInt(3) == 0) {
                Path other = paths.getLast();
                present.add(
                        new Path(pick(List.of("0", "a.b.", "n", "~"), random) + row, 1, other.writer, other.choices));
            }
            out.clear();
            out.putVarint(present.size());
            for (Path path : present) {
                byte[] name = path.name.getBytes(StandardCharsets.UTF_8);
                out.putVarint(name.length);
                out.put(name);
                path.writer.binary(pick(path.choices, random), row, out);
            }
            reader.binary(out.array(), 0, out.length());
        }
        return objects.build();
    }

    private static Column values(DataType type, int rowCount, Random random) {
        return ColumnFixtures.column(type, rowCount, pick(ColumnFixtures.DRAWS, random), random);
    }

    private static <T> T pick(List<T> list, Random random) {
        return list.get(random.nextInt(list.size()));
    }
}

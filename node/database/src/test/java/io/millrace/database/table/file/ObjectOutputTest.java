package io.millrace.database.table.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.database.file.ObjectFiles;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.StoredObject;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ObjectOutputTest {
    private static final Schema NAMES = new Schema(List.of(new Field("s", StringType.STRING)));

    private final MemoryObjects bucket = new MemoryObjects(() -> 0);
    private SettingValues settings = SettingValues.DEFAULTS;

    private QueryContext context() {
        return QueryContext.builder(Principal.NODE).settings(settings).build();
    }

    private static FileEncoding encoding(String format) {
        return new FileEncoding(format, Optional.empty(), FormatSettings.defaults(ZoneOffset.UTC));
    }

    private void insert(String... partitions) {
        CompiledExpressions partitionBy = CompiledExpressions.compile(List.of(Expression.Identifier.of("s")),
                List.of(new NullableType(StringType.STRING)), NAMES, this::context);
        try (ObjectOutput output = new ObjectOutput(bucket.at("out/"), "{_partition_id}/rows.csv",
                Optional.of(partitionBy), encoding("CSV"), NAMES, context())) {
            Stream.of(partitions)
                    .forEach(value -> output.write(new Block(NAMES, List.of(ColumnShapes.string(value)), 1)));
            output.commit();
        }
    }

    @Test
    void aPartitionCannotLeadOutOfThePrefix() {
        for (String value : List.of("..", "../x", "a/../../x", "", "/x", "a\\b", "a\nb", "*")) {
            assertThatThrownBy(() -> insert("good", value)).as(value).isInstanceOf(UserException.class);
        }
        assertThat(bucket.keys()).isEmpty();
        insert("a/b", "%2e%2e", "a/b");
        assertThat(bucket.keys()).containsExactly("out/%2e%2e/rows.csv", "out/a/b/rows.csv");
        assertThat(bucket.at("").get("out/a/b/rows.csv").orElseThrow()).asString().isEqualTo("\"a/b\"\n\"a/b\"\n");
    }

    @Test
    void theOpenPartitionsAreBounded() {
        settings = settings.with(QuerySettings.MAX_PARTITIONS_PER_INSERT_BLOCK, "2");
        assertThatThrownBy(() -> insert("a", "b", "c")).hasMessageContaining("more than 2 objects");
        assertThat(bucket.keys()).isEmpty();
    }

    @Test
    void aFailedCommitTakesBackWhatIsNewAndNamesWhatWasReplaced() {
        insert("a", "z");
        settings = settings.with(QuerySettings.S3_TRUNCATE_ON_INSERT, "1");
        bucket.beforeEach((operation, key) -> {
            if (operation.equals("commit") && key.equals("out/z/rows.csv")) {
                throw new UserException(ErrorCode.S3_ERROR, "Away");
            }
        });
        assertThatThrownBy(() -> insert("a", "b", "z")).hasMessageEndingWith("could not be taken back: a/rows.csv");
        assertThat(bucket.keys()).containsExactly("out/a/rows.csv", "out/z/rows.csv");
    }

    @Test
    void aQueryOfOneColumnFetchesLittleElse() {
        Schema wide = new Schema(IntStream.range(0, 20).mapToObj(i -> new Field("c" + i, NumberType.INT64)).toList());
        Random random = new Random(3);
        int rowCount = 10_000;
        Block rows = new Block(wide, wide.fields()
                .stream()
                .map(_ -> ColumnShapes.ofLongs(NumberType.INT64, random.longs(rowCount).toArray(), rowCount))
                .toList(), rowCount);
        for (String format : List.of("Parquet", "ORC")) {
            ObjectStore store = bucket.at("");
            try (ObjectOutput output = new ObjectOutput(store, format, Optional.empty(), encoding(format), wide,
                    context())) {
                output.write(rows);
                output.commit();
            }
            List<Integer> fetched = new CopyOnWriteArrayList<>();
            ObjectStore counting = (ObjectStore) java.lang.reflect.Proxy.newProxyInstance(getClass().getClassLoader(),
                    new Class<?>[] {ObjectStore.class}, (_, method, arguments) -> {
                        if (method.getName().equals("readUnchanged")) {
                            fetched.add((Integer) arguments[2]);
                        }
                        return method.invoke(store, arguments);
                    });
            StoredObject object = store.find(format).orElseThrow();
            try (BlockStream scan = new FileSource(FileFunction.definition("s3", "S3", wide), encoding(format),
                    query -> new ObjectFiles(counting, "", List.of(object), query.allowance()), Optional.empty())
                    .scan(ScanRequest.of(List.of("c7")), context())) {
                Block read = scan.next();
                assertThat(LongInput.of(read.column(0), NumberType.INT64).at(rowCount - 1))
                        .isEqualTo(LongInput.of(rows.column(7), NumberType.INT64).at(rowCount - 1));
            }
            assertThat(fetched).as(format).hasSizeLessThan(10);
            assertThat(fetched.stream().mapToLong(each -> each).sum()).as(format).isLessThan(object.sizeBytes() / 10);
        }
    }
}

package io.millrace.lake.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.egress.Egress;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.lake.api.CatalogToken;
import io.millrace.lake.api.LakeAccess;
import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakePartitionField;
import io.millrace.lake.api.LakePlace;
import io.millrace.lake.api.LakeProgress;
import io.millrace.lake.api.LakeTable;
import io.millrace.lake.place.TableVersions;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.object.DirectoryStore;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Encryption;
import io.millrace.storage.s3.S3Login;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.ValueText;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.relocated.com.google.common.util.concurrent.MoreExecutors;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Types;

/** Directories on disk and one bucket in memory, with the means to write and read tables there. */
final class TestLake implements LakeAccess {
    static final LakePlace BUCKET = new LakePlace.InBucket(S3Address.parse("http://127.0.0.1:1/lake/t"));
    static final Schema IDS = schema("id Int64");

    final MemoryObjects bucket = new MemoryObjects(System::currentTimeMillis);
    final List<String> opened = new ArrayList<>();
    /** Runs once, when the file of a version is stored and its writer does not know it yet. */
    final AtomicReference<Runnable> afterNextVersion = new AtomicReference<>(() -> {});
    volatile boolean ignoresConditions;
    /** The names in all listings of whole folders. */
    final AtomicInteger listedCount = new AtomicInteger();
    volatile boolean hasKeys;
    volatile S3Encryption lastEncryption = S3Encryption.DEFAULT;

    final ManualTicker ticker = new ManualTicker();
    private final CatalogToken token = new CatalogToken(ticker);
    private final Path scratch;

    TestLake(Path scratch) {
        this.scratch = scratch;
    }

    @Override
    public ObjectStore openDirectory(Path directory) {
        return new DirectoryStore(directory);
    }

    @Override
    public ObjectStore openBucket(S3Address folder, Optional<S3Login.Keys> vendedKeys, Optional<String> region,
            S3Encryption encryption) {
        lastEncryption = encryption;
        opened.add(
                folder.url() + " " + vendedKeys.map(S3Login.Keys::accessKeyId).orElse("-") + " " + region.orElse("-"));
        ObjectStore store = bucket.at(folder.folder() + "/");
        return (ObjectStore) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ObjectStore.class},
                (_, method, arguments) -> {
                    if (ignoresConditions && method.getName().equals("createNew")) {
                        return store.create((String) arguments[0], 0);
                    }
                    Object result;
                    try {
                        result = method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    if (method.getName().equals("putIfAbsent")) {
                        afterNextVersion.getAndSet(() -> {}).run();
                    }
                    if (method.getName().equals("children")) {
                        listedCount.addAndGet(((List<?>) result).size());
                    }
                    return result;
                });
    }

    @Override
    public boolean hasKeysFor(S3Address folder) {
        return hasKeys;
    }

    @Override
    public Egress egress() {
        return Egress.USUAL;
    }

    @Override
    public CatalogToken token() {
        return token;
    }

    @Override
    public void checkUrl(URI url) {
        if (!url.getHost().equals("127.0.0.1")) {
            throw new UserException(ErrorCode.UNACCEPTABLE_URL, url.getHost() + " is not allowed");
        }
    }

    @Override
    public Path scratchDirectory() {
        return scratch;
    }

    /** @param columns each a name and a type */
    static Schema schema(String... columns) {
        return new Schema(Stream.of(columns)
                .map(column -> column.split(" ", 2))
                .map(parts -> new Field(parts[0], DataTypes.parse(parts[1])))
                .toList());
    }

    /** @param rows the text of each value, or {@code NULL}, with {@code |} between them */
    static Block rows(Schema schema, Stream<String> rows) {
        List<String[]> split = rows.map(row -> row.split("\\|", -1)).toList();
        return new Block(schema, IntStream.range(0, schema.size()).mapToObj(i -> {
            DataType type = schema.field(i).type();
            ValueText text = new ValueText(type, FormatSettings.defaults(ZoneOffset.UTC));
            ColumnBuilder column = type.newBuilder(split.size());
            for (String[] row : split) {
                byte[] value = ByteText.encode(row[i]);
                if (row[i].equals("NULL")) {
                    column.appendDefault();
                } else {
                    text.parse(value, 0, value.length, column);
                }
            }
            return column.build();
        }).toList(), split.size());
    }

    static LakeDescription description(LakePlace place, Schema columns, LakePartitionField... partitioning) {
        return new LakeDescription(columns, List.of(partitioning), place, LakeDescription.USUAL_FILE_BYTES,
                Duration.ofHours(1));
    }

    /** With a clock that is ahead. */
    LakeTable open(LakePlace place, Duration ahead) {
        return IcebergTables.open(description(place, IDS), this, InstantSource.offset(InstantSource.system(), ahead),
                KnownTable::find);
    }

    /** Has written one row, on top of the current progress. */
    static LakeAppend begin(LakeTable table, String writer, long id) {
        LakeAppend append = table.begin(writer, table.readProgress(writer), IDS).orElseThrow();
        append.write(rows(IDS, Stream.of(Long.toString(id))));
        return append;
    }

    static void append(LakeTable table, String writer, long id) {
        try (LakeAppend append = begin(table, writer, id)) {
            assertThat(append.commit(new LakeProgress(id, "m"))).isInstanceOf(LakeAppend.Committed.class);
        }
    }

    static void append(LakeTable table, Schema columns, List<Block> blocks) {
        Optional<LakeProgress> progress = table.readProgress("w");
        try (LakeAppend append = table.begin("w", progress, columns).orElseThrow()) {
            blocks.forEach(append::write);
            assertThat(append.commit(new LakeProgress(progress.map(LakeProgress::index).orElse(0L) + 1, "")))
                    .isInstanceOf(LakeAppend.Committed.class);
        }
    }

    /** What another engine does, through the library's own operations. */
    void asAnotherEngine(LakePlace place, Consumer<Table> change) {
        try (TableVersions versions = TableVersions.of(place, this, InstantSource.system())) {
            TableMetadata base = versions.current().orElseThrow();
            DraftOperations draft = new DraftOperations(base, versions.openFiles(), UnaryOperator.identity());
            change.accept(draft.table());
            assertThat(draft.current().changes().isEmpty() || versions.commit(base, draft.current())).isTrue();
        }
    }

    /** Of the current snapshot. Each must exist. */
    List<DataFile> dataFiles(LakePlace place) {
        List<DataFile> files = new ArrayList<>();
        asAnotherEngine(place, table -> table.newScan()
                .includeColumnStats()
                .planWith(MoreExecutors.newDirectExecutorService())
                .planFiles()
                .forEach(task -> {
                    assertThat(table.io().newInputFile(task.file().location()).getLength())
                            .isEqualTo(task.file().fileSizeInBytes());
                    files.add(task.file());
                }));
        return files;
    }

    /** Of a table whose files have one row each, in order. */
    List<Long> ids(LakePlace place) {
        return dataFiles(place).stream()
                .map(file -> Conversions.<Long> fromByteBuffer(Types.LongType.get(), file.lowerBounds().get(1)))
                .sorted()
                .toList();
    }

    List<String> keys(String ending) {
        return bucket.keys().stream().filter(key -> key.endsWith(ending)).toList();
    }

    /** Runs once, before the next such operation on a key with that ending. */
    void before(String operation, String ending, Runnable fault) {
        bucket.beforeEach((name, key) -> {
            if (name.equals(operation) && key.endsWith(ending)) {
                bucket.beforeEach((_, _) -> {});
                fault.run();
            }
        });
    }
}

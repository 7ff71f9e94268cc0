package io.millrace.database.table.file;

import io.millrace.database.file.ObjectSearch;
import io.millrace.database.file.StagedObject;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.output.OutputFormats;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Limits;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The rows of one insert on their way into an object, or into one for each partition. Owned by one thread. */
final class ObjectOutput implements InsertOutput {
    static final String PARTITION_ID = "{_partition_id}";
    private static final long MAX_PARTITIONS = 10_000;
    /** With these, the object could not be named in a URL. */
    private static final Pattern NOT_IN_PARTITION = Pattern.compile("[*?{}\\uFFFD]");

    private final String template;
    private final Optional<CompiledExpressions> partitionBy;
    private final FileEncoding encoding;
    private final Schema schema;
    private final SettingValues settings;
    private final Allowance memory;
    private final S3Limits limits;
    private final ObjectStore store;
    /** By the value of their partition. */
    private final Map<String, Open> open = new LinkedHashMap<>();

    private static final class Open {
        final StagedObject staged;
        final EncodedFile rows;
        long heldBytes;

        Open(StagedObject staged, EncodedFile rows) {
            this.staged = staged;
            this.rows = rows;
        }
    }

    /**
     * Sends nothing yet, and takes ownership of the store.
     *
     * @param template    the key, with {@link #PARTITION_ID} if there are partitions
     * @param partitionBy gives one Nullable(String)
     */
    ObjectOutput(ObjectStore store, String template, Optional<CompiledExpressions> partitionBy, FileEncoding encoding,
            Schema schema, QueryContext context) {
        this.store = store;
        this.template = template;
        this.partitionBy = partitionBy;
        this.encoding = encoding;
        this.schema = schema;
        this.settings = context.settings();
        this.limits = limitsOf(settings);
        this.memory = context.allowance().forTask();
    }

    /** Those that the store must have. */
    static S3Limits limitsOf(SettingValues settings) {
        return S3Limits.USUAL.withStrictPieces(settings.get(QuerySettings.S3_STRICT_UPLOAD_PART_SIZE));
    }

    @Override
    public void write(Block rows) {
        if (partitionBy.isEmpty()) {
            write("", rows);
            return;
        }
        Column values = partitionBy.get().apply(rows).getFirst();
        StringColumn texts = (StringColumn) ((NullableColumn) values).values();
        Map<String, IntStream.Builder> rowsByValue = new LinkedHashMap<>();
        for (int row = 0; row < rows.rowCount(); row++) {
            if (values.isNull(row)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "PARTITION BY gives NULL, which names no object. Give those rows a name with ifNull");
            }
            rowsByValue.computeIfAbsent(texts.stringAt(row), this::admit).add(row);
        }
        rowsByValue.forEach((value, numbers) -> {
            int[] picked = numbers.build().toArray();
            write(value, rows.gather(picked, picked.length));
        });
    }

    /** Opens the object at once, so that too many partition values are refused before they fill the memory. */
    private IntStream.Builder admit(String value) {
        var _ = opened(value);
        return IntStream.builder();
    }

    private void write(String partition, Block rows) {
        Open target = opened(partition);
        target.rows.write(rows);
        count(target);
    }

    private void count(Open target) {
        long bytes = target.staged.heldBytes(limits) + target.rows.heldBytes();
        memory.hold(bytes - target.heldBytes);
        target.heldBytes = bytes;
    }

    private Open opened(String partition) {
        Open known = open.get(partition);
        if (known != null) {
            return known;
        }
        long asked = settings.get(QuerySettings.MAX_PARTITIONS_PER_INSERT_BLOCK);
        long most = asked <= 0 ? MAX_PARTITIONS : Math.min(asked, MAX_PARTITIONS);
        if (open.size() >= most) {
            throw new UserException(ErrorCode.TOO_MANY_PARTS, "PARTITION BY gives more than " + most + " objects. Write"
                    + " them in several inserts, or raise max_partitions_per_insert_block (up to " + MAX_PARTITIONS
                    + ")");
        }
        BlockEncoder encoder = OutputFormats.encoder(encoding.format(), schema, encoding.settings());
        StagedObject staged = stage(key(partition));
        Open added = new Open(staged,
                new EncodedFile(staged.key(), encoder, encoding.compressionOfNew(template), staged.stream()));
        open.put(partition, added);
        count(added);
        return added;
    }

    private String key(String partition) {
        if (NOT_IN_PARTITION.matcher(partition).find()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "PARTITION BY gives '" + partition
                    + "', but the name of an object must be UTF-8 without * ? { }. Use encodeURLComponent");
        }
        return ObjectStore.checked(partitionBy.isEmpty() ? template : template.replace(PARTITION_ID, partition));
    }

    private StagedObject stage(String key) {
        boolean exists = ObjectSearch.find(store, key, memory::checkRunning).isPresent();
        if (!exists || settings.get(QuerySettings.S3_TRUNCATE_ON_INSERT)) {
            return new StagedObject(store, key, exists, memory::checkRunning);
        }
        if (settings.get(QuerySettings.S3_CREATE_NEW_FILE_ON_INSERT)) {
            return new StagedObject(store, StagedObject.nextKey(store, key, memory::checkRunning), false,
                    memory::checkRunning);
        }
        throw new UserException(ErrorCode.BAD_ARGUMENTS, "The object " + store.location() + "/" + key
                + " exists already."
                + " Replace it with s3_truncate_on_insert = 1, or write another with s3_create_new_file_on_insert = 1");
    }

    /** S3 commits one object at a time. New ones go first, because only those can be taken back. */
    @Override
    public void commit() {
        if (partitionBy.isEmpty()) {
            var _ = opened("");
        }
        open.values().forEach(each -> each.rows.finish());
        List<StagedObject> committed = new ArrayList<>();
        try {
            open.values()
                    .stream()
                    .map(each -> each.staged)
                    .sorted(Comparator.comparing(StagedObject::replaces))
                    .forEach(each -> {
                        each.commit();
                        committed.add(each);
                    });
        } catch (UserException e) {
            throw undone(committed, e);
        }
    }

    private UserException undone(List<StagedObject> committed, UserException failure) {
        List<String> left = new ArrayList<>(committed.stream().map(StagedObject::key).toList());
        List<String> added = committed.stream().filter(each -> !each.replaces()).map(StagedObject::key).toList();
        try {
            store.delete(added);
            left = left.subList(added.size(), left.size());
        } catch (UserException e) {
            failure.addSuppressed(e);
        }
        return left.isEmpty() ? failure
                : failure.withDetail(". " + left.size() + " objects were written"
                        + " and could not be taken back: " + String.join(", ", left.stream().limit(20).toList()));
    }

    @Override
    public void close() {
        try (store; memory) {
            open.values().forEach(each -> each.staged.close());
            open.values().forEach(each -> each.rows.close());
        }
    }
}

package io.millrace.lake.iceberg;

import io.millrace.lake.api.CatalogLogin;
import io.millrace.lake.api.LakeAccess;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakePartitionField;
import io.millrace.lake.api.LakePlace;
import io.millrace.lake.api.LakeTable;
import io.millrace.lake.data.PartitionNumbers;
import io.millrace.lake.delete.KeyColumn;
import io.millrace.lake.place.TableVersions;
import io.millrace.lake.schema.LakePartitioning;
import io.millrace.lake.schema.LakeTypes;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.ObjectWriter;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.ThreadPools;

/** Checks, creates and opens tables. Each failure is a {@link UserException}. */
public final class IcebergTables {
    private IcebergTables() {}

    /** Without the last two, a table would keep every version for ever. */
    private static Map<String, String> propertiesOf(LakeDescription description) {
        return Map.of(TableProperties.FORMAT_VERSION, Integer.toString(description.formatVersion()),
                TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true",
                TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, "100");
    }

    /**
     * Lets the library add the shutdown hooks of its thread pools, which stay unused. Otherwise its first commit adds them, and that fails
     * in a node that is stopping.
     */
    public static void initializeLibrary() {
        var _ = ThreadPools.getWorkerPool();
    }

    /** Without I/O: whether Iceberg has such columns and partitions. */
    public static void check(LakeDescription description) {
        org.apache.iceberg.Schema schema = LakeTypes.schemaOf(description);
        LakePartitioning.specOf(schema, description.partitioning());
        for (LakePartitionField field : description.partitioning()) {
            // A field becomes binary by being replaced, which Iceberg does not allow for the source of a partition.
            if (description.binaryColumns().contains(field.column())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Column " + field.column()
                        + " cannot be binary, because the table is partitioned by it. Let the view keep its bytes with base64Encode");
            }
        }
        description.key().ifPresent(key -> key.forEach(name -> KeyColumn.of(schema.asStruct().field(name))));
        if (description.place() instanceof LakePlace.InCatalog catalog) {
            requireHttp(catalog.url());
            if (catalog.login() instanceof CatalogLogin.Client client) {
                client.tokenUrl().ifPresent(IcebergTables::requireHttp);
            }
            if (catalog.namespace().isEmpty() || Stream.concat(catalog.namespace().stream(), Stream.of(catalog.table()))
                    .anyMatch(name -> name.matches("\\.{0,2}"))) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "A table in an Iceberg catalog needs a namespace and a name");
            }
        }
    }

    private static void requireHttp(URI url) {
        if (!String.valueOf(url.getScheme()).matches("https?") || url.getHost() == null || url.getUserInfo() != null
                || url.getQuery() != null || url.getFragment() != null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The URLs of an Iceberg catalog and its token server"
                            + " must begin with https:// or http:// and a host, and have no user, query or fragment");
        }
    }

    /** Creates the table unless it exists. Then checks that files can be written, and that one without a key takes the columns. */
    public static LakeTable create(LakeDescription description, LakeAccess access) {
        return open(description, access, InstantSource.system(), versions -> {
            org.apache.iceberg.Schema schema = LakeTypes.schemaOf(description);
            if (versions.current().isEmpty()) {
                versions.create(schema, LakePartitioning.specOf(schema, description.partitioning()),
                        propertiesOf(description));
            }
            KnownTable table = KnownTable.find(versions);
            TableMetadata current = table.current();
            if (description.key().isEmpty()) {
                KnownTable.requireAppendable(current, versions);
                var _ = new PartitionNumbers(new MatchedColumns(description.columns(), current.schema()),
                        current.spec()); // may refuse
            }
            ObjectStore store = versions.openFiles().store();
            String probe = Attempt.begin(Attempt.writerOf(table.uuid(), ""), 0).marker();
            try {
                if (description.place() instanceof LakePlace.InBucket) {
                    requireConditions(store, probe);
                } else {
                    store.put(probe, new byte[0]);
                }
            } finally {
                store.delete(List.of(probe));
            }
            return table;
        });
    }

    /** Otherwise two writers could both create the same version, and the rows of the first would be lost. */
    private static void requireConditions(ObjectStore store, String probe) {
        writeNew(store, probe);
        try {
            writeNew(store, probe);
        } catch (UserException _) {
            return;
        }
        throw new UserException(ErrorCode.NOT_IMPLEMENTED, "The server of " + store.location()
                + " ignores If-None-Match, so one commit could replace another, and rows would be lost."
                + " Write to it through a REST catalog");
    }

    private static void writeNew(ObjectStore store, String key) {
        try (ObjectWriter writer = store.createNew(key, 0)) {
            writer.commit();
        }
    }

    /**
     * @param clock the cluster's, by which snapshots and the files of abandoned commits expire
     * @throws UserException UNKNOWN_TABLE if there is none
     */
    public static LakeTable open(LakeDescription description, LakeAccess access, InstantSource clock) {
        return open(description, access, clock, KnownTable::find);
    }

    static LakeTable open(LakeDescription description, LakeAccess access, InstantSource clock,
            Function<TableVersions, KnownTable> find) {
        check(description);
        TableVersions versions = TableVersions.of(description.place(), access, clock);
        try {
            return new IcebergTable(KnownTable.reported(versions, () -> find.apply(versions)), description, access,
                    clock);
        } catch (RuntimeException e) {
            try (versions) {
                throw e;
            }
        }
    }
}

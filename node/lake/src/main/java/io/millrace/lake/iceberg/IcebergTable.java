package io.millrace.lake.iceberg;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.database.table.iceberg.ViewRows;
import io.millrace.formats.columnar.ColumnarWriter;
import io.millrace.lake.api.LakeAccess;
import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakeOwner;
import io.millrace.lake.api.LakeProgress;
import io.millrace.lake.api.LakeSources;
import io.millrace.lake.api.LakeTable;
import io.millrace.lake.api.UpsertFailpoints;
import io.millrace.lake.data.PartitionedFiles;
import io.millrace.lake.place.LakeFiles;
import io.millrace.lake.schema.LakeTypes;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Schema;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.types.Types;

/** An open table. */
final class IcebergTable implements LakeTable {
    private static final String GROUP_PROPERTY = "millrace.group.";

    private final KnownTable table;
    private final LakeDescription description;
    private final LakeAccess access;
    private final InstantSource clock;

    /** Takes ownership of the table's versions. */
    IcebergTable(KnownTable table, LakeDescription description, LakeAccess access, InstantSource clock) {
        this.table = table;
        this.description = description;
        this.access = access;
        this.clock = clock;
    }

    private <T> T reported(Supplier<T> work) {
        return KnownTable.reported(table.versions(), work);
    }

    @Override
    public Optional<LakeProgress> readProgress(String writerId) {
        return reported(() -> WriterState.of(table.current(), writerId).progress());
    }

    @Override
    public LakeSources readSources() {
        return reported(() -> {
            TableMetadata current = table.current();
            boolean hasRows = Optional.ofNullable(current.currentSnapshot())
                    .filter(snapshot -> snapshot.summary() == null
                            || !"0".equals(snapshot.summary().get(SnapshotSummary.TOTAL_RECORDS_PROP)))
                    .isPresent();
            return new LakeSources(hasRows, current.properties()
                    .entrySet()
                    .stream()
                    .filter(property -> property.getKey().startsWith(GROUP_PROPERTY))
                    .collect(Collectors.toMap(property -> property.getKey().substring(GROUP_PROPERTY.length()),
                            Map.Entry::getValue)));
        });
    }

    @Override
    public void recordSources(Map<String, String> groups) {
        Map<String, String> properties = groups.entrySet()
                .stream()
                .collect(Collectors.toMap(group -> GROUP_PROPERTY + group.getKey(), Map.Entry::getValue));
        reported(() -> table.change(current -> Optional.of(current)
                .filter(_ -> current.properties().entrySet().containsAll(properties.entrySet())
                        || table.versions()
                                .commit(current, TableMetadata.buildFrom(current).setProperties(properties).build()))));
    }

    @Override
    public void addColumns(Schema columns) {
        List<Types.NestedField> fields = LakeTypes.schemaOf(columns).columns();
        reported(() -> table.change(current -> Optional.of(current).filter(_ -> tryAdding(fields, current))));
    }

    /** False after a conflict. */
    private boolean tryAdding(List<Types.NestedField> fields, TableMetadata current) {
        List<Types.NestedField> missing = fields.stream()
                .filter(field -> current.schema().asStruct().field(field.name()) == null)
                .toList();
        if (missing.isEmpty()) {
            return true;
        }
        DraftOperations draft = new DraftOperations(current, table.versions().openFiles(), UnaryOperator.identity());
        UpdateSchema update = draft.table().updateSchema();
        for (Types.NestedField field : missing) {
            requireNewName(field.name(), current);
            requireNoPartitionField(field.name(), current);
            update.addColumn(null, field.name(), field.type());
        }
        update.commit();
        return table.versions().commit(current, draft.current());
    }

    /** Adding a column again that another engine has renamed would silently split its values between two columns. */
    private void requireNewName(String name, TableMetadata current) {
        Types.NestedField similar = current.schema().asStruct().caseInsensitiveField(name);
        if (similar != null || current.schemas().stream().anyMatch(old -> old.asStruct().field(name) != null)) {
            throw new UserException(ErrorCode.INCOMPATIBLE_COLUMNS, "The Iceberg table " + table.versions().name()
                    + (similar != null
                            ? " spells the column " + name + " as " + similar.name()
                                    + ". Use the same name on both sides"
                            : " had a column " + name
                                    + ", which another engine has dropped or renamed. Give the table a"
                                    + " column of this name again there"));
        }
    }

    private void requireNoPartitionField(String name, TableMetadata current) {
        if (current.specs()
                .stream()
                .flatMap(spec -> spec.fields().stream())
                .anyMatch(each -> each.name().equals(name))) {
            throw new UserException(ErrorCode.INCOMPATIBLE_COLUMNS, "The Iceberg table " + table.versions().name()
                    + " has a partition field " + name + ", and so can have no column of that name");
        }
    }

    @Override
    public Optional<LakeAppend> begin(String writerId, Optional<LakeProgress> expected, Schema columns) {
        return reported(() -> {
            TableMetadata current = table.current(); // step 1
            KnownTable.requireAppendable(current, table.versions());
            WriterState state = WriterState.of(current, writerId);
            if (!state.progress().equals(expected)) {
                return Optional.empty();
            }
            LakeFiles files = table.versions().openFiles();
            Attempt attempt = Attempt.begin(Attempt.writerOf(table.uuid(), writerId), state.commitCount());
            PartitionedFiles data = new PartitionedFiles(new MatchedColumns(columns, current.schema()), current.spec(),
                    new PartitionedFiles.Folder(files.store(), attempt.folder(), files.locationOf(attempt.folder())),
                    new PartitionedFiles.Sizes(description.fileBytes(), ColumnarWriter.MAX_BATCH_BYTES),
                    access.scratchDirectory());
            return Optional
                    .of(new IcebergAppend(table, new PendingCommit(table, files, writerId, state, attempt), data));
        });
    }

    @Override
    public Optional<LakeAppend.Outcome> upsert(LakeOwner owner, ViewRows rows, Failpoints failpoints) {
        failpoints.reach(UpsertFailpoints.BEFORE_PROGRESS);
        return reported(() -> new IcebergUpsert(table, description, access.scratchDirectory(), owner.writerId(), rows,
                failpoints).run(owner));
    }

    @Override
    public void publish() {
        reported(() -> {
            table.versions().tidy();
            return table;
        });
    }

    @Override
    public void keepUp(String writerId) {
        reported(() -> {
            TableMetadata current = table.current(); // renews the keys that a catalog gives out
            new TableUpkeep(table, table.versions().openFiles(), clock.millis()).run(writerId,
                    description.snapshotLifetime());
            return current;
        });
    }

    @Override
    public void close() {
        table.versions().close();
    }
}

package io.millrace.lake.table;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.system.OutboxStatus;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.database.table.iceberg.KeyedLake;
import io.millrace.database.table.iceberg.ViewRows;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.database.table.outbox.OutboxRules;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.lake.api.LakeTable;
import io.millrace.lake.schema.LakeTypes;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ScannedTable;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.s3.S3UriStyle;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Appends to an Iceberg table, through its outbox. A table with ORDER BY follows a view instead, and its outbox is never started. Nothing but
 * {@link #createInLake}, {@link #openLake} and {@link #upsert} waits for the lake.
 */
public final class IcebergEngine implements OutboxEngine, KeyedLake {
    private final TableEntry entry;
    private final TableServices services;
    private volatile @Nullable IcebergDestination destination;
    private volatile @Nullable Outbox outbox;
    private volatile @Nullable LakeUpserts upserts;

    public IcebergEngine(TableEntry entry, TableServices services) {
        this.entry = entry;
        this.services = services;
    }

    @Override
    public TableEntry entry() {
        return entry;
    }

    private IcebergDestination trial() {
        return new IcebergDestination(entry, services, Optional.empty());
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        if (after.tables().anyMatch(view -> view.innerTable().equals(Optional.of(entry.name())))) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "A view cannot have the engine " + entry.engineName()
                            + ". Create the table first, and then the view with TO");
        }
        Definitions.checkColumns(describe(), services.server());
        trial().check(isNew);
    }

    /** Makes the table in the lake, or checks that the one there fits and can be written. */
    public void createInLake(S3UriStyle asked) {
        IcebergDestination lake = trial();
        lake.requireStyle(asked);
        lake.create();
    }

    /** Reads the table in the lake with the credentials of this definition. The caller closes it. */
    public LakeTable openLake() {
        return trial().open();
    }

    @Override
    public void open(@Nullable TableEngine previous) {
        if (previous instanceof IcebergEngine before) {
            destination = new IcebergDestination(entry, services, Optional.of(before.destination()));
            outbox = before.outbox();
            outbox().use(destination());
        } else {
            destination = trial();
            outbox = new Outbox(entry.uuid(), destination(), services.storage());
            if (!entry.isKeyedLake()) {
                outbox().start(); // also without a view, since an INSERT on any node may create it
            }
        }
        upserts = entry.isKeyedLake() ? destination().newUpserts() : null;
    }

    @Override
    public DataType typeFor(DataType type) {
        return LakeTypes.orText(type);
    }

    @Override
    public void upsert(ViewRows rows) {
        Objects.requireNonNull(upserts, "not open, or without a key").upsert(rows);
    }

    @Override
    public Outbox outbox() {
        return Objects.requireNonNull(outbox, "not open");
    }

    @Override
    public FlushDelay flushDelay() {
        return new FlushDelay(destination().rules().flushPeriod(), "")
                .or(new FlushDelay(leastBlockAge(), "the outbox of " + entry().name() + " is behind"));
    }

    /** See {@link OutboxRules#leastBlockAge}. */
    @Override
    public Duration leastBlockAge() {
        return OutboxRules.leastBlockAge(outbox().status().map(OutboxStatus::unsentBlocks).orElse(0));
    }

    @Override
    public IcebergDestination destination() {
        return Objects.requireNonNull(destination, "not open");
    }

    @Override
    public boolean hasSentRows() {
        try (LakeTable lake = openLake()) {
            return lake.readSources().hasRows();
        }
    }

    @Override
    public void checkNewColumns(List<Field> added) {
        new IcebergDefinition(entry).checkWith(added);
    }

    @Override
    public TableLayout outboxLayout() {
        return new IcebergDefinition(entry).layout();
    }

    @Override
    public TableSource rows() {
        return new ScannedTable(describe(), (_, _) -> {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Iceberg table " + entry.name()
                    + " can only be written."
                    + " Read it with Spark, Trino, DuckDB, pyiceberg or ClickHouse. To query the same rows here,"
                    + " add a view that writes them to a MergeTree table too");
        });
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        if (entry.isKeyedLake()) {
            throw takesNoInserts(entry);
        }
        destination().checkRows(rows);
        return new TableWrite.Outgoing(destination(), outbox());
    }

    /** Returns the error for a table with a key. */
    public static UserException takesNoInserts(TableEntry lake) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, "The Iceberg table " + lake.name()
                + " has ORDER BY, so its rows are those of one view with REFRESH … INCREMENTAL TO "
                + SqlText.name(lake.name())
                + ". To append rows, create it without ORDER BY");
    }

    @Override
    public void clear() {
        throw new UserException(ErrorCode.NOT_IMPLEMENTED, "TRUNCATE is not supported for " + entry.name()
                + (entry.isKeyedLake() ? ": its rows are those of its view. Truncate the table that the view reads"
                        : ": rows of an Iceberg table are never deleted from here. Use another engine, such as Spark or Trino"));
    }

    @Override
    public void detach() {
        Optional.ofNullable(outbox).ifPresent(Outbox::detach);
    }

    @Override
    public void drop() {
        detach();
        Outbox.drop(entry, services.storage());
        services.server().files().deleteTable(entry.uuid());
    }

    @Override
    public void close() {
        Optional.ofNullable(outbox).ifPresent(open -> open.release(destination()));
        Optional.ofNullable(upserts).ifPresent(LakeUpserts::close);
    }
}

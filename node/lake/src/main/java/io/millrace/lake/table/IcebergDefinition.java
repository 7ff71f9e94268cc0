package io.millrace.lake.table;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.database.table.outbox.OutboxRules;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakePlace;
import io.millrace.lake.schema.LakePartitioning;
import io.millrace.lake.schema.LakeTypes;
import io.millrace.sql.settings.Settings;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What a CREATE TABLE with an Iceberg engine means, but for the {@link IcebergAddress}. Throws a UserException for a wrong one. Pure. */
public record IcebergDefinition(TableEntry table) {
    private static final long MAX_BYTES = 1L << 50;
    /** Each costs memory on every replica. */
    private static final long MAX_BLOCKS = 1_000_000;

    private Map<String, String> settings() {
        return Settings.texts(table.storage().settings());
    }

    public TableLayout layout() {
        return new TableLayout(table.schemaVersion(),
                table.columns()
                        .stream()
                        .filter(CatalogColumn::isStored)
                        .map(column -> new TableColumn(column.id(), column.name(), column.type()))
                        .toList(),
                List.of());
    }

    OutboxRules rules() {
        Map<String, String> settings = settings();
        return new OutboxRules(IcebergSetting.ICEBERG_OUTBOX_MAX_BLOCKS.numberIn(settings, 1, MAX_BLOCKS),
                IcebergSetting.ICEBERG_OUTBOX_MAX_BYTES.numberIn(settings, 1, MAX_BYTES),
                Duration.ofMillis(
                        IcebergSetting.ICEBERG_COMMIT_INTERVAL_MS.numberIn(settings, 0, Duration.ofDays(1).toMillis())),
                IcebergSetting.ICEBERG_COMMIT_BYTES.numberIn(settings, 1, 1L << 30));
    }

    boolean hasSharedDirectory() {
        return IcebergSetting.ICEBERG_SHARED_DIRECTORY.numberIn(settings(), 0, 1) == 1;
    }

    LakeDescription description(LakePlace place) {
        Map<String, String> settings = settings();
        return new LakeDescription(layout().schema(), new IcebergPartitioning(table).fields(), place,
                IcebergSetting.ICEBERG_FILE_BYTES.numberIn(settings, 1 << 20, 4L << 30),
                Duration.ofMillis(IcebergSetting.ICEBERG_SNAPSHOT_LIFETIME_MS.numberIn(settings, 0,
                        Duration.ofDays(36_500).toMillis())));
    }

    /** Refuses further columns that Iceberg has no type for, or whose names it takes for those of other columns or of partition fields. */
    public void checkWith(List<Field> added) {
        Schema columns = new Schema(Stream.concat(layout().schema().fields().stream(),
                added.stream().filter(field -> table.column(field.name()).isEmpty())).toList());
        var _ = LakePartitioning.specOf(LakeTypes.schemaOf(columns), new IcebergPartitioning(table).fields());
    }
}

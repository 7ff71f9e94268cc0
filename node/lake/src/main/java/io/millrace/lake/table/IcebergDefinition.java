package io.millrace.lake.table;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.database.table.outbox.OutboxRules;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakeOwner;
import io.millrace.lake.api.LakePlace;
import io.millrace.lake.schema.LakePartitioning;
import io.millrace.lake.schema.LakeTypes;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a CREATE TABLE with an Iceberg engine means, but for the {@link IcebergAddress}. Throws a UserException for a wrong one. Pure. */
public record IcebergDefinition(TableEntry table) {
    private static final long MAX_BYTES = 1L << 50;
    /** Each costs memory on every replica. */
    private static final long MAX_BLOCKS = 1_000_000;
    /**
     * The default size of a data file in a table with a key. Readers filter every row of a file that has deleted ones, and a commit writes all deleted
     * positions of each file that it touches. So these files are smaller than those that are only appended.
     */
    private static final long KEYED_FILE_BYTES = 32L << 20;
    private static final List<IcebergSetting> OF_OUTBOX = List.of(IcebergSetting.ICEBERG_COMMIT_INTERVAL_MS,
            IcebergSetting.ICEBERG_COMMIT_BYTES,
            IcebergSetting.ICEBERG_OUTBOX_MAX_BYTES, IcebergSetting.ICEBERG_OUTBOX_MAX_BLOCKS);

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

    /** A table that is created again or restored has another UUID, so to it the rows in the lake are those of another writer. */
    LakeOwner owner() {
        Map<String, String> settings = settings();
        return new LakeOwner(table.uuid().toString(),
                Stream.of(IcebergSetting.ICEBERG_PREVIOUS_WRITERS.in(settings).split(","))
                        .map(String::strip)
                        .filter(id -> !id.isEmpty())
                        .toList(),
                IcebergSetting.ICEBERG_OVERWRITE_FOREIGN_ROWS.numberIn(settings, 0, 1) == 1);
    }

    /** Refuses what would have no effect in a table of this kind. */
    void checkClauses() {
        List<IcebergSetting> unused = table.isKeyedLake() ? OF_OUTBOX
                : List.of(IcebergSetting.ICEBERG_OVERWRITE_FOREIGN_ROWS, IcebergSetting.ICEBERG_PREVIOUS_WRITERS,
                        IcebergSetting.ICEBERG_BINARY_COLUMNS);
        unused.stream().filter(setting -> settings().containsKey(setting.key())).findFirst().ifPresent(setting -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Setting " + setting.key() + " is only for an Iceberg table "
                            + (table.isKeyedLake()
                                    ? "without ORDER BY. One with it gets a commit for each round of its view"
                                    : "with ORDER BY"));
        });
        table.columns()
                .stream()
                .filter(column -> table.isKeyedLake() && column.written().defaultKind() != null)
                .findFirst()
                .ifPresent(column -> {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "An Iceberg table with ORDER BY gets all values from its view, so column "
                                    + column.name() + " can have no " + column.written().defaultKind()
                                    + ". Compute it in the view's query");
                });
    }

    private Optional<List<String>> key() {
        return Optional.ofNullable(table.storage().orderBy())
                .map(key -> key.elements().stream().map(this::columnOf).distinct().toList());
    }

    private String columnOf(DdlStatement.KeyElement element) {
        if (element.expression() instanceof Expression.Identifier name && table.column(name.joined()).isPresent()
                && element.equals(new DdlStatement.KeyElement(name, false))) {
            return name.joined();
        }
        throw new UserException(ErrorCode.BAD_ARGUMENTS,
                "The ORDER BY of an Iceberg table names the columns that tell its rows apart, without DESC, and "
                        + SqlText.format(element.expression())
                        + " does not. Leave it out for a table that is only appended to");
    }

    /** The table follows the columns of its view, so it need not have all of these. */
    private Set<String> binaryColumns() {
        String text = IcebergSetting.ICEBERG_BINARY_COLUMNS.in(settings());
        String refusal = "Setting " + IcebergSetting.ICEBERG_BINARY_COLUMNS.key()
                + " has names of columns with commas between them, such as 'photo, `raw data`', not "
                + SqlText.string(text);
        Expression parsed;
        try {
            parsed = SqlParser.parseExpression("names(" + text + ")");
        } catch (UserException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, refusal, e);
        }
        if (parsed instanceof Expression.FunctionCall list && list.name().equals("names")
                && list.arguments().stream().allMatch(Expression.Identifier.class::isInstance)) {
            return list.arguments()
                    .stream()
                    .map(name -> ((Expression.Identifier) name).joined())
                    .collect(Collectors.toSet());
        }
        throw new UserException(ErrorCode.BAD_ARGUMENTS, refusal);
    }

    private long fileBytes() {
        return table.isKeyedLake() && !settings().containsKey(IcebergSetting.ICEBERG_FILE_BYTES.key())
                ? KEYED_FILE_BYTES
                : IcebergSetting.ICEBERG_FILE_BYTES.numberIn(settings(), 1 << 20, 4L << 30);
    }

    LakeDescription description(LakePlace place, int formatVersion) {
        Map<String, String> settings = settings();
        return new LakeDescription(layout().schema(), new IcebergPartitioning(table).fields(), key(), binaryColumns(),
                formatVersion,
                place, fileBytes(),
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

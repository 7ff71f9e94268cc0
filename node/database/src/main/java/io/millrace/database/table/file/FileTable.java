package io.millrace.database.table.file;

import io.millrace.catalog.definition.EngineClause;
import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.file.DataFile;
import io.millrace.database.file.FileDirectory;
import io.millrace.database.file.FileSet;
import io.millrace.database.file.StagedFile;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.formats.compression.FileCompression;
import io.millrace.formats.infer.FormatDetection;
import io.millrace.formats.output.OutputFormats;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** A table with {@code ENGINE = File(format [, path [, compression]])} on this node. Immutable. */
public final class FileTable {
    private static final Set<String> OWN_SETTINGS = Set.of(QuerySettings.ENGINE_FILE_TRUNCATE_ON_INSERT.name(),
            QuerySettings.ENGINE_FILE_ALLOW_CREATE_MULTIPLE_FILES.name(),
            QuerySettings.ENGINE_FILE_EMPTY_IF_NOT_EXISTS.name(), QuerySettings.ENGINE_FILE_SKIP_EMPTY_FILES.name());
    /**
     * The File table that the running INSERT names, and the output that takes its blocks. The output belongs to the whole INSERT, which
     * changes the file once. The blocks come here through the usual insert path, which knows nothing of files.
     */
    private static final ScopedValue<Map.Entry<UUID, FileOutput>> INSERT = ScopedValue.newInstance();

    private final TableDefinition definition;
    private final ServerDefaults server;
    private final boolean ownsFiles;
    private final FileDirectory directory;
    private final String path;
    private final SettingValues settings;
    private final FileEncoding encoding;

    /** Touches no file. Throws a UserException for a wrong definition. */
    public FileTable(TableEntry entry, ServerDefaults server) {
        EngineClause clause = new EngineClause(entry);
        clause.requireArguments(1, 3, "a format, and perhaps a path and a compression");
        this.definition = Definitions.of(entry, List.of());
        this.server = server;
        if (!definition.columns().stream().allMatch(ColumnDefinition::isOrdinary)) {
            throw clause.error(ErrorCode.BAD_ARGUMENTS, "The engine takes no MATERIALIZED, ALIAS or EPHEMERAL columns");
        }
        clause.checkSettings(Settings.texts(entry.storage().settings())
                .keySet()
                .stream()
                .filter(name -> OWN_SETTINGS.contains(name) || FormatSettings.isKnown(name))
                .collect(Collectors.toSet()), Map.of());
        this.settings = SettingValues.DEFAULTS.with(entry.storage().settings());
        this.ownsFiles = !namesPath(entry.storage());
        String format = clause.text(0).equalsIgnoreCase("auto")
                ? Optional.of(clause)
                        .filter(_ -> !ownsFiles)
                        .flatMap(_ -> FormatDetection.ofFileName(clause.text(1)))
                        .orElseThrow(() -> clause.error(ErrorCode.BAD_ARGUMENTS,
                                "Name the format: no ending of a path tells it"))
                : FileEncoding.requireKnown(clause.text(0));
        this.directory = ownsFiles ? server.files().ofTable(entry.uuid()) : server.files().user();
        this.path = ownsFiles ? "data." + format : clause.text(1);
        this.encoding = new FileEncoding(format, ownsFiles ? Optional.of(FileCompression.NONE)
                : FileCompression.named(clause.arguments().size() > 2 ? clause.text(2) : "auto"),
                settings.formats(server.formats()));
    }

    /** Whether this is a File table whose files are below {@code user_files_path}. */
    public static boolean namesPath(DdlStatement.Storage storage) {
        DdlStatement.Engine engine = storage.engine();
        return engine != null && engine.name().equals(EngineName.FILE.text()) && engine.argumentList().size() > 1;
    }

    public static TableDefinition describe(TableEntry entry) {
        return Definitions.of(entry, FileSource.VIRTUAL);
    }

    /** @throws UserException DATABASE_ACCESS_DENIED (291) for a path outside the directory */
    public void checkPath() {
        directory.check(path);
    }

    /** @throws UserException if the path has wildcards, or a format that can only be read */
    public void checkWritable() {
        directory.stage(path).close();
        if (!OutputFormats.isKnown(encoding.format())) {
            throw new UserException(ErrorCode.UNKNOWN_FORMAT,
                    "Cannot write to " + definition.fullName() + ": the format " + encoding.format()
                            + " can only be read");
        }
    }

    public TableSource rows() {
        boolean hasDefaults = definition.columns().stream().anyMatch(column -> column.expression() != null);
        return new FileSource(definition, encoding, scan -> FileSet.of(files(scan)),
                hasDefaults ? Optional.of(new TargetColumns(definition, server.zone(), server.contexts()))
                        : Optional.empty());
    }

    private List<DataFile> files(QueryContext context) {
        if (directory.meansSeveral(path)) {
            return FileFunction.list(directory, path, encoding, withOwn(context.settings()), context);
        }
        if (hasNumberedFiles()) {
            return numberedFiles();
        }
        // TRUNCATE leaves an empty file.
        return FileFunction.list(directory, path, encoding,
                withOwn(context.settings()).with(QuerySettings.ENGINE_FILE_SKIP_EMPTY_FILES, "1"), context);
    }

    /** Those with data, of a table without a path. */
    public List<DataFile> ownFiles() {
        return ownsFiles ? numberedFiles() : List.of();
    }

    private List<DataFile> numberedFiles() {
        return directory.listNumbered(path).stream().filter(file -> file.sizeBytes() > 0).toList();
    }

    private boolean hasNumberedFiles() {
        return ownsFiles || settings.get(QuerySettings.ENGINE_FILE_ALLOW_CREATE_MULTIPLE_FILES);
    }

    /** The table's own settings come before those of the statement. */
    private SettingValues withOwn(SettingValues ofStatement) {
        return ofStatement.with(settings);
    }

    /** For the rows of one insert. It puts no file beside the table's own that the table would not read. */
    public FileOutput output(SettingValues ofStatement) {
        SettingValues both = withOwn(ofStatement);
        return new FileOutput(directory, path, encoding,
                Definitions.declaredSchema(definition.columns()),
                hasNumberedFiles() ? both : both.with(QuerySettings.ENGINE_FILE_ALLOW_CREATE_MULTIPLE_FILES, "0"));
    }

    public void commit(FileOutput output) {
        output.commit();
        if (output.replaces() && hasNumberedFiles()) {
            directory.deleteNumbered(path);
        }
    }

    /** Does work in which the blocks for this table go to that output, so that one INSERT is one change of the file. */
    public void writingTo(FileOutput output, Runnable work) {
        ScopedValue.where(INSERT, Map.entry(definition.uuid(), output)).run(work);
    }

    /** Outside of {@link #writingTo}, as for the target of a view, each block is a change of its own. */
    public void write(Block rows) {
        if (INSERT.isBound() && INSERT.get().getKey().equals(definition.uuid())) {
            INSERT.get().getValue().write(rows);
        } else if (rows.rowCount() > 0) {
            try (FileOutput output = output(SettingValues.DEFAULTS)) {
                output.write(rows);
                commit(output);
            }
        }
    }

    /** Puts an empty file in the place of the old one, which running queries go on reading. */
    public void truncate() {
        try (StagedFile empty = directory.stage(path)) {
            var _ = empty.commit(StagedFile.IfFilled.REPLACE, Allowance::checkCurrent);
        }
        if (hasNumberedFiles()) {
            directory.deleteNumbered(path);
        }
    }
}

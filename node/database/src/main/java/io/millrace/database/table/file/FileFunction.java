package io.millrace.database.table.file;

import io.millrace.database.file.DataFile;
import io.millrace.database.file.FileDirectory;
import io.millrace.database.file.FileSet;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.access.Need;
import io.millrace.sql.function.Argument;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.table.FileCall;
import io.millrace.sql.table.FileTables;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The table function {@code file}: files below {@code user_files_path} on this node. Any thread. */
public record FileFunction(ServerDefaults server) {
    /** Other statements take any value, as they did before there was this function. */
    private static final String RENAME_FILES = "rename_files_after_processing";

    /** What an INSERT writes to. */
    public record Target(TableDefinition definition, Supplier<InsertOutput> output) {}

    /** For a statement that has no query around the call. */
    public static FileCall evaluate(Expression.FunctionCall call, QueryContext context) {
        return FileCall.of(call, argument -> text(argument, context));
    }

    /** Empty for a literal that is no string. */
    static Optional<String> text(Expression argument, QueryContext context) {
        if (argument instanceof Expression.Identifier word) {
            return Optional.of(word.joined());
        }
        if (argument instanceof Literal && !(argument instanceof Literal.StringLiteral)) {
            return Optional.empty();
        }
        Column value = SmallRows.constant(argument, StringType.STRING, () -> context);
        return Optional.of(new Argument(StringType.STRING, value).string());
    }

    /** See {@link FileTables#open(FileCall, SettingValues, QueryContext)}. */
    public TableSource open(FileCall call, SettingValues settings, QueryContext context) {
        context.principal().require(Need.source(Privilege.READ, Privilege.FILE));
        if (!settings.texts().getOrDefault(RENAME_FILES, "").isEmpty()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Setting " + RENAME_FILES + " is not supported: the files would stay, and be read again");
        }
        server.files().user().check(call.path());
        FileShape shape = shape(call, formats(settings, context), context);
        FileEncoding encoding = shape.encoding(call.format());
        return new FileSource(definition(call.columns(settings).orElseGet(() -> shape.columns(encoding))), encoding,
                scan -> FileSet.of(list(server.files().user(), call.path(), encoding, settings, scan)),
                Optional.empty());
    }

    /**
     * The call with its format and its structure.
     *
     * @param formats those that the files will be read with
     */
    public FileCall complete(FileCall call, FormatSettings formats, QueryContext context) {
        FileShape shape = shape(call, formats, context);
        FileEncoding encoding = shape.encoding(call.format());
        return new FileCall(call.path(), Optional.of(encoding.format()),
                call.columns(context.settings()).or(() -> Optional.of(shape.columns(encoding))), call.compression());
    }

    /** @param selected the columns of the INSERT's query; empty if it has data instead */
    public Target target(FileCall call, Supplier<Optional<Schema>> selected, QueryContext context) {
        context.principal().require(Need.source(Privilege.WRITE, Privilege.FILE));
        FileShape shape = shape(call, formats(context.settings(), context), context);
        FileEncoding encoding = shape.encoding(call.format());
        Schema schema = call.columns(context.settings()).or(selected).orElseGet(() -> shape.columns(encoding));
        return new Target(definition(schema),
                () -> new FileOutput(server.files().user(), call.path(), encoding, schema, context.settings()));
    }

    private FileShape shape(FileCall call, FormatSettings formats, QueryContext context) {
        FileDirectory directory = server.files().user();
        return new FileShape(call.path(), call.compression(), formats, context, () -> {
            context.principal().require(Need.source(Privilege.READ, Privilege.FILE));
            List<DataFile> files = directory.list(call.path(), context::checkRunning);
            if (files.isEmpty() && !directory.meansSeveral(call.path())) {
                throw new UserException(ErrorCode.CANNOT_STAT, missing(call.path())
                        + ", so its format and columns cannot be found. For a new file, name them: file(path, format, structure)");
            }
            return files;
        }, FileShape.Wording.FILE);
    }

    /** A subquery can name a schema registry that the statement as a whole was not asked about. */
    FormatSettings formats(SettingValues settings, QueryContext context) {
        FormatSetting registry = FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_URL;
        if (!settings.text(registry).isEmpty()
                && !settings.text(registry).equals(context.rights().profile().values().text(registry))) {
            context.principal().require(Need.source(Privilege.READ, Privilege.URL));
        }
        return settings.formats(FormatSettings.defaults(context.serverZone()).withSchemas(server.formats().schemas()));
    }

    private static TableDefinition definition(Schema schema) {
        return definition(FileCall.FUNCTION, "File", schema);
    }

    static TableDefinition definition(String function, String engine, Schema schema) {
        return TableDefinition.plain("_table_function", function, engine,
                schema.fields().stream().map(field -> new Field(field.name(), field.declaredType())).toList());
    }

    /** The files that a scan of this path reads. */
    static List<DataFile> list(FileDirectory directory, String path, FileEncoding encoding, SettingValues settings,
            QueryContext context) {
        List<DataFile> files = directory.list(path, context::checkRunning);
        if (files.isEmpty() && !directory.meansSeveral(path)
                && !settings.get(QuerySettings.ENGINE_FILE_EMPTY_IF_NOT_EXISTS)) {
            throw new UserException(ErrorCode.FILE_DOESNT_EXIST, missing(path));
        }
        if (encoding.isColumnar() && !settings.get(QuerySettings.ENGINE_FILE_SKIP_EMPTY_FILES)) {
            files.stream().filter(file -> file.sizeBytes() == 0).findFirst().ifPresent(file -> {
                throw new UserException(ErrorCode.INCORRECT_DATA, "File " + file.path() + " is empty, which no "
                        + encoding.format() + " file is. To skip such files, set engine_file_skip_empty_files = 1");
            });
        }
        return files.stream().filter(file -> file.sizeBytes() > 0).toList();
    }

    private static String missing(String path) {
        return "File " + path + " does not exist in user_files_path on this node";
    }
}

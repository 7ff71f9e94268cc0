package io.millrace.database.table.file;

import io.millrace.database.file.FileSet;
import io.millrace.database.file.ObjectFiles;
import io.millrace.database.file.ObjectSearch;
import io.millrace.database.file.PathGlob;
import io.millrace.database.table.definition.S3Endpoint;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.s3.S3Access;
import io.millrace.database.table.s3.S3Path;
import io.millrace.database.table.s3.S3Place;
import io.millrace.sql.access.Need;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.table.FileCall;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.S3Call;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.StoredObject;
import io.millrace.storage.s3.S3Options;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The table function {@code s3}. Any thread. */
public record S3Function(ServerDefaults server, S3Access access) {
    /** Inference goes on to the next object only while it finds no data. */
    private static final int SAMPLED_OBJECTS = 100;

    /** A call that its user may make. */
    private record Checked(S3Path path, FileCall files) {}

    private record Shape(FileEncoding encoding, Schema columns) {}

    /** For a statement that has no query around the call. */
    public static S3Call evaluate(Expression.FunctionCall call, QueryContext context) {
        return S3Call.of(call, _ -> false, argument -> FileFunction.text(argument, context));
    }

    /** See {@link FileTables#open(S3Call, SettingValues, QueryContext)}. */
    public TableSource open(S3Call call, SettingValues settings, QueryContext context) {
        Checked checked = check(call, Privilege.READ, settings, context);
        S3Path path = checked.path();
        if (path.rest().contains(ObjectOutput.PARTITION_ID)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    ObjectOutput.PARTITION_ID + " is only for writing. To read all partitions, put * in its place");
        }
        Shape found = shape(checked, Optional.empty(), settings, context, () -> {});
        boolean refusesEmpty = found.encoding().isColumnar() && !settings.get(QuerySettings.S3_SKIP_EMPTY_FILES);
        return new FileSource(definition(found.columns()), found.encoding(),
                scan -> list(path, refusesEmpty, Integer.MAX_VALUE, settings, scan), Optional.empty());
    }

    /** @param selected the columns of the INSERT's query; empty if it has data instead */
    public FileFunction.Target target(S3Call call, Optional<Expression> partitionBy,
            Supplier<Optional<Schema>> selected, QueryContext context) {
        Checked checked = check(call, Privilege.WRITE, context.settings(), context);
        S3Path path = checked.path();
        if (partitionBy.isPresent() != path.rest().contains(ObjectOutput.PARTITION_ID)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "PARTITION BY and " + ObjectOutput.PARTITION_ID + " in the URL need each other");
        }
        if (path.hasWildcards() && PathGlob.hasWildcards(path.rest().replace(ObjectOutput.PARTITION_ID, ""))) {
            throw new UserException(ErrorCode.DATABASE_ACCESS_DENIED,
                    "Cannot write to '" + path.text() + "': a URL with wildcards can only be read");
        }
        Shape found = shape(checked, checked.files().columns(context.settings()).or(selected), context.settings(),
                context,
                () -> context.principal().require(Need.source(Privilege.READ, Privilege.S3)));
        TableDefinition definition = definition(found.columns());
        Optional<CompiledExpressions> partitions = partitionBy.map(value -> CompiledExpressions.compile(List.of(value),
                List.of(new NullableType(StringType.STRING)), found.columns(), () -> context));
        return new FileFunction.Target(definition,
                () -> new ObjectOutput(openToWrite(path, context.settings()), path.rest(),
                        partitions, found.encoding(), found.columns(), context));
    }

    private ObjectStore openToWrite(S3Path path, SettingValues settings) {
        S3Endpoint folder = access.endpoint(path.folder());
        return (settings.get(QuerySettings.S3_CHECK_OBJECTS_AFTER_UPLOAD) ? folder.with(S3Options::checkingUploads)
                : folder)
                .open(ObjectOutput.limitsOf(settings));
    }

    private Checked check(S3Call call, Privilege privilege, SettingValues settings, QueryContext context) {
        Map<String, String> keys = call.collection()
                .map(name -> access.keysOf(name, call.keys(), privilege, context))
                .orElse(call.keys());
        S3Place place = S3Place.of(keys).inStyleOf(settings);
        if (call.collection().isEmpty()) {
            access.check(place, privilege, context.principal());
        }
        S3Path path = S3Path.of(place, access);
        access.requireAllowed(path.folder());
        return new Checked(path, call.asFiles(path.text(), keys));
    }

    /** Asks S3 only for what the call leaves open. */
    private Shape shape(Checked call, Optional<Schema> columns, SettingValues settings, QueryContext context,
            Runnable beforeReading) {
        FormatSettings formats = new FileFunction(server).formats(settings, context);
        int enough = FileShape.readsAll(formats) ? Integer.MAX_VALUE : SAMPLED_OBJECTS;
        List<FileSet> listed = new ArrayList<>();
        try {
            FileShape shape = new FileShape(call.path().text(), call.files().compression(), formats, context, () -> {
                if (listed.isEmpty()) {
                    beforeReading.run();
                    listed.add(list(call.path(), false, enough, settings, context));
                }
                return listed.getFirst().files();
            }, FileShape.Wording.S3);
            FileEncoding encoding = shape.encoding(call.files().format());
            return new Shape(encoding,
                    columns.or(() -> call.files().columns(settings)).orElseGet(() -> shape.columns(encoding)));
        } finally {
            listed.forEach(FileSet::close);
        }
    }

    /** @param refusesEmpty whether an object without bytes is an error */
    private FileSet list(S3Path path, boolean refusesEmpty, int enough, SettingValues settings, QueryContext context) {
        S3Endpoint folder = access.endpoint(path.folder());
        ObjectStore store = (settings.get(QuerySettings.S3_VALIDATE_ETAG_ON_READ) ? folder
                : folder.with(S3Options::ignoringTags)).open();
        try {
            List<StoredObject> objects = keysOf(path)
                    .map(keys -> keys.stream()
                            .flatMap(key -> find(store, path, key, settings, context).stream())
                            .filter(each -> refusesEmpty || each.sizeBytes() > 0)
                            .limit(enough)
                            .toList())
                    .orElseGet(() -> matching(store, path, refusesEmpty, enough, settings, context));
            objects.stream().filter(each -> each.sizeBytes() == 0).findFirst().ifPresent(empty -> {
                throw new UserException(ErrorCode.INCORRECT_DATA, "Object " + path.shown() + empty.key()
                        + " is empty, which no file of its format is. To skip such objects, set s3_skip_empty_files = 1");
            });
            return new ObjectFiles(store, path.shown(), objects, context.allowance());
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Empty if the bucket has to be listed. */
    private static Optional<List<String>> keysOf(S3Path path) {
        return path.hasWildcards() ? PathGlob.listed(path.rest()) : Optional.of(List.of(path.rest()));
    }

    private static Optional<StoredObject> find(ObjectStore store, S3Path path, String key, SettingValues settings,
            QueryContext context) {
        Optional<StoredObject> found = ObjectSearch.find(store, key, context::checkRunning);
        if (found.isEmpty() && !settings.get(QuerySettings.S3_IGNORE_FILE_DOESNT_EXIST)) {
            throw new UserException(ErrorCode.S3_ERROR,
                    "There is no object " + path.shown() + key + ", or no such bucket. "
                            + (path.hasWildcards() ? "To read the others, set s3_ignore_file_doesnt_exist = 1"
                                    : "For all objects in a folder, end the URL with /*"));
        }
        return found;
    }

    private static List<StoredObject> matching(ObjectStore store, S3Path path, boolean withEmpty, int enough,
            SettingValues settings, QueryContext context) {
        List<StoredObject> objects = ObjectSearch.matching(store, path.rest(), withEmpty, enough,
                context::checkRunning);
        if (objects.isEmpty() && settings.get(QuerySettings.S3_THROW_ON_ZERO_FILES_MATCH)) {
            throw new UserException(ErrorCode.FILE_DOESNT_EXIST, "No object with data matches " + path.text());
        }
        return objects;
    }

    private static TableDefinition definition(Schema columns) {
        return FileFunction.definition(S3Call.FUNCTION, "S3", columns);
    }
}

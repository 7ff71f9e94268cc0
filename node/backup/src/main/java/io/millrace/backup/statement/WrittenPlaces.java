package io.millrace.backup.statement;

import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.place.BackupPlaces;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.s3.S3Place;
import io.millrace.sql.access.Need;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.s3.S3Address;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Makes places of what statements say: computes the arguments, and looks up named collections. Any thread. */
public record WrittenPlaces(BackupPlaces places, LiveTables tables, TableServices services) {

    /** The backup that a statement means, and its {@code base_backup}. */
    record Named(BackupPlace place, Optional<BackupPlace> base) {}

    /**
    * @param access READ or WRITE; a base is only read
    * @throws UserException a place is malformed or not allowed, or has no name
    */
    Named backup(BackupClause clause, Privilege access, QueryContext context) {
        BackupPlace place = requireName(place(clause.place(), access, context));
        Optional<BackupPlace> base = Optional.ofNullable(clause.base())
                .map(written -> requireName(base(written, place, context)));
        if (access == Privilege.WRITE && context.settings().get(QuerySettings.S3_CHECK_OBJECTS_AFTER_UPLOAD)
                && places.skipsUploadChecks(place)) {
            context.notice("The query setting s3_check_objects_after_upload has no effect on backups."
                    + " Set it for the disk or the endpoint, in the configuration");
        }
        return new Named(place, base);
    }

    /** Its path may be empty. */
    public BackupPlace folder(BackupClause.Place written, QueryContext context) {
        return place(written, Privilege.READ, context);
    }

    /** The keys of a collection are not the user's, and open only what lies below its URL. */
    private BackupPlace place(BackupClause.Place written, Privilege access, QueryContext context) {
        BackupPlace place = places.resolve(written.engine(), arguments(written, access, context),
                S3Place.styleIn(context.settings()));
        return collectionOf(written)
                .map(name -> ofCollection(name, List.of(""), access, context).getFirst())
                .filter(url -> !isWholeEndpoint(url, place))
                .map(place::withKeysBelow)
                .orElse(place);
    }

    /** Whether the collection's URL leaves the bucket to the path. */
    private static boolean isWholeEndpoint(String url, BackupPlace below) {
        return url.matches("(?i)https?://[^/]+/*") && !S3Address.parseBucket(below.root()).isVirtualHosted();
    }

    private BackupPlace base(BackupClause.Place written, BackupPlace backup, QueryContext context) {
        return collectionOf(written).isPresent() ? place(written, Privilege.READ, context)
                : places.resolve(written.engine(), arguments(written, Privilege.READ, context), backup);
    }

    private static Optional<String> collectionOf(BackupClause.Place written) {
        return written.engine().equals("S3") && !written.arguments().isEmpty()
                && written.arguments().getFirst() instanceof Expression.Identifier name ? Optional.of(name.joined())
                        : Optional.empty();
    }

    private static BackupPlace requireName(BackupPlace place) {
        if (place.name().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, place.text() + " names no backup. Add a name to its path");
        }
        return place;
    }

    private List<String> arguments(BackupClause.Place written, Privilege access, QueryContext context) {
        context.principal().require(Need.source(access, written.engine().equals("S3") ? Privilege.S3 : Privilege.FILE));
        List<Expression> arguments = written.arguments();
        if (arguments.stream()
                .anyMatch(argument -> argument instanceof Expression.FunctionCall call
                        && Set.of("equals", "extra_credentials", "headers").contains(call.name()))) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Named arguments, extra_credentials and headers are not supported in the place of a backup");
        }
        Optional<String> collection = collectionOf(written);
        if (collection.isPresent()) {
            return ofCollection(collection.get(), texts(arguments.subList(1, arguments.size()), context), access,
                    context);
        }
        List<String> texts = texts(arguments, context);
        if (written.engine().equals("S3") && !texts.isEmpty()) {
            tables.s3()
                    .check(new S3Place(texts.getFirst(), texts.subList(1, texts.size())).inStyleOf(context.settings()),
                            access, context.principal());
        }
        return texts;
    }

    private List<String> ofCollection(String name, List<String> rest, Privilege access, QueryContext context) {
        Map<String, String> keys = new TreeMap<>(tables.s3().keysOf(name, Map.of(), access, context));
        if (rest.size() > 1) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Write S3(" + name + ") or S3(" + name + ", 'path')");
        }
        rest.forEach(path -> keys.put("filename", path));
        S3Place place = S3Place.of(keys);
        return Stream.concat(Stream.of(place.url()), place.credentials().stream()).toList();
    }

    private List<String> texts(List<Expression> arguments, QueryContext context) {
        return arguments.stream().map(argument -> switch (argument) {
            case Literal literal -> Settings.text(literal);
            // It may be a key that has lost its quotes, so no message must repeat it.
            case Expression.Identifier _ -> throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "An argument of the place of the backup is a name. Put it in single quotes");
            default -> computed(argument, context);
        }).toList();
    }

    private String computed(Expression argument, QueryContext context) {
        List<List<String>> rows = TextRows.of("SELECT CAST(" + SqlText.format(argument) + ", 'String')", context,
                tables);
        if (rows.size() != 1) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "An argument of the place of the backup has " + rows.size() + " values");
        }
        return rows.getFirst().getFirst();
    }
}

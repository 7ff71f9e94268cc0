package io.millrace.database.statement.define;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.HiddenNames;
import io.millrace.catalog.definition.Renaming;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes from a DDL error what its author may not see. Every node decides DDL alike, so errors are not worded for one user.
 *
 * <p>A user can put any text into an error, and would learn from what is masked. So only what such errors really name is looked for.
 */
public record DiscreetErrors(QueryContext context, Catalog catalog, Map<String, NamedCollection> collections) {
    private static final Logger LOG = LoggerFactory.getLogger(DiscreetErrors.class);

    public UserException of(UserException error, Statement statement) {
        if (author().isUnrestricted() || error.code() == ErrorCode.ACCESS_DENIED) {
            return error;
        }
        String message = String.valueOf(error.getMessage());
        String sent = SqlText.format(statement);
        Stream<TableEntry> others = catalog.tables()
                .filter(table -> HiddenNames.isWordOf(table.name().name(), message)
                        && !HiddenNames.isWordOf(SqlText.name(table.name()), sent) && dependsOnVisible(table));
        if (new HiddenNames(others, author()).areIn(message)) {
            LOG.info("User {} is not told why its statement has failed: {}", author().user(), error.describe());
            return new UserException(error.code(), "The statement is refused because of " + HiddenNames.SOMETHING
                    + ". An administrator finds the reason in the server's log");
        }
        String shown = message;
        for (String value : hiddenValues(statement)) {
            if (!HiddenNames.isWordOf(value, sent)) {
                shown = shown.replaceAll("(?<!\\w)" + Pattern.quote(value) + "(?!\\w)", "[HIDDEN]");
            }
        }
        return shown.equals(message) ? error : new UserException(error.code(), shown);
    }

    private Principal author() {
        return context.principal();
    }

    private boolean dependsOnVisible(TableEntry table) {
        return table.engine().flatMap(CollectionArguments::name).isPresent() || Renaming.namedBy(table)
                .stream()
                .anyMatch(name -> author().maySee(Objects.requireNonNull(name.database()), name.name()));
    }

    /** The longest first. No error quotes a password, and looking for one would let the author test guesses. */
    private List<String> hiddenValues(Statement statement) {
        Optional<DdlStatement.Engine> engine = switch (statement) {
            case DdlStatement.CreateTable s -> Optional.ofNullable(s.storage().engine());
            case DdlStatement.CreateMaterializedView s -> Optional.ofNullable(s.storage().engine());
            case DdlStatement.AlterTable s ->
                catalog.entry(s.name().inDatabase(context.currentDatabase())).flatMap(TableEntry::engine);
            default -> Optional.empty();
        };
        return engine.flatMap(CollectionArguments::name)
                .filter(name -> !author()
                        .may(new Need(Privilege.SHOW_NAMED_COLLECTIONS_SECRETS, GrantTarget.named(name))))
                .map(collections::get)
                .stream()
                .flatMap(collection -> collection.entries()
                        .keySet()
                        .stream()
                        .filter(key -> !SecretText.isSecret(key))
                        .flatMap(key -> collection.text(key).stream()))
                .flatMap(value -> Stream.concat(Stream.of(value), Stream.of(value.split("\\s*,\\s*"))))
                .filter(value -> !value.isBlank())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }
}

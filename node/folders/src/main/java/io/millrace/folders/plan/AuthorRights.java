package io.millrace.folders.plan;

import io.millrace.catalog.definition.HiddenNames;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.Optional;

/** What a plan may tell its user about the objects of the cluster. */
public record AuthorRights(Principal user) {

    /** @throws UserException ACCESS_DENIED (497) unless the user may see the object's definition */
    public void require(ObjectName object) {
        if (!sees(object)) {
            user.require(needToSee(object).orElseThrow());
        }
    }

    public boolean sees(ObjectName object) {
        return needToSee(object).map(user::may).orElse(true);
    }

    private static Optional<Need> needToSee(ObjectName object) {
        return switch (object.kind()) {
            case COLLECTION ->
                Optional.of(new Need(Privilege.SHOW_NAMED_COLLECTIONS, GrantTarget.named(object.name().name())));
            case DATABASE ->
                Optional.of(new Need(Privilege.SHOW_DATABASES, GrantTarget.database(object.name().name())));
            case FUNCTION -> Optional.empty();
            case TABLE -> Optional.of(new Need(Privilege.SHOW_COLUMNS, GrantTarget.table(object.name())));
        };
    }

    /**
     * Whether the user may drop an object. Only such a user makes a folder take it over, since that lets a later apply drop it. And only
     * such a user learns whether a secret in a file equals the object's, which would let others guess it.
     */
    boolean controls(ObjectName object, Definition definition) {
        GrantTarget table = object.kind() == ObjectName.Kind.TABLE ? GrantTarget.table(object.name()) : GrantTarget.ALL;
        return user.may(switch (definition.statement()) {
            case DdlStatement.CreateNamedCollection s ->
                new Need(Privilege.DROP_NAMED_COLLECTION, GrantTarget.named(s.name()));
            case DdlStatement.CreateDatabase s -> new Need(Privilege.DROP_DATABASE, GrantTarget.database(s.name()));
            case DdlStatement.CreateFunction _ -> Need.global(Privilege.DROP_FUNCTION);
            case DdlStatement.CreateTable s ->
                new Need(s.as() instanceof DdlStatement.CreateSource.OfDictionary ? Privilege.DROP_DICTIONARY
                        : Privilege.DROP_TABLE, table);
            default -> new Need(Privilege.DROP_VIEW, table);
        });
    }

    String nameOf(TableEntry table) {
        return user.maySee(table.database(), table.name().name()) ? table.name().toString() : HiddenNames.SOMETHING;
    }
}

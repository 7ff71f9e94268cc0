package io.millrace.catalog.definition;

import io.millrace.catalog.access.Directory;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.stream.Stream;

/** Refuses to drop a user who is the definer of a view or dictionary. Pure. */
final class DefinerUses {
    private DefinerUses() {}

    /**
     * Detached and staged definitions count. Dropped ones do not: UNDROP checks the definer anew, and the right to act as it.
     *
     * @throws UserException HAVE_DEPENDENT_OBJECTS (630) if a definer would be gone, or another user of that name
     */
    static void requireKept(Catalog catalog, Directory next) {
        Stream.concat(catalog.tables(), catalog.stagedTables())
                .forEach(stored -> stored.definer()
                        .flatMap(catalog.directory().users()::get)
                        .filter(user -> next.users()
                                .get(user.name())
                                .filter(now -> now.id().equals(user.id()))
                                .isEmpty())
                        .ifPresent(user -> {
                            throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                                    "User " + SqlText.quotedIdentifier(user.name())
                                            + " cannot be dropped, replaced or renamed: it is the definer of "
                                            + stored.name()
                                            + ". Drop that first, or give it another with ALTER TABLE " + stored.name()
                                            + " MODIFY DEFINER = name");
                        }));
    }
}

package io.millrace.catalog.access;

import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Principal;
import java.util.Optional;
import java.util.UUID;

/** The author of a row policy's condition, with whose rights the condition reads. */
public sealed interface PolicyDefiner {
    /** For an unrestricted author. */
    record Node() implements PolicyDefiner {}

    /** By its id, so that a RENAME changes nothing and a new user of that name gets nothing. */
    record Stored(Identity.Stored user) implements PolicyDefiner {
        public Stored(UUID id, String name) {
            this(new Identity.Stored(id, name));
        }
    }

    /** A user of the configuration with a list of grants. */
    record Configured(String name) implements PolicyDefiner {}

    /** A token's user. Its rights end with the token, so the condition has none. */
    record Token(String name) implements PolicyDefiner {}

    static PolicyDefiner of(Principal author) {
        return switch (author.identity()) {
            case Identity.Node _ -> new Node();
            case Identity.Configured user -> user.isUnrestricted() ? new Node() : new Configured(user.name());
            case Identity.Stored user -> new Stored(user.id(), user.name());
            case Identity.Token user -> new Token(user.name());
        };
    }

    /** Empty unless it is a user of this directory. */
    default Optional<StoredUser> userIn(Directory directory) {
        return this instanceof Stored(Identity.Stored user) ? directory.user(user) : Optional.empty();
    }

    /** For people to read. Empty for the node. */
    default String title(Directory directory) {
        return switch (this) {
            case Node _ -> "";
            case Stored(Identity.Stored user) ->
                directory.user(user).map(StoredUser::name).orElse(user.name() + " (dropped)");
            case Configured(String name) -> name;
            case Token(String name) -> name + " (token)";
        };
    }
}

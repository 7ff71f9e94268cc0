package io.millrace.catalog.access.change;

import io.millrace.catalog.access.AccessEntity;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Grantee;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.Role;
import io.millrace.catalog.access.RowPolicy;
import io.millrace.catalog.access.SharedMap;
import io.millrace.catalog.access.StoredUser;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.AccessStatement.Verb;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A directory while one statement changes it, with the rules for names that all kinds of entities share. Used once, by one thread. */
final class Draft {
    private final AccessChange change;
    private final Author author;
    private Directory directory;

    Draft(Directory directory, AccessChange change) {
        this.directory = directory;
        this.change = change;
        this.author = new Author(change.author(), directory);
    }

    Directory directory() {
        return directory;
    }

    Author author() {
        return author;
    }

    String currentDatabase() {
        return change.database();
    }

    void put(AccessEntity entity) {
        directory = directory.with(entity);
    }

    /** Requires the privileges for a CREATE or an ALTER of this target. */
    void require(Verb verb, AccessKind kind, GrantTarget target) {
        author.require(verb.isAlter() ? "ALTER" : "CREATE", kind, target);
        if (verb == Verb.CREATE_OR_REPLACE) {
            author.require("DROP", kind, target);
        }
    }

    /**
     * Creates or alters one entity. OR REPLACE is a DROP and a CREATE, so that the new one inherits nothing.
     *
     * @param empty   makes a new one with this id
     * @param changed applies the statement's clauses, RENAME TO among them
     */
    <E extends AccessEntity> void define(Verb verb, AccessKind kind, String key, Function<Directory, SharedMap<E>> map,
            Function<UUID, E> empty, UnaryOperator<E> changed) {
        Optional<E> old = map.apply(directory).get(key);
        boolean isConfigured = kind == AccessKind.USER && isConfigured(key);
        if (isConfigured && (verb.isAlter() || verb == Verb.CREATE_OR_REPLACE)) {
            throw readOnly(key);
        }
        if (verb.isAlter()) {
            if (old.isPresent()) {
                alter(old.get(), changed.apply(old.get()));
            } else if (verb == Verb.ALTER) {
                throw AccessEntity.missing(kind, key);
            }
        } else if (verb != Verb.CREATE_IF_NOT_EXISTS || (old.isEmpty() && !isConfigured)) {
            old.filter(_ -> verb == Verb.CREATE_OR_REPLACE).ifPresent(this::remove);
            E created = empty.apply(UUID.nameUUIDFromBytes((change.seed() + key).getBytes(StandardCharsets.UTF_8)));
            requireFree(created);
            put(created); // its clauses may name it
            put(changed.apply(created));
        }
    }

    private void alter(AccessEntity old, AccessEntity next) {
        if (next.fullName().equals(old.fullName())) {
            put(next);
            return;
        }
        requireFree(next);
        if (old instanceof Role && change.outsiders().mayHave(old.name())) {
            requireNoPolicyOpens(old.name(), "renamed");
        }
        directory = Mentions.replace(directory.without(old).with(next), old, next.name());
    }

    void drop(AccessKind kind, String key, boolean ifExists) {
        Optional<? extends AccessEntity> entity = directory.all(kind).get(key);
        if (entity.isPresent()) {
            remove(entity.get());
        } else if (kind == AccessKind.USER && isConfigured(key)) {
            throw readOnly(key);
        } else if (!ifExists) {
            throw AccessEntity.missing(kind, key);
        }
    }

    private void remove(AccessEntity entity) {
        String name = entity.name();
        if (entity instanceof Role && (change.outsiders().mayHave(name)
                || directory.grantees().anyMatch(grantee -> grantee.directGrants().roles().containsKey(name)))) {
            requireNoPolicyOpens(name, "dropped");
        }
        directory = directory.without(entity);
        // For a stored user that the configuration hides, the name means the configured user, who stays.
        if (!(entity instanceof StoredUser && isConfigured(name))) {
            directory = Mentions.replace(directory, entity, null);
        }
    }

    /** Users who lose a role may keep other grants on a table, and must not see more of its rows than before. */
    private void requireNoPolicyOpens(String role, String what) {
        Set<String> lost = directory.rolesWithin(List.of(role));
        directory.policies()
                .values()
                .filter(policy -> policy.condition().isPresent() && !Collections.disjoint(policy.to().names(), lost))
                .filter(policy -> policy.isRestrictive() != policy.to().isAll()
                        || (!policy.isRestrictive() && change.outsiders().readsWithoutPolicy()))
                .findFirst()
                .ifPresent(policy -> {
                    throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS, "Role " + SqlText.quotedIdentifier(role)
                            + " cannot be " + what + ": those who have it would see rows that the row policy "
                            + policy.fullName() + " hides from them. Change or drop that policy first");
                });
    }

    private void requireFree(AccessEntity entity) {
        String name = entity.name();
        if (name.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The name of a " + word(entity.kind()) + " is empty");
        }
        Optional<? extends AccessEntity> other = entity instanceof Grantee ? directory.grantee(name)
                : directory.all(entity.kind()).get(entity.fullName());
        if (other.isPresent()) {
            throw taken(entity, AccessEntity.title(other.get().kind(), entity.fullName()) + " already exists");
        }
        if (entity instanceof Grantee) {
            if (isConfigured(name)) {
                throw taken(entity, AccessEntity.title(AccessKind.USER, name) + " already exists in the configuration");
            }
            directory.policies()
                    .unordered()
                    .filter(policy -> policy.to().names().contains(name))
                    .map(RowPolicy::fullName)
                    .min(Comparator.naturalOrder())
                    .ifPresent(policy -> {
                        throw taken(entity, "the row policy " + policy
                                + " still names a configuration's user of that name. Change its TO first");
                    });
        }
    }

    /** The users and roles of a clause. They must exist, here or in the configuration. */
    NameSet names(RoleSet written) {
        NameSet set = written(written);
        set.names().stream().filter(name -> !isConfigured(name)).forEach(this::grantee);
        return set;
    }

    /** The same, where only roles may stand. */
    NameSet roles(RoleSet written) {
        NameSet set = written(written);
        for (String name : set.names()) {
            if (directory.roles().get(name).isEmpty()) {
                throw AccessEntity.missing(AccessKind.ROLE, name);
            }
        }
        return set;
    }

    NameSet written(RoleSet written) {
        Set<String> names = new TreeSet<>(written.names());
        if (written.hasCurrentUser()) {
            names.add(author.name());
        }
        return new NameSet(written.isAll(), names);
    }

    /** Those whom a statement is to change. ALL leaves out the users of the configuration. */
    List<Grantee> grantees(RoleSet written) {
        NameSet set = names(written);
        return set.isAll()
                ? directory.grantees()
                        .filter(grantee -> set.contains(grantee.name()))
                        .sorted(Comparator.comparing(Grantee::name))
                        .toList()
                : set.names().stream().map(this::grantee).toList();
    }

    private Grantee grantee(String name) {
        if (isConfigured(name) && directory.roles().get(name).isEmpty()) {
            throw readOnly(name);
        }
        return directory.grantee(name).orElseThrow(() -> AccessEntity.missing(AccessKind.ROLE, name));
    }

    StoredUser user(String name) {
        if (isConfigured(name)) {
            throw readOnly(name);
        }
        return directory.users().get(name).orElseThrow(() -> AccessEntity.missing(AccessKind.USER, name));
    }

    private boolean isConfigured(String name) {
        return change.outsiders().users().contains(name);
    }

    private static UserException taken(AccessEntity entity, String why) {
        return new UserException(ErrorCode.ACCESS_ENTITY_ALREADY_EXISTS,
                "Cannot insert " + AccessEntity.title(entity.kind(), entity.fullName()) + " because " + why);
    }

    private static UserException readOnly(String user) {
        return new UserException(ErrorCode.ACCESS_STORAGE_READONLY,
                "Cannot change " + AccessEntity.title(AccessKind.USER, user)
                        + " because it is defined in the configuration. Change it there");
    }

    private static String word(AccessKind kind) {
        return kind.words().toLowerCase(Locale.ROOT);
    }
}

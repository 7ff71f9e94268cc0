package io.millrace.catalog.namedcollection;

import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DdlStatement.CollectionEntry;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Keys and values under a name. Every value may be a secret. */
public record NamedCollection(String name, Source source, Map<String, CollectionEntry> entries) {
    /** Keys that begin so form a {@code kafka} section. */
    public static final String KAFKA_SECTION = "kafka.";
    /** Client settings that would let a statement read the node's files or load its classes. */
    private static final Pattern FOR_CONFIGURATION = Pattern
            .compile("(?is)kafka\\..*(location|keytab|cmd|url|jaas[._]config|class)");

    public enum Source {
        SQL, CONFIG
    }

    public NamedCollection {
        entries = Collections.unmodifiableMap(new TreeMap<>(entries));
    }

    public static NamedCollection of(DdlStatement.CreateNamedCollection create) {
        return new NamedCollection(create.name(), Source.SQL, Map.of()).changed(create.entries(), List.of());
    }

    /** A key that is set again keeps its OVERRIDABLE flag, unless a new one is given. */
    public NamedCollection changed(List<CollectionEntry> set, List<String> deleted) {
        Map<String, CollectionEntry> next = new TreeMap<>(entries);
        Set<String> seen = new HashSet<>();
        for (CollectionEntry entry : set) {
            if (!seen.add(entry.key())) {
                throw bad("the key " + entry.key() + " is given twice");
            }
            if (FOR_CONFIGURATION.matcher(entry.key()).matches()) {
                throw bad("the key " + entry.key() + " can be set only in the configuration");
            }
            next.merge(entry.key(), entry, (old, now) -> now.overridable() != null ? now
                    : new CollectionEntry(now.key(), now.value(), old.overridable()));
        }
        for (String key : deleted) {
            if (next.remove(key) == null) {
                throw bad("there is no key " + key);
            }
        }
        if (next.isEmpty()) {
            throw bad("the last key cannot be deleted");
        }
        return new NamedCollection(name, source, next);
    }

    public Optional<String> text(String key) {
        return Optional.ofNullable(entries.get(key)).map(entry -> Settings.text(entry.value()));
    }

    /** A table's settings: those of this collection, and then its own. */
    public Map<String, Expression> settings(List<Setting> own) {
        Map<String, Expression> all = new LinkedHashMap<>();
        entries.values()
                .stream()
                .filter(entry -> !entry.key().startsWith(KAFKA_SECTION))
                .forEach(entry -> all.put(entry.key(), entry.value()));
        for (Setting setting : own) {
            // The table's kafka_sasl_username, for example, also overrides kafka.sasl_username and kafka.consumer.sasl_username.
            if (entries.values()
                    .stream()
                    .anyMatch(entry -> Boolean.FALSE.equals(entry.overridable()) && entry.key()
                            .replaceFirst("\\.(consumer|producer)\\.", ".")
                            .replace('.', '_')
                            .equals(setting.name()))) {
                throw bad("the key " + setting.name() + " is NOT OVERRIDABLE");
            }
            if (setting.value() != null) {
                all.put(setting.name(), setting.value());
            }
        }
        return all;
    }

    /** @param byDefault {@code allow_named_collection_override_by_default} */
    public void requireOverridable(String key, boolean byDefault) {
        Optional<Boolean> marked = Optional.ofNullable(entries.get(key)).map(CollectionEntry::overridable);
        if (!marked.orElse(byDefault)) {
            throw bad("the key " + key + (byDefault ? " is NOT OVERRIDABLE"
                    : " is not marked OVERRIDABLE, and allow_named_collection_override_by_default is 0"));
        }
    }

    /** Its CREATE statement, with the secrets. */
    public String statement() {
        return SqlText.format(create());
    }

    public DdlStatement.CreateNamedCollection create() {
        return new DdlStatement.CreateNamedCollection(false, name, null, List.copyOf(entries.values()));
    }

    public NamedCollection hidden() {
        Map<String, CollectionEntry> hidden = new TreeMap<>(entries);
        hidden.replaceAll(
                (key, entry) -> new CollectionEntry(key, new Literal.StringLiteral("[HIDDEN]"), entry.overridable()));
        return new NamedCollection(name, source, hidden);
    }

    /**
    * Whether the statement is CREATE IF NOT EXISTS of a collection that the configuration has.
    *
    * @throws UserException for any other statement about such a collection
    */
    public static boolean isDoneByConfiguration(DdlStatement statement, Map<String, NamedCollection> all) {
        NamedCollection found = switch (statement) {
            case DdlStatement.CreateNamedCollection s -> all.get(s.name());
            case DdlStatement.AlterNamedCollection s -> all.get(s.name());
            case DdlStatement.DropNamedCollection s -> all.get(s.name());
            default -> null;
        };
        if (found == null || found.source != Source.CONFIG) {
            return false;
        }
        if (statement instanceof DdlStatement.CreateNamedCollection create && create.ifNotExists()) {
            return true;
        }
        throw new UserException(
                statement instanceof DdlStatement.CreateNamedCollection ? ErrorCode.NAMED_COLLECTION_ALREADY_EXISTS
                        : ErrorCode.NAMED_COLLECTION_IS_IMMUTABLE,
                "Named collection " + found.name + " is defined in the configuration; change it there");
    }

    public static UserException missing(String name) {
        return new UserException(ErrorCode.NAMED_COLLECTION_DOESNT_EXIST,
                "Named collection " + name + " does not exist");
    }

    private UserException bad(String why) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, "Named collection " + name + ": " + why);
    }

    @Override
    public String toString() {
        return name + entries.keySet();
    }
}

package io.millrace.backup.offsets;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.kafka.GroupSetting;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Step 1: the consumer groups of restored Kafka tables. Owned by one thread; one for each RESTORE. */
public final class RestoredGroups {
    private final Catalog saved;
    private final Catalog present;
    private final Optional<String> given;
    private final Map<String, NamedCollection> collections;
    /** Tables that shared a group in the backup share the new one. */
    private final Map<String, String> chosen = new HashMap<>();

    /**
     * @param given       the setting {@code kafka_group_name} of the RESTORE
     * @param collections this node's, from SQL and from the configuration
     */
    public RestoredGroups(Catalog saved, Catalog present, Optional<String> given,
            Map<String, NamedCollection> collections) {
        if (given.filter(String::isBlank).isPresent()) {
            throw new UserException(ErrorCode.WRONG_BACKUP_SETTINGS, GroupSetting.SETTING + " must not be empty");
        }
        this.saved = saved;
        this.present = present;
        this.given = given;
        this.collections = Map.copyOf(collections);
    }

    /**
     * Gives a Kafka table the group that was asked for, or one of its own if it gets another name.
     *
     * @param toBe with its final name
     */
    public DdlStatement.CreateTable apply(TableEntry inBackup, DdlStatement.CreateTable toBe) {
        String old = written(inBackup);
        if (old.isEmpty()) {
            return toBe;
        }
        return given.or(() -> ownGroup(old, inBackup.name(), toBe.name()))
                .map(group -> GroupSetting.withGroup(toBe, group))
                .orElse(toBe);
    }

    private Optional<String> ownGroup(String old, QualifiedName from, QualifiedName to) {
        boolean keepsTable = from.name().equals(to.name());
        boolean differsByMacro = old.contains("{uuid}") || (!keepsTable && old.contains("{table}"))
                || (!Objects.equals(from.database(), to.database()) && old.contains("{database}"));
        if (from.equals(to) || differsByMacro) {
            return Optional.empty();
        }
        String suffix = (to.database() + (keepsTable ? "" : "." + to.name())).replaceAll("[{}]", "_");
        return Optional.of(chosen.computeIfAbsent(old, _ -> unused(old + "-" + suffix, to)));
    }

    /** The group of an earlier copy that is being replaced, or that shares it, is free. */
    private String unused(String wanted, QualifiedName table) {
        Set<String> taken = present.tables()
                .filter(each -> each.kind() == TableKind.KAFKA)
                .map(each -> written(each))
                .collect(Collectors.toCollection(HashSet::new));
        present.entry(table)
                .filter(each -> each.kind() == TableKind.KAFKA)
                .ifPresent(replaced -> taken.remove(written(replaced)));
        String group = wanted;
        for (int number = 2; taken.contains(group); number++) {
            group = wanted + "-" + number;
        }
        return group;
    }

    /** This cluster's collection comes first, because the backup may lack the values of its own. */
    private String written(TableEntry table) {
        return GroupSetting.written(table.storage(), table.engine()
                .flatMap(CollectionArguments::name)
                .map(name -> collections.getOrDefault(name, saved.collections().get(name))));
    }
}

package io.millrace.backup.format;

import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The system tables that stand for definitions in BACKUP and RESTORE, as in ClickHouse. */
public enum SavedSystemTable {
    FUNCTIONS, NAMED_COLLECTIONS, USERS, ROLES, ROW_POLICIES, SETTINGS_PROFILES, QUOTAS;

    public static Optional<SavedSystemTable> named(QualifiedName name) {
        return Stream.of(values()).filter(table -> table.fullName().equals(name)).findFirst();
    }

    public static Set<SavedSystemTable> takenBy(List<BackupElement> elements) {
        return Stream.of(values())
                .filter(table -> elements.stream().anyMatch(each -> each.newNameOf(table.fullName()).isPresent()))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(SavedSystemTable.class)));
    }

    /** Those that are asked for by name, and not just as a part of ALL or of the database. */
    public static Set<SavedSystemTable> namedIn(List<BackupElement> elements) {
        return takenBy(elements.stream().filter(BackupElement.Table.class::isInstance).toList());
    }

    public static Set<AccessKind> kindsOf(Set<SavedSystemTable> tables) {
        return tables.stream().flatMap(table -> table.kind().stream()).collect(Collectors.toSet());
    }

    public Optional<AccessKind> kind() {
        return switch (this) {
            case FUNCTIONS, NAMED_COLLECTIONS -> Optional.empty();
            case USERS -> Optional.of(AccessKind.USER);
            case ROLES -> Optional.of(AccessKind.ROLE);
            case ROW_POLICIES -> Optional.of(AccessKind.ROW_POLICY);
            case SETTINGS_PROFILES -> Optional.of(AccessKind.SETTINGS_PROFILE);
            case QUOTAS -> Optional.of(AccessKind.QUOTA);
        };
    }

    public QualifiedName fullName() {
        return QualifiedName.of("system", name().toLowerCase(Locale.ROOT));
    }

    public List<Need> needsToSave() {
        Stream<Privilege> toSee = switch (this) {
            case FUNCTIONS -> Stream.of();
            case NAMED_COLLECTIONS -> Stream.of(Privilege.SHOW_NAMED_COLLECTIONS);
            case USERS -> Stream.of(Privilege.SHOW_USERS, Privilege.DISPLAY_SECRETS_IN_SHOW_AND_SELECT); // for the hashes
            case ROLES -> Stream.of(Privilege.SHOW_ROLES);
            case ROW_POLICIES -> Stream.of(Privilege.SHOW_ROW_POLICIES);
            case SETTINGS_PROFILES -> Stream.of(Privilege.SHOW_SETTINGS_PROFILES);
            case QUOTAS -> Stream.of(Privilege.SHOW_QUOTAS);
        };
        return Stream
                .concat(Stream.of(new Need(Privilege.BACKUP, GrantTarget.table(fullName()))), toSee.map(Need::global))
                .toList();
    }
}

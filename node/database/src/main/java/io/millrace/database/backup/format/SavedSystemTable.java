package io.millrace.database.backup.format;

import io.millrace.sql.access.Need;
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
    FUNCTIONS, NAMED_COLLECTIONS;

    public static Optional<SavedSystemTable> named(QualifiedName name) {
        return Stream.of(values()).filter(table -> table.fullName().equals(name)).findFirst();
    }

    public static Set<SavedSystemTable> takenBy(List<BackupElement> elements) {
        return Stream.of(values())
                .filter(table -> elements.stream().anyMatch(each -> each.newNameOf(table.fullName()).isPresent()))
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(SavedSystemTable.class)));
    }

    public QualifiedName fullName() {
        return QualifiedName.of("system", name().toLowerCase(Locale.ROOT));
    }

    public List<Need> needsToSave() {
        Stream<Privilege> toSee = switch (this) {
            case FUNCTIONS -> Stream.of();
            case NAMED_COLLECTIONS -> Stream.of(Privilege.SHOW_NAMED_COLLECTIONS);
        };
        return Stream
                .concat(Stream.of(new Need(Privilege.BACKUP, GrantTarget.table(fullName()))), toSee.map(Need::global))
                .toList();
    }
}

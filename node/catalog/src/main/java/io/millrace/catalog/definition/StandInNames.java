package io.millrace.catalog.definition;

import io.millrace.sql.syntax.QualifiedName;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name under which a table or view is filled before it replaces another. It ends with the other's name, whose rights it has. Pure. */
public final class StandInNames {
    private static final String PREFIX = "_tmp_replace_";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f-]{36}_(.+)", Pattern.DOTALL);

    private StandInNames() {}

    public static QualifiedName of(QualifiedName replaced, UUID id) {
        return QualifiedName.of(Objects.requireNonNull(replaced.database()), PREFIX + id + "_" + replaced.name());
    }

    /** Empty if the name is not that of a stand-in. */
    public static Optional<QualifiedName> replacedBy(QualifiedName standIn) {
        return Optional.of(NAME.matcher(standIn.name()))
                .filter(Matcher::matches)
                .map(found -> QualifiedName.of(Objects.requireNonNull(standIn.database()), found.group(1)));
    }
}

package io.millrace.catalog.definition;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.UserException;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A stored table that this version cannot decode. It is written back as it was, for the version that can.
 *
 * @param stored the table's JSON
 * @param reason what is wrong with it, for people
 */
public record UnreadDefinition(String stored, String reason) {
    /** How every stored statement begins, whatever follows. */
    private static final Pattern HEAD = Pattern.compile(
            "(?:[A-Z]+ )++(?<name>\\S.*?) UUID '(?<uuid>[0-9a-f-]{36})'.*",
            Pattern.DOTALL);

    /** @throws CorruptionException when not even the table's name can be told */
    static TableEntry keep(Fields fields, RuntimeException cause) {
        String reason = String.valueOf(cause.getMessage());
        Matcher head = HEAD.matcher(fields.string("create"));
        if (!head.matches()) {
            throw new CorruptionException(reason, cause);
        }
        try {
            QualifiedName name = ((Statement.Exists) SqlParser.parse("EXISTS TABLE " + head.group("name")).statement())
                    .name();
            return TableEntry.unreadable(name, UUID.fromString(head.group("uuid")), fields.booleanValue("detached"),
                    new UnreadDefinition(fields.toJson(), reason));
        } catch (UserException | IllegalArgumentException e) {
            e.addSuppressed(cause);
            throw new CorruptionException(reason, e);
        }
    }

    Fields fields() {
        return Fields.ofJson(stored);
    }

    /** Whether it is a materialized view that names a table; in stored queries names are complete. */
    boolean isViewOf(QualifiedName table) {
        String text = create();
        return text.startsWith("CREATE MATERIALIZED VIEW ") && text.contains(SqlText.name(table));
    }

    /** The statement as it is stored. */
    public String create() {
        return fields().string("create");
    }
}

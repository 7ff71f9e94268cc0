package io.millrace.formats.debezium;

import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists what a delete of PostgreSQL says about its row, so that the mirror can check that it deletes that very row. With a deferrable key, two rows
 * can have one key during a transaction. And if an index is the table's replica identity, the delete has no real key. It belongs to the decoder's
 * thread.
 */
final class DeletedValues {
    /** Matches the JSON that Debezium puts in place of a value that the log does not have, such as 0, the start of 1970 or an empty structure. */
    private static final Pattern FILLER = Pattern.compile(
            "null|false|[0.]+|\"((1970-01-01)?[0:.TZ+ -]*|A+=*|\\{}|\\[]|P[0.A-Z]+)\"|[\\[{].*", Pattern.DOTALL);

    private final ChangeReader change;
    private final Placeholders placeholders;
    private final FormatSettings settings;

    DeletedValues(ChangeReader change, Placeholders placeholders, FormatSettings settings) {
        this.change = change;
        this.placeholders = placeholders;
        this.settings = settings;
    }

    /** Adds a {@link ChangeColumns#HAD} entry for each value of the current delete that is surely real. Usually there is none. A column with a default may be filled with that. */
    void addTo(List<String> entries, Binding binding) {
        if (!change.isOfPostgreSql() || change.row() == null || change.rowSchema() == null) {
            return;
        }
        int countBefore = entries.size();
        for (Binding.Source source : binding.sources) {
            if (!source.isKey && isReal(source.field, false)) {
                MessageFields.MessageField field = Objects.requireNonNull(source.field);
                ValueInput
                        .textOf(Objects.requireNonNull(field.declared()).type(), source.column,
                                Objects.requireNonNull(field.holder(change)).json(field.member()), settings)
                        .ifPresent(text -> entries
                                .add(ChangeColumns.HAD + source.column.name() + ChangeColumns.HAD + text));
            }
        }
        if (entries.size() > countBefore
                && Stream.of(binding.sources).anyMatch(source -> source.isKey && !isReal(source.field, true))) {
            entries.add(ChangeColumns.DOUBTFUL_KEY);
        }
    }

    /** @param isKey whether a value is real if it is not the column's default. Elsewhere that is too weak, since JSON can spell a value in many ways */
    private boolean isReal(MessageFields.@Nullable MessageField field, boolean isKey) {
        JsonMembers holder = field == null ? null : field.holder(change);
        if (field == null || holder == null || field.declared() == null
                || holder.kind(field.member()) == JsonKind.NULL) {
            return false;
        }
        String json = holder.json(field.member());
        String defaultJson = field.declared().defaultJson();
        return (isKey ? !defaultJson.equals(json) : defaultJson.isEmpty()) && !FILLER.matcher(json).matches()
                && !placeholders.isAt(holder, field.member());
    }
}

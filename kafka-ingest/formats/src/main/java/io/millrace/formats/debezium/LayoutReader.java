package io.millrace.formats.debezium;

import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Derives the columns, types, key and defaults of the source table from the message that a {@link ChangeReader} has just read. This is
 * slow, so the decoder does it only when the fields of the messages change.
 */
record LayoutReader(ChangeReader message, MessageFields fields, FormatSettings settings) {
    private static final DataType UNKNOWN = DataTypes.parse("Nothing");
    /**
     * Matches the dummy values that Debezium reports as a column's default when the source computes the real default, as with {@code
     * now()}. They are 0, an empty text, 1970-01-01 and the like.
     */
    private static final Pattern DUMMY_DEFAULT = Pattern.compile("(1970-01-01)?[0:. -]*|\\{}");
    /** Debezium takes these functions of SQL, which have no parentheses, for texts. */
    private static final Pattern FUNCTION_DEFAULT = Pattern
            .compile("(CURRENT|SESSION|SYSTEM)_[A-Z]+|USER|LOCALTIME(STAMP)?");

    SourceLayout layout() {
        return fields.layout(field -> {
            JsonMembers holder = field.holder(message);
            return holder == null ? UNKNOWN
                    : guess(holder.bytes(), holder.start(field.member()), holder.end(field.member()));
        });
    }

    private static DataType guess(byte[] b, int from, int end) {
        String json = new String(b, from, end - from, StandardCharsets.ISO_8859_1);
        return switch (JsonKind.of(b[from])) {
            case NULL -> UNKNOWN;
            case BOOLEAN -> BoolType.BOOL;
            case NUMBER -> json.matches("-?\\d+") ? NumberType.INT64 : NumberType.FLOAT64;
            case STRING -> StringType.STRING;
            case OBJECT -> json.matches("\\{\"scale\":-?\\d+,\"value\":\"[^\"]*\"}") ? ConnectType.WITHOUT_SCALE
                    : StringType.STRING;
            case ARRAY -> {
                int first = JsonScan.skipSpace(b, from + 1, end);
                yield new ArrayType(TypeTraits.asNullable(b[first] == ']' ? UNKNOWN
                        : guess(b, first, JsonScan.skipField(b, first, end, JsonMembers.MAX_DEPTH))));
            }
        };
    }

    /**
     * Returns the event that reports that the source table now has the columns and key of the current message, with the defaults that the
     * message's schema declares.
     *
     * @param present the columns and key that the source table had so far, which supply the columns if the message is a delete with only a
     *     key
     */
    SourceEvent.NewLayout event(SourceLayout present) {
        if (fields.fields().isEmpty()) {
            return new SourceEvent.NewLayout(withKeyOf(present), Map.of());
        }
        Map<String, SourceEvent.Default> defaults = new HashMap<>();
        fields.fields().forEach(field -> defaultOf(field).ifPresent(found -> defaults.put(field.name(), found)));
        return new SourceEvent.NewLayout(layout(), defaults);
    }

    /**
     * Returns the source table's columns as known so far, with the key of the current message. This is for a delete, which may show a new
     * key but no other columns. A key column with an unknown name replaces the column that had its position in the old key, if that column
     * has left the key. Otherwise it is added.
     */
    private SourceLayout withKeyOf(SourceLayout present) {
        List<SourceLayout.SourceColumn> columns = new ArrayList<>(present.columns());
        SourceLayout ofKey = new LayoutReader(message,
                new MessageFields(fields.key(), fields.key(), false, fields.isFlat(), fields.origin()), settings)
                .layout();
        for (int i = 0; i < ofKey.columns().size(); i++) {
            SourceLayout.SourceColumn column = ofKey.columns().get(i);
            if (present.column(column.name()).isEmpty()) {
                if (i < present.key().size() && !ofKey.key().contains(present.key().get(i))) {
                    columns.set(present.names().indexOf(present.key().get(i)), column);
                } else {
                    columns.add(column);
                }
            }
        }
        return new SourceLayout(columns, ofKey.key(), present.isDeclared(), present.isFlat());
    }

    /**
     * Returns the default that the schema declares for a field, and whether it is surely a constant. For a computed default such as
     * {@code now()}, Debezium reports a dummy such as 0 or 1970-01-01, so such a value is in doubt. It still counts as a constant if the
     * current row has that very value, which a computed default would not give.
     */
    private Optional<SourceEvent.Default> defaultOf(MessageFields.MessageField field) {
        ConnectSchema.Member declared = field.declared();
        if (declared == null || declared.defaultJson().isEmpty()) {
            return Optional.empty();
        }
        JsonMembers holder = field.holder(message);
        Optional<String> own = holder == null || message.operation() == ChangeReader.Operation.DELETE ? Optional.empty()
                : textOf(declared, holder.json(field.member()));
        return textOf(declared, declared.defaultJson()).map(text -> new SourceEvent.Default(text,
                !(DUMMY_DEFAULT.matcher(text).matches() || FUNCTION_DEFAULT.matcher(text).matches())
                        || own.equals(Optional.of(text))));
    }

    private Optional<String> textOf(ConnectSchema.Member field, String json) {
        return ValueInput.textOf(field.type(), new Field(field.name(), field.type().columnType()), json, settings);
    }
}

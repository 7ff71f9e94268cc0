package io.millrace.formats.debezium;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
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

/** Tells what the present message says of its source table. This is slow, and not for each message. */
record LayoutReader(ChangeReader message, MessageFields fields, FormatSettings settings) {
    private static final DataType UNKNOWN = DataTypes.parse("Nothing");
    /** What Debezium names as the default if the source computes it: 0, an empty text, 1970 or the like. */
    private static final Pattern DUMMY_DEFAULT = Pattern.compile("(1970-01-01)?[0:. -]*|\\{}");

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

    /** @param present of the mirror. It stands in for the columns if the message has only a key */
    SourceEvent.NewLayout event(SourceLayout present) {
        if (fields.fields().isEmpty()) {
            return new SourceEvent.NewLayout(withKeyOf(present), Map.of());
        }
        Map<String, SourceEvent.Default> defaults = new HashMap<>();
        fields.fields().forEach(field -> defaultOf(field).ifPresent(found -> defaults.put(field.name(), found)));
        return new SourceEvent.NewLayout(layout(), defaults);
    }

    /** An unknown name in the key takes the place of the column that stood there. */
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

    /** A computed default never gives the stand-in, so one that this row has is a constant. */
    private Optional<SourceEvent.Default> defaultOf(MessageFields.MessageField field) {
        ConnectSchema.Member declared = field.declared();
        if (declared == null || declared.defaultJson().isEmpty()) {
            return Optional.empty();
        }
        JsonMembers holder = field.holder(message);
        Optional<String> own = holder == null || message.operation() == ChangeReader.Operation.DELETE ? Optional.empty()
                : textOf(declared, holder.json(field.member()));
        return textOf(declared, declared.defaultJson()).map(text -> new SourceEvent.Default(text,
                !DUMMY_DEFAULT.matcher(text).matches() || own.equals(Optional.of(text))));
    }

    /** Empty for NULL, and for a value that its own type cannot hold. */
    private Optional<String> textOf(ConnectSchema.Member field, String json) {
        DataType type = field.type().columnType();
        ColumnBuilder value = type.newBuilder(1);
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        try {
            new ValueInput(field.type(), new Field(field.name(), type), settings, value).put(bytes, 0, bytes.length);
        } catch (UserException _) {
            return Optional.empty();
        }
        ByteSink text = new ByteSink(32);
        new ValueText(type, settings).write(value.build(), 0, text);
        return Optional.of(text.copyString());
    }
}

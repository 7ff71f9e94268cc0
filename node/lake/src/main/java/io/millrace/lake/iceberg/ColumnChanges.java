package io.millrace.lake.iceberg;

import io.millrace.database.table.iceberg.ViewRows;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.schema.LakeTypes;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.values.hash.Xxh3;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;

/**
 * Gives an Iceberg table the columns of a view. A property says which fields are the writer's, and where their values come from. So the fields that
 * others have added since its first commit stay, and a field is never taken for current if the view has computed its values anew. Immutable.
 */
final class ColumnChanges {
    private static final Pattern ENTRY = Pattern.compile("([0-9]{1,9}):([0-9a-f]+)");

    private final String property;
    /** By the names of the view's columns, in their order: a hash of the name and the origin. */
    private final SequencedMap<String, String> origins = new LinkedHashMap<>();
    private final List<Consumer<UpdateSchema>> steps = new ArrayList<>();
    private boolean needsAllRows;

    ColumnChanges(TableMetadata table, String writerId, LakeDescription description, ViewRows rows) {
        Schema columns = description.columns();
        this.property = "millrace.columns." + writerId;
        Map<Integer, String> known = ENTRY.matcher(table.property(property, ""))
                .results()
                .collect(Collectors.toMap(entry -> Integer.valueOf(entry.group(1)), entry -> entry.group(2),
                        (first, _) -> first));
        Types.StructType stored = table.schema().asStruct();
        stored.fields()
                .stream()
                .filter(field -> (known.isEmpty() || known.containsKey(field.fieldId()))
                        && columns.indexOf(field.name()) < 0)
                .forEach(field -> steps.add(update -> update.deleteColumn(field.name())));
        Types.StructType wanted = LakeTypes.schemaOf(description).asStruct();
        for (Field column : columns.fields()) {
            ViewRows.Origin origin = rows.originOf(column.name());
            byte[] text = (column.name() + "\n" + origin.identity()).getBytes(StandardCharsets.UTF_8);
            String hash = Long.toHexString(Xxh3.hash(text, 0, text.length));
            Optional<String> previous = Optional.ofNullable(origins.lastEntry()).map(Map.Entry::getKey);
            origins.put(column.name(), hash);
            Types.NestedField field = stored.field(column.name());
            if (field != null && keep(field, column, wanted.field(column.name()))) {
                needsAllRows |= !hash.equals(known.get(field.fieldId()));
            } else {
                needsAllRows |= field != null || !origin.beginsNull() || known.containsValue(hash);
                add(wanted.field(column.name()), field != null, previous);
            }
        }
    }

    /** Plans to widen the field as far as needed. Returns false if Iceberg cannot. */
    private boolean keep(Types.NestedField field, Field column, Types.NestedField wanted) {
        // A string field would seem to fit, because the column's type does not say that it holds bytes.
        if (hasBytes(wanted) && !hasBytes(field)) {
            return false;
        }
        boolean fits = MatchedColumns.fits(column, field.asOptional());
        if (!fits && !(wanted.type().isPrimitiveType()
                && TypeUtil.isPromotionAllowed(field.type(), wanted.type().asPrimitiveType()))) {
            return false;
        }
        if (!fits) {
            steps.add(update -> update.updateColumn(field.name(), wanted.type().asPrimitiveType()));
        }
        if (field.isRequired() && wanted.isOptional()) {
            steps.add(update -> update.makeColumnOptional(field.name()));
        }
        return true;
    }

    private static boolean hasBytes(Types.NestedField field) {
        Type type = field.type();
        return type.isListType() ? hasBytes(type.asListType().fields().getFirst())
                : type.equals(Types.BinaryType.get());
    }

    private void add(Types.NestedField field, boolean replaces, Optional<String> previous) {
        steps.add(update -> {
            if (replaces) {
                update.deleteColumn(field.name());
            }
            if (field.isOptional()) {
                update.addColumn(null, field.name(), field.type());
            } else {
                update.allowIncompatibleChanges().addRequiredColumn(null, field.name(), field.type());
            }
            if (previous.isPresent()) {
                update.moveAfter(field.name(), previous.get());
            } else {
                update.moveFirst(field.name());
            }
        });
    }

    boolean changesSchema() {
        return !steps.isEmpty();
    }

    /** Whether the stored rows lack values of the view, or have others. */
    boolean needsAllRows() {
        return needsAllRows;
    }

    /** @param draft has the schema that this object was made for */
    void applyTo(Table draft) {
        if (changesSchema()) {
            UpdateSchema update = draft.updateSchema();
            steps.forEach(step -> step.accept(update));
            update.commit();
        }
        Types.StructType fields = draft.schema().asStruct();
        String text = origins.entrySet()
                .stream()
                .map(each -> fields.field(each.getKey()).fieldId() + ":" + each.getValue())
                .collect(Collectors.joining(","));
        if (!text.equals(draft.properties().get(property))) {
            draft.updateProperties().set(property, text).commit();
        }
    }
}

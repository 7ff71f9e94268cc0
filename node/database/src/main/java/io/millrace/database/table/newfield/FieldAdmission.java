package io.millrace.database.table.newfield;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.system.NewFieldStatus.State;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.values.cast.Supertype;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Decides, field by field, which ones become columns. Pure but for its count of admitted fields; used once, by one thread. */
final class FieldAdmission {
    /** Marks the columns that count for the limit. */
    static final String COMMENT = NewFields.COLUMN_COMMENT;
    /** Of names, types and comments. With the words around them, that stays below the default {@code max_query_size}. */
    private static final int STATEMENT_CHARS = 65_536;

    /** @param type of the column, if the state is {@link State#ADDING} */
    record Verdict(State state, String reason, String type) {}

    private final ColumnPath way;
    private final int limit;
    private final Function<TableEntry, TableEngine> engines;
    private final Set<String> added = new HashSet<>();
    /** The fields that this object has admitted. */
    private final Map<String, Field> admitted = new LinkedHashMap<>();
    /** The types that the tables of the column path have for a name. */
    private final Map<String, Set<DataType>> types = new HashMap<>();

    FieldAdmission(ColumnPath way, int limit, Function<TableEntry, TableEngine> engines) {
        this.engines = engines;
        this.way = way;
        this.limit = limit;
        way.columns().forEach(column -> {
            types.computeIfAbsent(column.name(), _ -> new LinkedHashSet<>()).add(column.declaredType());
            if (COMMENT.equals(column.written().comment())) {
                added.add(column.name());
            }
        });
    }

    /**
     * The types of those that are to become columns, by name, in the order of the fields. What does not fit into one statement is
     * left for the next reading of the block.
     */
    Map<String, String> admit(List<UnknownField> fields) {
        Map<String, String> columns = new LinkedHashMap<>();
        int chars = 0;
        for (UnknownField field : fields) {
            Verdict verdict = judge(field);
            if (verdict.state() == State.ADDING && chars < STATEMENT_CHARS) {
                columns.put(field.name(), verdict.type());
                chars += field.name().length() + verdict.type().length() + COMMENT.length();
            }
        }
        return columns;
    }

    Verdict judge(UnknownField field) {
        String name = field.name();
        Optional<String> refusal = faultOf(name).or(() -> way.collision(name));
        if (refusal.isPresent()) {
            return new Verdict(State.REFUSED, refusal.get(), field.type());
        }
        if (field.type().isEmpty()) {
            return new Verdict(State.NO_TYPE, "It waits for a value that has a type", "");
        }
        if (!added.contains(name) && added.size() >= limit) {
            return new Verdict(State.OVER_LIMIT, "The table has reached kafka_max_added_columns = " + limit,
                    field.type());
        }
        Set<DataType> existing = types.getOrDefault(name, Set.of());
        Optional<DataType> fitting = existing.stream()
                .filter(one -> existing.stream().allMatch(other -> canStore(other, one)))
                .findFirst();
        if (fitting.isEmpty() && !existing.isEmpty()) {
            return new Verdict(State.REFUSED, "The targets have this column with types that do not fit together: "
                    + existing.stream().map(DataType::text).collect(Collectors.joining(", ")), field.type());
        }
        String type = fitting.map(DataType::text).orElse(field.type());
        try {
            var _ = DataTypes.parse(type);
        } catch (UserException e) {
            // An Avro schema can ask for it. Its ALTER would fail, and the table would wait, for ever.
            return new Verdict(State.REFUSED, "No column can have this type: " + e.getMessage(), type);
        }
        Map<String, Field> next = new LinkedHashMap<>(admitted);
        next.put(name, new Field(name, DataTypes.parse(type)));
        Optional<String> fault = way.faultInEngines(List.copyOf(next.values()), engines);
        if (fault.isPresent()) {
            return new Verdict(State.REFUSED, fault.get(), type);
        }
        admitted.putAll(next);
        added.add(name);
        return new Verdict(State.ADDING, "", type);
    }

    /** If not, a view would cut off the value, or fail on it whatever the error mode is. */
    private static boolean canStore(DataType column, DataType value) {
        DataType to = TypeTraits.plain(column);
        DataType from = TypeTraits.plain(value);
        if (to == StringType.STRING || (to == NumberType.FLOAT64 && NumberRules.isInteger(from))) {
            return true;
        }
        try {
            return Supertype.of(to, from).equals(to);
        } catch (UserException _) {
            return false; // they have no common type
        }
    }

    private static Optional<String> faultOf(String name) {
        if (name.equals(UnknownField.OTHERS)) {
            return Optional.of("These are too many names to list");
        }
        if (!UnknownField.isPlainName(name)) {
            return Optional.of("The name of an added column has at most " + UnknownField.MAX_NAME_BYTES
                    + " bytes: letters, digits, spaces between them, and _ - @ $ #");
        }
        // Also those of other engines, and of later releases.
        boolean looksVirtual = name.length() > 1 && name.charAt(0) == '_' && Character.isLowerCase(name.charAt(1))
                && !name.equals("_id");
        return looksVirtual ? Optional.of("Such names are those of virtual columns") : Optional.empty();
    }
}

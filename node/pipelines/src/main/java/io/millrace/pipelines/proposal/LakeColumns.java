package io.millrace.pipelines.proposal;

import io.millrace.lake.schema.LakeTypes;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The columns of a design in types and under names that Iceberg has. Every conversion keeps the whole value, and says so. Pure. */
record LakeColumns(List<LakeColumn> all) {
    /** What bytes that are no text leave in a decoded text. */
    private static final Pattern SIGN_OF_BYTES = Pattern.compile("[\\x00-\\x08\\x{FFFD}]");
    /** One value in this many may be a damaged text, which then makes a dead letter. */
    private static final int TOLERATED = 10;
    private static final int MICRO_DIGITS = 6;
    /** Those of the greatest UInt256. */
    private static final int VERSION_DIGITS = 78;

    /** @param keys those of the sample's messages */
    static LakeColumns of(TargetDesign design, List<String> keys, LocalDate today) {
        List<LakeColumn> columns = new ArrayList<>();
        for (ColumnChoice column : design.columns()) {
            List<String> texts = column.equals(design.added().get(AddedColumn.KEY)) ? keys
                    : FieldSample.find(design.envelope().fields(), column.name())
                            .map(FieldSample::texts)
                            .orElse(List.of());
            columns.addAll(converted(column, texts, column.equals(design.added().get(AddedColumn.VERSION))));
        }
        return new LakeColumns(withDistinctNames(columns, design.lakeTime(today).map(time -> time + "_day")));
    }

    private static List<LakeColumn> converted(ColumnChoice column, List<String> texts, boolean isVersion) {
        String name = column.name();
        String value = SqlText.identifier(name);
        DataType plain = TypeTraits.plain(column.type());
        if (plain == StringType.STRING && areBytes(texts)) {
            return List.of(as(column, "String", "base64Encode(" + value + ")",
                    "In the lake it is Base64, since Iceberg's strings must be UTF-8"));
        }
        if (fits(column.type())) {
            return List.of(new LakeColumn(name, name, column.type(), value, mapping(column.type())));
        }
        if (plain instanceof DateTime64Type time) {
            LakeColumn nanos = as(column, "Int64", "toUnixTimestamp64Nano(" + value + ")", "");
            return List.of(as(column, "DateTime64(" + MICRO_DIGITS + ", 'UTC')",
                    "toDateTime64(" + value + ", " + MICRO_DIGITS + ", 'UTC')",
                    "Iceberg's times have " + MICRO_DIGITS + " of its " + time.precision() + " digits"),
                    nanos.named(name + "_nanos", ""));
        }
        if (isVersion) {
            return List.of(as(column, "String", "leftPad(toString(" + value + "), " + VERSION_DIGITS + ", '0')",
                    "In the lake it is a text of " + VERSION_DIGITS + " digits, which sorts as the number does"));
        }
        return List.of(plain instanceof MixedType || !plain.innerTypes().isEmpty()
                ? as(column, "String", "toJSONString(" + value + ")",
                        "In the lake it is JSON text, since Iceberg cannot hold its type")
                : as(column, "String", "toString(" + value + ")",
                        "In the lake it is text, since Iceberg has no type with so many digits"));
    }

    private static LakeColumn as(ColumnChoice column, String type, String expression, String remark) {
        boolean mayBeNull = column.isNullable() || TypeTraits.plain(column.type()) instanceof MixedType;
        return new LakeColumn(column.name(), column.name(),
                DataTypes.parse(mayBeNull ? "Nullable(" + type + ")" : type),
                expression, remark);
    }

    private static boolean areBytes(List<String> texts) {
        return texts.stream().filter(SIGN_OF_BYTES.asPredicate()).count() * TOLERATED > texts.size();
    }

    /** The engine itself is asked, so that the two cannot disagree. */
    private static boolean fits(DataType type) {
        return LakeTypes.orText(type).equals(type);
    }

    /** What the engine makes of a type, where a reader might not expect it. */
    private static String mapping(DataType type) {
        if (TypeTraits.contains(type, JsonType.class::isInstance)) {
            return "In the lake, JSON is text";
        }
        if (TypeTraits.contains(type, NumberType.UINT64::equals)) {
            return "In the lake, UInt64 is decimal(20, 0)";
        }
        return TypeTraits.contains(type, inner -> inner instanceof EnumType || inner instanceof IpType)
                ? "In the lake, names and addresses are text"
                : "";
    }

    /**
     * Iceberg's names must differ in more than case. A column that a message has keeps its name before one that is made here.
     *
     * @param partition the name that Iceberg gives the partition field
     */
    private static List<LakeColumn> withDistinctNames(List<LakeColumn> columns, Optional<String> partition) {
        Set<String> ofDesign = columns.stream().map(column -> folded(column.source())).collect(Collectors.toSet());
        Set<String> taken = new HashSet<>();
        partition.map(LakeColumns::folded).ifPresent(taken::add);
        List<LakeColumn> distinct = new ArrayList<>();
        for (LakeColumn column : columns) {
            if (!column.isRenamed() && taken.add(folded(column.name()))) {
                distinct.add(column);
                continue;
            }
            String free = FreeNames.first(column.name(),
                    name -> ofDesign.contains(folded(name)) || taken.contains(folded(name)));
            taken.add(folded(free));
            distinct.add(column.named(free, column.isRenamed() ? "So the lake also has " + free + ", with all of them"
                    : "In the lake it is called " + free + (partition.equals(Optional.of(column.name()))
                            ? ", since the partition has its name"
                            : ", since Iceberg's names must differ in more than case")));
        }
        return distinct;
    }

    private static String folded(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    List<Field> fields() {
        return all.stream().map(column -> new Field(column.name(), column.type())).toList();
    }

    /** The lake's name for a column of the design. */
    String nameOf(String source) {
        return all.stream().filter(column -> column.source().equals(source)).findFirst().orElseThrow().name();
    }

    /** Sentences about a column of the design, each after a space. */
    String remarksOn(String source) {
        return all.stream()
                .filter(column -> column.source().equals(source) && !column.remark().isEmpty())
                .map(column -> " " + column.remark() + ".")
                .collect(Collectors.joining());
    }

    /** What a view selects from the design's columns; empty if they fit as they are. The star lets new fields through. */
    Optional<String> selection() {
        List<String> left = all.stream()
                .map(LakeColumn::source)
                .filter(source -> !nameOf(source).equals(source))
                .distinct()
                .map(SqlText::identifier)
                .toList();
        List<String> replaced = all.stream()
                .filter(column -> column.isConverted() && !column.isRenamed())
                .map(LakeColumns::aliased)
                .toList();
        List<String> selected = new ArrayList<>(List.of(ViewQuery.star(left, replaced)));
        all.stream().filter(LakeColumn::isRenamed).map(LakeColumns::aliased).forEach(selected::add);
        return Optional.of(String.join(",\n    ", selected)).filter(text -> !text.equals("*"));
    }

    private static String aliased(LakeColumn column) {
        return column.expression() + " AS " + SqlText.identifier(column.name());
    }
}

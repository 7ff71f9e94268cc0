package io.millrace.sql.function.tuple;

import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.DynamicCasts;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.PathColumns;
import io.millrace.values.type.dynamic.PathRead;
import io.millrace.values.type.dynamic.TypedPath;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.tuple.TupleType;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The parts of Dynamic and JSON values: {@code d.Int64}, {@code json.a.b}, {@code json.a.:`Int64`}, {@code json.^`a`.b}. */
public final class SchemalessSubcolumns {
    private static final String TYPE_MARK = ".:`";
    private static final String OBJECT_MARK = "^`";
    private static final Pattern ARRAYS_OF_OBJECTS = Pattern.compile("(Array\\()++JSON\\)+");
    /** These casts only add Nullable. */
    private static final CastContext CASTS = Casts.context(ZoneOffset.UTC, Map.of());

    private SchemalessSubcolumns() {}

    /** The Dynamic values of one type. The others are NULL, or the default if the type has no NULL. */
    public static Subcolumn ofType(DataType type) {
        DataType result = type instanceof TupleType ? type : TypeTraits.asNullable(type);
        return new Subcolumn(result, DynamicCasts.chosen(type::equals, result, CASTS));
    }

    /** The value at a path, or else the object there, so that {@code f(x).a.b} can go step by step. */
    public static Subcolumn valueOrObject(JsonType json, String path) {
        Subcolumn value = at(json, path);
        if (!(value.type() instanceof DynamicType)) {
            return value;
        }
        Conversion wrap = DynamicCasts.toDynamic(json.below(path));
        return new Subcolumn(value.type(), column -> {
            StringColumn values = (StringColumn) value.reader().apply(column);
            StringColumn objects = (StringColumn) new PathColumns(column).below(path);
            boolean hasTyped = !json.below(path).typedPaths().isEmpty();
            Column wrapped = wrap.apply(objects);
            ColumnBuilder out = value.type().newBuilder(column.rowCount());
            for (int row = 0; row < column.rowCount(); row++) {
                out.appendFrom(values.lengthAt(row) == 0 && (hasTyped || objects.lengthAt(row) > 0) ? wrapped : values,
                        row);
            }
            return out.build();
        });
    }

    static @Nullable Subcolumn inVariant(VariantType variant, String path) {
        for (DataType member : variant.members()) {
            if ((path + ".").startsWith(member.text() + ".")) {
                return further(ofType(member), path.substring(member.text().length()));
            }
        }
        return null;
    }

    static @Nullable Subcolumn inDynamic(String path) {
        boolean isMarked = ("." + path).startsWith(TYPE_MARK);
        int end = isMarked ? path.indexOf('`', 2) : (path + ".").indexOf('.');
        if (end < 0) {
            return null;
        }
        DataType type;
        try {
            type = DataTypes.parse(path.substring(isMarked ? 2 : 0, end));
        } catch (UserException notAType) {
            return null; // the name may mean something else
        }
        return further(ofType(type), path.substring(isMarked ? end + 1 : end));
    }

    static @Nullable Subcolumn inJson(JsonType json, String path) {
        if (path.startsWith(OBJECT_MARK)) {
            String prefix = path.substring(OBJECT_MARK.length()).replaceFirst("`", "");
            return new Subcolumn(json.below(prefix), PathRead.below(prefix));
        }
        for (TypedPath typed : json.typedPaths().reversed()) {
            Subcolumn found = path.startsWith(typed.name())
                    ? further(at(json, typed.name()), path.substring(typed.name().length()))
                    : null;
            if (found != null) {
                return found;
            }
        }
        int mark = path.indexOf(TYPE_MARK);
        int end = mark < 0 ? -1 : path.indexOf('`', mark + TYPE_MARK.length());
        if (end < 0) {
            return at(json, path);
        }
        Subcolumn hinted = hinted(json, path.substring(0, mark), path.substring(mark + TYPE_MARK.length(), end));
        return hinted == null ? null : further(hinted, path.substring(end + 1));
    }

    private static @Nullable Subcolumn hinted(JsonType json, String path, String hint) {
        Subcolumn value = at(json, path);
        boolean isTyped = json.typedPaths().stream().anyMatch(typed -> typed.name().equals(path));
        boolean isObjects = ARRAYS_OF_OBJECTS.matcher(hint).matches();
        DataType type = DataTypes.parse(isObjects && !isTyped ? hint.replace("JSON", json.inArrays().text()) : hint);
        if (value.type() instanceof DynamicType) {
            Subcolumn chosen = ofType(type);
            return isTyped ? chain(value, chosen)
                    : new Subcolumn(chosen.type(), PathRead.ofType(path, type, chosen.type(), CASTS));
        }
        boolean fits = value.type().equals(type) || isObjects && areObjectsAtSameDepth(value.type(), type);
        return fits ? value : null;
    }

    /** Whether both types are JSON inside equally many arrays. The parameters of the JSON types may differ. */
    private static boolean areObjectsAtSameDepth(DataType one, DataType other) {
        return one instanceof ArrayType first && other instanceof ArrayType second
                ? areObjectsAtSameDepth(first.element(), second.element())
                : one instanceof JsonType && other instanceof JsonType;
    }

    private static Subcolumn at(JsonType json, String path) {
        for (TypedPath typed : json.typedPaths()) {
            if (typed.name().equals(path)) {
                return new Subcolumn(typed.type(), PathRead.typed(typed));
            }
        }
        return new Subcolumn(json.dynamic(), PathRead.dynamic(path));
    }

    /** @param rest nothing, or a dot and more of the path */
    private static @Nullable Subcolumn further(Subcolumn first, String rest) {
        if (rest.isEmpty()) {
            return first;
        }
        Subcolumn next = rest.startsWith(".") && !rest.startsWith(TYPE_MARK)
                ? Subcolumn.find(first.type(), rest.substring(1))
                : null;
        return next == null ? null : chain(first, next);
    }

    private static Subcolumn chain(Subcolumn first, Subcolumn next) {
        return new Subcolumn(next.type(), first.reader() instanceof PathRead path ? path.then(next.reader())
                : column -> next.reader().apply(first.reader().apply(column)));
    }
}

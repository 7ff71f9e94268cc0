package io.millrace.values.type.dynamic;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** An object, as a set of paths with values. */
public final class JsonType implements SchemalessType {
    private static final int DEFAULT_PATHS = 1024;
    private static final int MAX_PATHS = 10_000;
    public static final JsonType JSON = new JsonType(DEFAULT_PATHS, DynamicType.DYNAMIC, List.of(), SkippedPaths.NONE);

    /** Stands in a path for a dot within a key, under {@code json_type_escape_dots_in_keys}. */
    static final String ESCAPED_DOT = "%2E";

    private final int maxPaths;
    private final DynamicType dynamic;
    private final List<TypedPath> typedPaths;
    /** The typed paths that have other typed paths below them. */
    private final Set<TypedPath> typedParents = new HashSet<>();
    final SkippedPaths skipped;
    /** Made on first use. Threads that race make equal values. */
    private volatile @Nullable JsonType inArrays;

    JsonType(int maxPaths, DynamicType dynamic, List<TypedPath> typedPaths, SkippedPaths skipped) {
        if (maxPaths < 0 || maxPaths > MAX_PATHS) {
            throw new UserException(ErrorCode.UNEXPECTED_AST_STRUCTURE,
                    "max_dynamic_paths must be 0 to " + MAX_PATHS + ", not " + maxPaths);
        }
        this.maxPaths = maxPaths;
        this.dynamic = dynamic;
        this.typedPaths = typedPaths.stream().sorted((a, b) -> Arrays.compareUnsigned(a.utf8, b.utf8)).toList();
        this.skipped = skipped;
        for (int i = 1; i < typedPaths.size(); i++) {
            String name = this.typedPaths.get(i).name();
            if (name.equals(this.typedPaths.get(i - 1).name())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "The JSON path '" + name + "' is declared twice");
            }
        }
        for (TypedPath path : typedPaths) {
            for (int p = 0; p < path.utf8.length; p++) {
                TypedPath parent = path.utf8[p] == '.' ? findTyped(path.utf8, 0, p) : null;
                if (parent != null) {
                    typedParents.add(parent);
                }
            }
        }
    }

    static DataType parse(DataTypeParser parser) {
        if (!parser.skip('(')) {
            return JSON;
        }
        int maxPaths = DEFAULT_PATHS;
        DynamicType dynamic = DynamicType.DYNAMIC;
        List<TypedPath> typed = new ArrayList<>();
        List<String> names = new ArrayList<>();
        List<String> regexps = new ArrayList<>();
        for (boolean more = true; more && !parser.peek(')'); more = parser.comma()) {
            boolean isQuoted = parser.peek('`') || parser.peek('"');
            String name = parser.path();
            if (parser.skip('=')) {
                switch (name) {
                    case "max_dynamic_paths" -> maxPaths = parser.integer();
                    case "max_dynamic_types" -> dynamic = new DynamicType(parser.integer());
                    default -> throw new UserException(ErrorCode.UNEXPECTED_AST_STRUCTURE,
                            "JSON takes max_dynamic_paths and max_dynamic_types, not " + name);
                }
            } else if (isQuoted || !name.equalsIgnoreCase("SKIP")) {
                typed.add(new TypedPath(name, TypeCodes.requireCode(parser.type())));
            } else {
                String path = parser.path();
                if (path.equalsIgnoreCase("REGEXP") && parser.peek('\'')) {
                    regexps.add(parser.string());
                } else {
                    names.add(path);
                }
            }
        }
        parser.close();
        SkippedPaths skipped = new SkippedPaths(names, regexps);
        for (TypedPath path : typed) {
            if (skipped.covers(path.utf8, 0, path.utf8.length)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "The JSON path '" + path.name() + "' has a type, but is also skipped");
            }
        }
        return new JsonType(maxPaths, dynamic, typed, skipped);
    }

    /** How many dynamic paths get a column of their own in a granule or a Native block. */
    public int maxPaths() {
        return maxPaths;
    }

    /** The type of the dynamic paths. */
    public DynamicType dynamic() {
        return dynamic;
    }

    /** In the order of their names. */
    public List<TypedPath> typedPaths() {
        return typedPaths;
    }

    /** The type of objects that stand in an array at a dynamic path. */
    public JsonType inArrays() {
        JsonType known = inArrays;
        if (known == null) {
            known = new JsonType(maxPaths / 4, new DynamicType(dynamic.maxTypes() / 2), List.of(), SkippedPaths.NONE);
            inArrays = known;
        }
        return known;
    }

    /** The type of the object at a path. */
    public JsonType below(String path) {
        return new JsonType(maxPaths, dynamic, typedPaths.stream()
                .filter(typed -> typed.name().startsWith(path + "."))
                .map(typed -> new TypedPath(typed.name().substring(path.length() + 1), typed.type()))
                .toList(), skipped);
    }

    /** Whether a typed path lies below another one. */
    public boolean hasTypedParents() {
        return !typedParents.isEmpty();
    }

    boolean hasTypedBelow(TypedPath parent) {
        return typedParents.contains(parent);
    }

    @Nullable
    TypedPath findTyped(byte[] path, int from, int end) {
        int low = 0;
        int high = typedPaths.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = typedPaths.get(middle).compareWith(path, from, end);
            if (order == 0) {
                return typedPaths.get(middle);
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return null;
    }

    @Override
    public List<DataType> argumentTypes() {
        return typedPaths.stream().map(TypedPath::type).toList();
    }

    @Override
    public String text() {
        StringJoiner text = new StringJoiner(", ", "JSON(", ")").setEmptyValue("JSON");
        if (!dynamic.equals(DynamicType.DYNAMIC)) {
            text.add("max_dynamic_types=" + dynamic.maxTypes());
        }
        if (maxPaths != DEFAULT_PATHS) {
            text.add("max_dynamic_paths=" + maxPaths);
        }
        typedPaths.forEach(path -> text.add(label(path.name()) + " " + path.type().text()));
        skipped.names.forEach(name -> text.add("SKIP " + label(name)));
        skipped.regexps.forEach(regexp -> text.add("SKIP REGEXP " + TextEscapes.quote(regexp)));
        return text.toString();
    }

    private static String label(String path) {
        return path.equalsIgnoreCase("SKIP") ? TextEscapes.quote(path, '`') : TupleType.quoteIfNeeded(path);
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new JsonObjectReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new JsonObjectWriter(this, settings);
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        if (StringType.isStringLike(from) || from == NothingType.NOTHING) {
            return null;
        }
        if (!(from instanceof JsonType || from instanceof MapType || from instanceof TupleType)) {
            throw new UserException(ErrorCode.TYPE_MISMATCH, "Cannot convert " + from.text()
                    + " to JSON: an object is made from a string, a map or a named tuple");
        }
        return from instanceof JsonType json ? JsonCasts.between(json, this, context)
                : JsonCasts.throughText(from, this, context);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || other instanceof JsonType that && text().equals(that.text());
    }

    @Override
    public int hashCode() {
        return text().hashCode();
    }

    @Override
    public String toString() {
        return text();
    }
}

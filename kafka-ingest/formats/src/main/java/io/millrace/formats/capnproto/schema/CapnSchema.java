package io.millrace.formats.capnproto.schema;

import io.millrace.formats.capnproto.schema.CapnDeclaration.Kind;
import io.millrace.formats.capnproto.schema.CapnDeclaration.Reference;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A .capnp file and its imports. Every error in them is CANNOT_PARSE_CAPN_PROTO_SCHEMA (622) with its place. Owned by one thread. */
public final class CapnSchema {
    private static final int MAX_LOOKUPS = 200;

    private final UnaryOperator<String> readFile;
    private final CapnDeclaration main;
    private final Map<String, CapnDeclaration> files = new HashMap<>();
    private final Map<CapnDeclaration, CapnStruct> structs = new HashMap<>();
    private final Map<CapnDeclaration, CapnType> enums = new HashMap<>();
    /** For the current type or value. Ends cycles of aliases and constants. */
    private int lookupCount;

    public CapnSchema(String path, String text, UnaryOperator<String> readFile) {
        this.readFile = readFile;
        this.main = CapnParser.parse(path, text);
        files.put(path, main);
    }

    /** @param name with dots for a nested struct; empty for the first struct */
    public CapnStruct resolveStruct(String name) {
        CapnDeclaration found = main;
        for (String part : name.split("\\.", -1)) {
            List<CapnDeclaration> known = found.nested.values()
                    .stream()
                    .filter(each -> each.kind == Kind.STRUCT)
                    .toList();
            found = known.stream()
                    .filter(each -> name.isEmpty() || each.name.is(part))
                    .findFirst()
                    .orElseThrow(() -> new UserException(ErrorCode.CANNOT_PARSE_CAPN_PROTO_SCHEMA,
                            "'" + main.name.text() + "' has no struct '" + name + "'. It has "
                                    + known.stream().limit(10).map(each -> each.name.text()).toList()));
        }
        return layOut(found);
    }

    private CapnStruct layOut(CapnDeclaration struct) {
        return structs.computeIfAbsent(struct, _ -> CapnLayout.of(struct, this));
    }

    CapnType typeOf(CapnDeclaration field) {
        lookupCount = 0;
        return type(Objects.requireNonNull(field.type), field);
    }

    List<CapnToken> literalOf(CapnDeclaration field) {
        lookupCount = 0;
        CapnDeclaration holder = field;
        for (Reference next = holder.constant; next != null; next = holder.constant) {
            holder = withoutAlias(require(next, holder));
            if (holder.kind != Kind.CONSTANT) {
                throw next.start().error(holder.name.text() + " is not a constant");
            }
        }
        return holder.literal;
    }

    private CapnType type(Reference reference, CapnDeclaration scope) {
        CapnToken start = reference.start();
        if (reference.rest().isEmpty() && find(start, scope) == null) {
            CapnType builtIn = start.is("List") && reference.arguments().size() == 1
                    ? CapnType.ofList(type(reference.arguments().getFirst(), scope))
                    : CapnType.builtIn(start.text());
            if (builtIn != null) {
                return builtIn;
            }
        }
        CapnDeclaration found = require(reference, scope);
        String name = found.name.text();
        return switch (found.kind) {
            case ALIAS -> type(Objects.requireNonNull(found.type), found);
            case STRUCT -> CapnType.withFields(CapnType.Kind.STRUCT, name, () -> layOut(found));
            case ENUM -> enums.computeIfAbsent(found,
                    _ -> CapnType.ofEnum(name, found.fields().stream().map(value -> value.name.text()).toList()));
            case OPAQUE -> new CapnType(CapnType.Kind.OPAQUE, name, 0);
            case FILE, CONSTANT, FIELD, GROUP -> throw start.error(name + " is not a type");
        };
    }

    private CapnDeclaration require(Reference reference, CapnDeclaration scope) {
        CapnDeclaration found = declared(find(reference.start(), scope), reference.start());
        for (CapnToken name : reference.rest()) {
            found = declared(withoutAlias(found).nested.get(name.text()), name);
        }
        return found;
    }

    private static CapnDeclaration declared(@Nullable CapnDeclaration found, CapnToken name) {
        if (found == null) {
            throw name.error(name.text() + " is not declared");
        }
        return found;
    }

    private CapnDeclaration withoutAlias(CapnDeclaration found) {
        return found.kind == Kind.ALIAS ? withoutAlias(require(Objects.requireNonNull(found.type), found)) : found;
    }

    private @Nullable CapnDeclaration find(CapnToken start, CapnDeclaration scope) {
        if (++lookupCount > MAX_LOOKUPS) {
            throw start.error("This name refers to itself, or through too many others");
        }
        if (!start.isName()) {
            return start.is(".") ? scope.file() : imported(start);
        }
        for (CapnDeclaration outer = scope; outer != null; outer = outer.parent) {
            if (outer.nested.containsKey(start.text())) {
                return outer.nested.get(start.text());
            }
        }
        return null;
    }

    /** A path is relative to the importing file, or with a leading slash to the directory of all schemas. */
    private CapnDeclaration imported(CapnToken path) {
        String folder = path.unquoted().startsWith("/") ? ""
                : path.file().substring(0, path.file().lastIndexOf('/') + 1);
        return files.computeIfAbsent(folder + path.unquoted().replaceFirst("^/", ""),
                full -> CapnParser.parse(full, readFile.apply(full)));
    }
}

package io.millrace.formats.capnproto.schema;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A file, or something that is declared in it. {@link CapnParser} fills it in. */
final class CapnDeclaration {
    enum Kind {
        FILE, STRUCT, ENUM, ALIAS, CONSTANT, FIELD, GROUP,
        /** An interface, or a parameter of a generic struct. */
        OPAQUE
    }

    /**
     * A name with dots, such as {@code import "a.capnp".Outer.Inner} or {@code List(Text)}.
     *
     * @param start the first name, the path of an import, or the dot that stands for the file
     */
    record Reference(CapnToken start, List<CapnToken> rest, List<Reference> arguments) {}

    final Kind kind;
    final CapnToken name;
    final @Nullable CapnDeclaration parent;
    /** Types, aliases and constants. */
    final SequencedMap<String, CapnDeclaration> nested = new LinkedHashMap<>();
    /** Fields and groups, or the values of an enum. */
    final SequencedMap<String, CapnDeclaration> members = new LinkedHashMap<>();
    int ordinal;
    boolean isInUnion;
    @Nullable
    Reference type;
    /** The default of a field or the value of a constant, if it names a constant. */
    @Nullable
    Reference constant;
    /** The same, if it is written out. */
    List<CapnToken> literal = List.of();

    CapnDeclaration(Kind kind, CapnToken name, @Nullable CapnDeclaration parent) {
        this.kind = kind;
        this.name = name;
        this.parent = parent;
    }

    CapnDeclaration add(Kind childKind, CapnToken childName) {
        CapnDeclaration child = new CapnDeclaration(childKind, childName, this);
        if ((childKind == Kind.FIELD || childKind == Kind.GROUP ? members : nested).put(childName.text(),
                child) != null) {
            throw childName.error(childName.text() + " is declared twice");
        }
        return child;
    }

    CapnDeclaration file() {
        return parent == null ? this : parent.file();
    }

    /** With those in groups, by ordinal. */
    List<CapnDeclaration> fields() {
        return members.values()
                .stream()
                .flatMap(member -> member.kind == Kind.GROUP ? member.fields().stream() : Stream.of(member))
                .sorted(Comparator.comparingInt(field -> field.ordinal))
                .toList();
    }
}

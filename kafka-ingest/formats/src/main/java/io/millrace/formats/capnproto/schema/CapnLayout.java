package io.millrace.formats.capnproto.schema;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Lays out one declared struct with its groups and unions. */
final class CapnLayout {
    private final CapnSpace whole = new CapnSpace();
    private final Map<CapnDeclaration, CapnSpace> spaces = new HashMap<>();
    // By the struct or group that they are in.
    private final Map<CapnDeclaration, CapnSpace.Union> unions = new HashMap<>();
    private final Map<CapnDeclaration, List<CapnField>> fields = new HashMap<>();

    private CapnLayout() {}

    static CapnStruct of(CapnDeclaration struct, CapnSchema schema) {
        CapnLayout layout = new CapnLayout();
        layout.spaces.put(struct, layout.whole);
        for (CapnDeclaration field : struct.fields()) {
            CapnType type = schema.typeOf(field);
            layout.add(field, type, CapnLiterals.of(schema.literalOf(field), type));
        }
        return layout.finished(struct);
    }

    /** Returns the member's space. A group is added with its first field. */
    private CapnSpace add(CapnDeclaration member, CapnType type, CapnField.Default byDefault) {
        CapnDeclaration owner = Objects.requireNonNull(member.parent);
        CapnSpace known = spaces.get(owner);
        CapnSpace outer = known != null ? known
                : add(owner, CapnType.withFields(CapnType.Kind.GROUP, "group", () -> finished(owner)),
                        CapnField.Default.NONE);
        CapnSpace space = member.isInUnion ? unions.computeIfAbsent(owner, _ -> new CapnSpace.Union(outer)).addMember()
                : outer;
        spaces.put(member, space);
        fields.computeIfAbsent(owner, _ -> new ArrayList<>())
                .add(new CapnField(member.name.text(), type, space.add(type),
                        member.isInUnion ? space.tag() : CapnField.NO_TAG, byDefault));
        return space;
    }

    private CapnStruct finished(CapnDeclaration owner) {
        CapnSpace.Union union = unions.get(owner);
        return whole.toStruct(owner.name.text(), union == null ? 0 : union.tagOffsetBits(),
                fields.getOrDefault(owner, List.of()));
    }
}

package io.millrace.formats.avro;

import io.millrace.values.input.TypedInput;
import io.millrace.values.type.array.ArrayType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Matches slots to the fields of a record by path. {@code a.b} is the field b of the record a, the branch b of the union a, or the
 * fields b in the array of records a. The name of a union's only branch may be left out, so one value can have several paths.
 */
final class AvroPaths {
    private final AvroCompiler compiler;
    private final NavigableMap<String, AvroSlot> unmatched = new TreeMap<>();
    private final List<AvroSlot> matched = new ArrayList<>();

    AvroPaths(AvroCompiler compiler, List<AvroSlot> slots) {
        this.compiler = compiler;
        slots.forEach(slot -> unmatched.put(slot.name(), slot));
    }

    Collection<AvroSlot> unmatched() {
        return unmatched.values();
    }

    /** @param prefixes the record's paths, each with a final dot unless it is empty */
    AvroStep fields(AvroType record, List<String> prefixes) {
        List<String> names = new ArrayList<>();
        List<AvroStep> steps = new ArrayList<>();
        for (int i = 0; i < record.inner.size(); i++) {
            int before = matched.size();
            AvroStep step = value(record.inner.get(i), append(prefixes, record.names.get(i)), List.of());
            if (matched.size() > before || !record.inner.get(i).isEmpty) {
                names.add(record.names.get(i));
                steps.add(step);
            }
        }
        return AvroStep.fields(names, steps);
    }

    private static List<String> append(List<String> paths, String end) {
        return paths.stream().map(path -> path + end).toList();
    }

    private AvroStep value(AvroType type, List<String> paths, List<String> morePrefixes) {
        compiler.count(type);
        List<AvroStep> readers = new ArrayList<>();
        for (String path : paths) {
            if (unmatched.containsKey(path)) {
                readers.add(compiler.value(type, match(path)));
            }
        }
        List<String> prefixes = Stream.concat(append(paths, ".").stream(), morePrefixes.stream())
                .distinct()
                .filter(prefix -> !below(prefix).isEmpty())
                .toList();
        if (!prefixes.isEmpty()) {
            readers.add(switch (type.kind) {
                case RECORD -> fields(type, prefixes);
                case UNION -> branches(type, prefixes);
                case ARRAY -> nested(type.element(), prefixes);
                default -> compiler.skip(type);
            });
        }
        return readers.stream().reduce(AvroPaths::both).orElseGet(() -> compiler.skip(type));
    }

    private AvroSlot match(String name) {
        matched.add(Objects.requireNonNull(unmatched.remove(name)));
        return matched.getLast();
    }

    private Collection<AvroSlot> below(String prefix) {
        return unmatched.subMap(prefix, prefix + Character.MAX_VALUE).values();
    }

    /** Reads the same bytes twice. */
    private static AvroStep both(AvroStep first, AvroStep second) {
        return in -> {
            int start = in.position;
            first.read(in);
            in.position = start;
            second.read(in);
        };
    }

    /** Each branch also gives defaults to the slots of the other branches. */
    private AvroStep branches(AvroType union, List<String> prefixes) {
        List<String> unnamed = union.isOptional() ? prefixes : List.of();
        List<AvroStep> own = new ArrayList<>();
        int[] bounds = new int[union.inner.size() + 1];
        bounds[0] = matched.size();
        for (AvroType branch : union.inner) {
            own.add(value(branch, append(prefixes, branch.name), unnamed));
            bounds[own.size()] = matched.size();
        }
        List<AvroStep> branches = new ArrayList<>();
        for (int i = 0; i < own.size(); i++) {
            List<AvroStep> steps = new ArrayList<>(List.of(own.get(i)));
            matched.subList(bounds[0], bounds[i]).forEach(slot -> steps.add(slot.absent()));
            matched.subList(bounds[i + 1], matched.size()).forEach(slot -> steps.add(slot.absent()));
            branches.add(AvroStep.sequence(steps));
        }
        return AvroStep.union(branches);
    }

    private AvroStep nested(AvroType element, List<String> prefixes) {
        AvroPaths elements = new AvroPaths(compiler, prefixes.stream()
                .flatMap(prefix -> below(prefix).stream())
                .filter(slot -> slot.plainType() instanceof ArrayType)
                .map(slot -> new AvroSlot(slot.name(), slot.input().beginList()))
                .toList());
        AvroStep item = elements.value(element, List.of(), prefixes);
        return compiler.items(item, element.isEmpty,
                elements.matched.stream().map(slot -> match(slot.name()).input()).toArray(TypedInput[]::new));
    }
}

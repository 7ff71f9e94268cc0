package io.millrace.sql.expression;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateOrigin;
import io.millrace.sql.aggregate.state.ValueLayout;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.hash.SipHash;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Names for expressions that are equal when the expressions are, also between queries, nodes and releases. Parts store them. Owned by
 * one thread.
 */
public final class Fingerprints {

    /** A set may have millions of values. */
    private static final int MOST_HELD_BYTES = 1 << 16;

    private final Function<Bound.Slot, String> slotNames;
    private final IdentityHashMap<Bound, String> known = new IdentityHashMap<>();

    /** @param slotNames gives the fingerprint of a slot */
    public Fingerprints(Function<Bound.Slot, String> slotNames) {
        this.slotNames = slotNames;
    }

    public String of(Bound expression) {
        String name = known.get(expression);
        if (name == null) {
            name = switch (expression) {
                case Bound.Slot slot -> slotNames.apply(slot);
                case Bound.Parameter parameter ->
                    hashed("parameter", expression, List.of(Integer.toString(parameter.id())));
                case Bound.Constant constant -> hashed("constant", expression, List.of(values(constant.value())));
                case Bound.Call call -> hashed(call.function().name(), expression, call.formats());
                case Bound.HigherOrder call ->
                    hashed(call.name(), expression, call.parameters().stream().map(this::of).toList());
                case Bound.Membership in -> hashed(in.negated() ? "notInSet" : "inSet", expression,
                        IntStream.range(0, in.values().size())
                                .mapToObj(i -> in.set().types().get(i).text() + values(in.set().values(i)))
                                .toList());
            };
            known.put(expression, name);
        }
        return name;
    }

    /** Of an expression together with texts on which its value depends. */
    public String of(Bound expression, List<String> circumstances) {
        return hashed("", circumstances, List.of(expression));
    }

    /** Of the states of an aggregate call. */
    public String ofStates(String name, AggregateFunction function, List<Bound> arguments) {
        return hashed(name, List.of(function.layout(), function.declaredType().text()), arguments);
    }

    /** Returns a text for the parameters of a call, such as the level of a quantile. Calls that differ only in them have the same states. */
    public static String ofParameters(AggregateFunction function) {
        return switch (function.origin()) {
            case null -> "";
            case AggregateOrigin.StatesOf(AggregateFunction whole) -> ofParameters(whole);
            case AggregateOrigin.Called called -> called.parameters()
                    .stream()
                    .map(parameter -> parameter.type().text() + values(Objects.requireNonNull(parameter.constant())))
                    .collect(Collectors.joining(","));
        };
    }

    private String hashed(String name, Bound expression, List<String> details) {
        return hashed(name, Stream.concat(Stream.of(expression.type().text()), details.stream()).toList(),
                expression.children());
    }

    private String hashed(String name, List<String> details, List<Bound> arguments) {
        ByteSink bytes = new ByteSink(128);
        bytes.putVarint(details.size());
        for (String text : Stream.concat(details.stream(), arguments.stream().map(this::of)).toList()) {
            byte[] encoded = ByteText.encode(text);
            bytes.putVarint(encoded.length);
            bytes.put(encoded, 0, encoded.length);
        }
        return name + "#" + hash(bytes);
    }

    /** A hash of the bytes of the values. */
    static String values(Column column) {
        Column plain = ColumnShapes.withoutDictionary(Columns.full(column));
        ByteSink bytes = new ByteSink(16);
        for (int row = 0; row < plain.rowCount(); row++) {
            ValueLayout.ROW_BINARY.write(plain, row, bytes);
            if (bytes.length() > MOST_HELD_BYTES) {
                String soFar = hash(bytes);
                bytes.clear();
                bytes.put(soFar);
            }
        }
        return hash(bytes);
    }

    private static String hash(ByteSink bytes) {
        long[] hash = SipHash.hash128(bytes.array(), 0, bytes.length());
        return HexFormat.of().toHexDigits(hash[0]) + HexFormat.of().toHexDigits(hash[1]);
    }
}

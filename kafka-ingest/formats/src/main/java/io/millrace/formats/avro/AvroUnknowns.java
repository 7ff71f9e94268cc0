package io.millrace.formats.avro;

import io.millrace.formats.unknown.FieldTally;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ParseFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a row or a Tuple, and reports the fields of its record that nothing takes. All records of a schema have the same fields, so only
 * the first one of a block is read a second time for them, unless they are kept. Owned by one thread.
 */
final class AvroUnknowns implements AvroStep {
    private static final int MAX_KEPT_BYTES = 16 << 20;
    private static final byte[] NULL = "null".getBytes(StandardCharsets.UTF_8);

    private final AvroStep row;
    private final AvroType record;
    private final String prefix;
    private final UnknownFields unknown;
    private final AvroSkips skips = new AvroSkips();
    /** By position in the record: the type for a column, or null if a column has the field. */
    private final List<@Nullable String> types = new ArrayList<>();
    private final boolean keeps;
    private @Nullable FieldTally tally;

    private AvroUnknowns(AvroStep row, AvroType record, Set<String> taken, String prefix, UnknownFields unknown) {
        this.row = row;
        this.record = record;
        this.prefix = prefix;
        this.unknown = unknown;
        this.keeps = unknown.keptColumn() != UnknownFields.NO_COLUMN;
        for (int i = 0; i < record.names.size(); i++) {
            types.add(taken.contains(record.names.get(i)) ? null : AvroFieldTypes.of(record.inner.get(i)));
        }
    }

    /**
     * @param row    fills the slots from the record
     * @param prefix makes paths of the names of its fields
     */
    static AvroStep around(AvroStep row, AvroType record, List<AvroSlot> slots, String prefix, UnknownFields unknown) {
        Set<String> taken = slots.stream()
                .flatMap(slot -> Stream.of(slot.name(), slot.name().replaceFirst("[.].*", "")))
                .collect(Collectors.toSet());
        return taken.containsAll(record.names) || !unknown.watches(prefix.getBytes(StandardCharsets.UTF_8)) ? row
                : new AvroUnknowns(row, record, taken, prefix, unknown);
    }

    @Override
    public void read(AvroCursor in) {
        int start = in.position;
        row.read(in);
        FieldTally counting = tally;
        if (counting == null || counting.isRetired()) {
            counting = unknown.group(survey(in.bytes, start, in.position, true));
            tally = counting;
        } else if (keeps) {
            var _ = survey(in.bytes, start, in.position, false);
        }
        counting.count(unknown.message());
    }

    private List<FieldTally> survey(byte[] b, int from, int end, boolean declares) {
        AvroCursor fields = new AvroCursor();
        AvroCursor value = new AvroCursor();
        ByteSink json = new ByteSink(0);
        List<FieldTally> declared = new ArrayList<>();
        int bytesLeft = MAX_KEPT_BYTES;
        fields.open(b, from, end);
        for (int i = 0; i < types.size(); i++) {
            value.open(b, fields.position, end);
            skips.of(record.inner.get(i)).read(fields);
            String type = types.get(i);
            if (type == null) {
                continue;
            }
            byte[] name = (prefix + record.names.get(i)).getBytes(StandardCharsets.UTF_8);
            json.clear();
            boolean isWhole = new AvroJson(value, json, keeps ? bytesLeft : UnknownField.MAX_EXAMPLE_BYTES)
                    .write(record.inner.get(i));
            if (declares) {
                declared.add(unknown.declare(name, type, json));
            }
            if (keeps && !isWhole) {
                throw new ParseFailure(ErrorCode.TOO_LARGE_STRING_SIZE,
                        "The fields that no column takes are more than " + MAX_KEPT_BYTES + " bytes of JSON", from);
            }
            // In Avro, null is how a field is absent.
            if (keeps && !Arrays.equals(NULL, 0, NULL.length, json.array(), 0, json.length())) {
                unknown.keep(name, json.array(), 0, json.length());
                bytesLeft -= json.length();
            }
        }
        return declared;
    }
}

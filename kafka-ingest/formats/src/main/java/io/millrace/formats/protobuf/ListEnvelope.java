package io.millrace.formats.protobuf;

import io.millrace.formats.protobuf.schema.ProtoField;
import io.millrace.formats.protobuf.schema.ProtoKind;
import io.millrace.formats.protobuf.schema.ProtoMessage;
import io.millrace.values.text.ByteSink;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Which fields of a ProtobufList hold rows. The message {@code Envelope} tells; without it, all do. Immutable. */
public final class ListEnvelope {
    static final String NAME = "Envelope";
    /** ClickHouse writes the rows here, whatever the schema says. */
    private static final int USUAL_FIELD = 1;

    /** Sorted; empty if the schema has no envelope for the rows. */
    private final int[] rowFields;

    public ListEnvelope(RowMessage rows) {
        ProtoMessage envelope = rows.file().find(NAME);
        List<ProtoField> fields = envelope == null || envelope.equals(rows.type()) ? List.of() : envelope.fields();
        int[] declared = fields.stream()
                .filter(field -> field.kind() == ProtoKind.MESSAGE && field.message().equals(rows.type()))
                .mapToInt(ProtoField::number)
                .toArray();
        boolean isUsualFree = declared.length > 0 && fields.stream().noneMatch(field -> field.number() == USUAL_FIELD);
        this.rowFields = IntStream
                .concat(IntStream.of(declared), isUsualFree ? IntStream.of(USUAL_FIELD) : IntStream.empty())
                .sorted()
                .toArray();
    }

    /** Reads a field's tag. If the field holds no row, it skips its value too. */
    public boolean enterRow(ProtobufWire wire) {
        int tag = wire.tag();
        if (rowFields.length > 0 && Arrays.binarySearch(rowFields, tag >>> 3) < 0) {
            wire.skip(tag, 0);
            return false;
        }
        if ((tag & 7) != ProtobufWire.LENGTH) {
            throw wire.damaged("the field " + (tag >>> 3) + " of the list holds no row");
        }
        return true;
    }

    public void putRowTag(ByteSink out) {
        ProtobufWire.putTag((rowFields.length == 0 ? USUAL_FIELD : rowFields[0]) << 3 | ProtobufWire.LENGTH, out);
    }
}

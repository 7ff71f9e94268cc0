package io.millrace.formats.orc;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarKind;
import io.millrace.formats.columnar.FieldCursor;
import java.nio.ByteBuffer;
import java.time.ZoneOffset;
import org.apache.orc.OrcProto;
import org.jspecify.annotations.Nullable;

/** Reads the values of one column of one stripe, in order. */
final class OrcCursor extends FieldCursor {
    static final int MAX_DECIMAL_DIGITS = 38;

    private final OrcField field;
    private final OrcStream data;
    private final @Nullable OrcRuns present;
    private final Runnable nextValue;
    private int elementCount;

    OrcCursor(OrcField field) {
        this.field = field;
        this.data = stream(OrcProto.Stream.Kind.DATA);
        OrcStream mask = stream(OrcProto.Stream.Kind.PRESENT);
        this.present = mask.hasMore() ? new OrcRuns(mask, OrcRuns.Encoding.BYTES, false) : null;
        this.nextValue = switch (field.stored()) {
            case BOOLEAN -> booleans();
            case BYTE -> integers(new OrcRuns(data, OrcRuns.Encoding.BYTES, true));
            case SHORT, INT, LONG, DATE -> integers(runs(data, true));
            case FLOAT -> floats(Float.BYTES);
            case DOUBLE -> floats(Double.BYTES);
            case STRING, VARCHAR, CHAR, BINARY ->
                field.kind() == ColumnarKind.BIG_ENDIAN_DECIMAL ? wideDecimals() : strings();
            case DECIMAL -> decimals();
            case TIMESTAMP -> timestamps(field.file().localTimestamps());
            case TIMESTAMP_INSTANT -> timestamps(new OrcTimestamps("UTC", ZoneOffset.UTC.getRules()));
            case LIST, MAP -> lists();
            case UNION -> branches();
            case STRUCT -> () -> {};
            default -> throw ColumnarBytes.unsupported("The type " + field.stored() + " of field " + field.name());
        };
    }

    @Override
    public boolean read(int position) {
        if (present != null && !present.nextBoolean()) {
            return false;
        }
        nextValue.run();
        return true;
    }

    @Override
    public int element(int index) {
        return index < elementCount ? index : END;
    }

    boolean hasUnreadData() {
        return data.hasMore();
    }

    private OrcStream stream(OrcProto.Stream.Kind kind) {
        return field.file().openStream(field.column(), kind);
    }

    private OrcRuns runs(OrcStream in, boolean isSigned) {
        return switch (field.file().encoding(field.column()).getKind()) {
            case DIRECT, DICTIONARY -> new OrcRuns(in, OrcRuns.Encoding.INTEGERS_V1, isSigned);
            case DIRECT_V2, DICTIONARY_V2 -> new OrcRuns(in, OrcRuns.Encoding.INTEGERS_V2, isSigned);
        };
    }

    private Runnable booleans() {
        OrcRuns values = new OrcRuns(data, OrcRuns.Encoding.BYTES, false);
        return () -> bits = values.nextBoolean() ? 1 : 0;
    }

    private Runnable integers(OrcRuns values) {
        int spareBits = Long.SIZE - Byte.SIZE * field.integerBytes();
        boolean isUnsigned = field.kind() == ColumnarKind.UNSIGNED;
        return () -> {
            long value = values.next();
            long signed = value << spareBits >> spareBits;
            long unsigned = value << spareBits >>> spareBits;
            ColumnarBytes.require(value == signed || value == unsigned, "an integer is wider than its type");
            bits = isUnsigned ? unsigned : signed;
        };
    }

    private Runnable floats(int widthBytes) {
        return () -> {
            data.take(widthBytes, this);
            decodeBits(false);
        };
    }

    private Runnable lists() {
        OrcRuns lengths = runs(stream(OrcProto.Stream.Kind.LENGTH), false);
        return () -> elementCount = ColumnarBytes.upTo(Integer.MAX_VALUE, lengths.next(), "the length of a list");
    }

    private Runnable branches() {
        OrcRuns tags = new OrcRuns(data, OrcRuns.Encoding.BYTES, false);
        elementCount = 1;
        return () -> bits = tags.next() & 0xFF;
    }

    private Runnable strings() {
        OrcRuns lengths = runs(stream(OrcProto.Stream.Kind.LENGTH), false);
        OrcProto.ColumnEncoding encoding = field.file().encoding(field.column());
        return switch (encoding.getKind()) {
            case DIRECT, DIRECT_V2 ->
                () -> data.take(ColumnarBytes.upTo(Integer.MAX_VALUE, lengths.next(), "the length of a string"), this);
            case DICTIONARY, DICTIONARY_V2 -> dictionary(lengths, encoding.getDictionarySize());
        };
    }

    private Runnable dictionary(OrcRuns lengths, int size) {
        byte[] entries = stream(OrcProto.Stream.Kind.DICTIONARY_DATA).copyRest();
        field.file().budget.reserve((long) Integer.BYTES * size);
        int[] starts = new int[size + 1];
        for (int i = 0; i < size; i++) {
            starts[i + 1] = starts[i] + ColumnarBytes.upTo(entries.length - starts[i], lengths.next(),
                    "the length of a dictionary entry");
        }
        OrcRuns codes = runs(data, false);
        return () -> {
            int code = ColumnarBytes.upTo(size - 1, codes.next(), "a dictionary code");
            bytes = entries;
            from = starts[code];
            length = starts[code + 1] - from;
        };
    }

    /** Each is a zigzag varint of up to 128 bits, with a scale of its own. */
    private Runnable decimals() {
        OrcRuns scales = runs(stream(OrcProto.Stream.Kind.SECONDARY), true);
        ByteBuffer value = ByteBuffer.allocate(2 * Long.BYTES);
        return () -> {
            int next = data.nextByte();
            long sign = -(next & 1);
            long low = (next & 0x7F) >> 1;
            long high = 0;
            for (int shift = 6; next >= 0x80; shift += 7) {
                next = data.nextByte();
                ColumnarBytes.require(shift < 125 || next < 4, "a decimal has more than 128 bits");
                long group = next & 0x7F;
                low |= shift < Long.SIZE ? group << shift : 0;
                high |= shift < Long.SIZE ? group >>> Long.SIZE - shift : group << shift - Long.SIZE;
            }
            take(value.clear().putLong(high ^ sign).putLong(low ^ sign).flip(), value.capacity());
            digits = ColumnarBytes.upTo(MAX_DECIMAL_DIGITS, scales.next(), "the scale of a decimal");
        };
    }

    private Runnable wideDecimals() {
        Runnable nextString = strings();
        byte[] bigEndian = new byte[OrcField.DECIMAL256_BYTES];
        return () -> {
            nextString.run();
            ColumnarBytes.require(length == bigEndian.length, "a binary Decimal256 does not have 32 bytes");
            for (int i = 0; i < length; i++) {
                bigEndian[i] = bytes[from + length - 1 - i];
            }
            bytes = bigEndian;
            from = 0;
        };
    }

    private Runnable timestamps(OrcTimestamps timestamps) {
        OrcRuns seconds = runs(data, true);
        OrcRuns nanos = runs(stream(OrcProto.Stream.Kind.SECONDARY), false);
        return () -> timestamps.read(seconds.next(), nanos.next(), this);
    }
}

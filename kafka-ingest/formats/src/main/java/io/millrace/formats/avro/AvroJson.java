package io.millrace.formats.avro;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.TextEscapes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/** Writes Avro values as JSON. Throws {@link ParseFailure}. */
final class AvroJson {
    private final AvroCursor in;
    private final ByteSink out;
    private final int maxBytes;
    private final boolean writesBase64;

    AvroJson(AvroCursor in, ByteSink out, int maxBytes) {
        this(in, out, maxBytes, false);
    }

    /**
     * @param maxBytes     a few bytes of Avro can stand for any amount of text, so it stops at about this much
     * @param writesBase64 for bytes and decimals, as Kafka Connect does
     */
    AvroJson(AvroCursor in, ByteSink out, int maxBytes, boolean writesBase64) {
        this.writesBase64 = writesBase64;
        this.in = in;
        this.out = out;
        this.maxBytes = maxBytes;
    }

    /** False if it has stopped inside the value. */
    boolean write(AvroType type) {
        switch (type.kind) {
            case NULL -> out.put("null");
            case BOOLEAN -> out.put(Boolean.toString(in.readBoolean()));
            case INT, LONG -> out.putLong(in.readLong());
            case FLOAT -> number(Float.toString(Float.intBitsToFloat((int) in.readLittleEndian(Float.BYTES))));
            case DOUBLE -> number(Double.toString(Double.longBitsToDouble(in.readLittleEndian(Double.BYTES))));
            case BYTES, STRING -> bytes(type, in.readLength());
            case FIXED -> bytes(type, type.sizeBytes);
            case ENUM -> symbol(type, in.readLong());
            case UNION -> {
                return write(type.inner.get(in.readIndex(type.inner.size(), "union")));
            }
            case ARRAY, MAP, RECORD -> {
                in.enter();
                boolean isWhole = type.kind == AvroType.Kind.RECORD ? fields(type) : items(type);
                in.leave();
                return isWhole;
            }
        }
        return out.length() <= maxBytes;
    }

    /** JSON has no number for NaN and the infinities. */
    private void number(String text) {
        out.put(Character.isDigit(text.charAt(text.length() - 1)) ? text : '"' + text + '"');
    }

    private void bytes(AvroType type, int length) {
        int from = in.take(length);
        boolean isDecimal = type.kind != AvroType.Kind.STRING && type.meaning().equals("decimal") && length > 0
                && length <= 32;
        if (writesBase64 && (type.kind == AvroType.Kind.BYTES || type.kind == AvroType.Kind.FIXED)) {
            out.put('"');
            out.put(Base64.getEncoder().encode(Arrays.copyOfRange(in.bytes, from, from + length)));
            out.put('"');
        } else if (isDecimal) {
            out.put(new BigDecimal(new BigInteger(in.bytes, from, length), type.scale).toString());
        } else {
            TextEscapes.json(in.bytes, from, Math.min(length, maxBytes), false, false, out);
        }
    }

    private void symbol(AvroType type, long index) {
        if (index >= 0 && index < type.names.size()) {
            text(type.names.get((int) index));
        } else {
            out.putLong(index); // a field that no column reads must not fail its message
        }
    }

    private void text(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        TextEscapes.json(bytes, 0, bytes.length, false, false, out);
    }

    private boolean items(AvroType type) {
        boolean isMap = type.kind == AvroType.Kind.MAP;
        boolean areEmpty = !isMap && type.element().isEmpty;
        out.put(isMap ? '{' : '[');
        String separator = "";
        for (int count = in.readItemCount(areEmpty); count > 0; count = in.readItemCount(areEmpty)) {
            for (int i = 0; i < count; i++) {
                out.put(separator);
                separator = ",";
                if (isMap) {
                    bytes(type, in.readLength());
                    out.put(':');
                }
                if (!write(type.element())) {
                    return false;
                }
            }
        }
        out.put(isMap ? '}' : ']');
        return out.length() <= maxBytes;
    }

    private boolean fields(AvroType record) {
        out.put('{');
        for (int i = 0; i < record.inner.size(); i++) {
            out.put(i == 0 ? "" : ",");
            text(record.names.get(i));
            out.put(':');
            if (out.length() > maxBytes || !write(record.inner.get(i))) {
                return false;
            }
        }
        out.put('}');
        return out.length() <= maxBytes;
    }
}

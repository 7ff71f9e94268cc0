package io.millrace.formats.tagged;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.tuple.TupleType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;

/** Reads BSONEachRow. A row is a document; its keys name the columns. */
public final class BsonRows extends TaggedRows {
    private static final int MAX_KNOWN_KEYS = 1024;
    private static final int MAX_KNOWN_KEY_BYTES = 256;
    private static final int OBJECT_ID_BYTES = 12;

    private final ToIntFunction<String> columnOfName;
    private final boolean skipsUnknown;
    private final boolean[] isSeen;
    /** Keys in the order in which they first came, and their columns. The next key is usually the next one here. */
    private final List<byte[]> knownKeys = new ArrayList<>();
    private final int[] knownColumns = new int[MAX_KNOWN_KEYS];
    private int nextKnown;
    private int keyFrom;
    private int keyEnd;

    /** @param columnOfName negative for an unknown name */
    public BsonRows(Schema schema, FormatSettings settings, ToIntFunction<String> columnOfName) {
        super(schema, settings);
        this.columnOfName = columnOfName;
        this.skipsUnknown = settings.isOn(FormatSetting.INPUT_FORMAT_SKIP_UNKNOWN_FIELDS);
        this.isSeen = new boolean[schema.size()];
    }

    @Override
    public int open(byte[] source, int from, int endExclusive) {
        super.open(source, from, endExclusive);
        enter();
        return limit + 1;
    }

    /** Narrows the limit to the elements of the document that starts here. */
    private void enter() {
        long size = number(4);
        if (size - 4 > limit - at) {
            throw failure(ErrorCode.CANNOT_READ_ALL_DATA,
                    "A BSON document of " + size + " bytes ends after " + (limit - at + 4), limit);
        }
        if (size < 5 || bytes[at + (int) size - 5] != 0) {
            throw damaged("A BSON document of " + size + " bytes does not end with a zero byte");
        }
        limit = at + (int) size - 5;
    }

    @Override
    public int read() {
        Arrays.fill(isSeen, false);
        while (at < limit) {
            BsonType kind = element();
            int column = column();
            if (column < 0) {
                if (!skipsUnknown) {
                    throw damaged("Unknown field " + shownKey());
                }
                skip(kind);
                continue;
            }
            if (isSeen[column]) {
                throw damaged("Duplicate field " + shownKey());
            }
            isSeen[column] = true;
            isGiven[column] = kind != BsonType.NULL || !isNullDefault(column);
            if (isGiven[column]) {
                value(kind, types[column], inputs[column]);
            }
        }
        return limit + 1;
    }

    /** Reads the type and the key. */
    private BsonType element() {
        byte code = bytes[take(1)];
        BsonType kind = BsonType.of(code);
        if (kind == null) {
            throw failure(ErrorCode.UNKNOWN_TYPE, "Unknown BSON type " + (code & 0xFF), at);
        }
        keyFrom = at;
        skipPastZero();
        keyEnd = at - 1;
        return kind;
    }

    private void skipPastZero() {
        while (at < limit && bytes[at] != 0) {
            at++;
        }
        take(1);
    }

    private int column() {
        for (int tried = 0; tried < knownKeys.size(); tried++) {
            int index = nextKnown < knownKeys.size() ? nextKnown : 0;
            nextKnown = index + 1;
            if (isKey(knownKeys.get(index))) {
                return knownColumns[index];
            }
        }
        int column = columnOfName.applyAsInt(new String(bytes, keyFrom, keyEnd - keyFrom, StandardCharsets.UTF_8));
        if (knownKeys.size() == MAX_KNOWN_KEYS) {
            knownKeys.clear();
        }
        if (keyEnd - keyFrom <= MAX_KNOWN_KEY_BYTES) {
            knownColumns[knownKeys.size()] = column;
            knownKeys.add(Arrays.copyOfRange(bytes, keyFrom, keyEnd));
        }
        return column;
    }

    private boolean isKey(byte[] name) {
        return Arrays.equals(bytes, keyFrom, keyEnd, name, 0, name.length);
    }

    private void value(BsonType kind, StoredType type, TypedInput to) {
        if (type.isSchemaless && kind != BsonType.NULL && kind != BsonType.UNDEFINED
                && !(type.plain instanceof JsonType && (kind == BsonType.STRING || kind == BsonType.BINARY))) {
            throw type.cannotHold("a BSON " + kind);
        }
        switch (kind) {
            case NULL, UNDEFINED -> to.putNull();
            case BOOLEAN -> to.putBoolean(number(1) != 0);
            case DOUBLE -> to.putDouble(Double.longBitsToDouble(number(8)));
            // BSON has no unsigned numbers. IPv4 and UInt64 use the bits of the signed ones.
            case INT32 -> type.putInteger(type.plain == IpType.IPV4 ? number(4) & 0xFFFF_FFFFL : number(4), to);
            case INT64 -> {
                if (type.plain == NumberType.UINT64) {
                    to.putUnsigned(number(8));
                } else {
                    type.putInteger(number(8), to);
                }
            }
            case DATETIME -> {
                if (type.plain instanceof DateTime64Type || type.plain.isWholeNumber()) {
                    type.putInteger(number(8), to);
                } else {
                    to.putInstant(number(8), 3);
                }
            }
            case STRING, SYMBOL, CODE -> {
                long length = number(4) - 1;
                to.putBytes(bytes, take(length), (int) length);
                if (number(1) != 0) {
                    throw damaged("A BSON string does not end with a zero byte");
                }
            }
            case BINARY -> {
                long length = number(4);
                take(1); // the subtype
                type.putBinary(bytes, take(length), (int) length, to);
            }
            case OBJECT_ID -> to.putBytes(bytes, take(OBJECT_ID_BYTES), OBJECT_ID_BYTES);
            case DOCUMENT, ARRAY -> nested(kind, type, to);
            case REGEX, DB_POINTER, CODE_WITH_SCOPE, TIMESTAMP, DECIMAL128, MAX_KEY, MIN_KEY ->
                throw type.cannotHold("a BSON " + kind);
        }
    }

    private void nested(BsonType kind, StoredType type, TypedInput to) {
        int outer = limit;
        enter();
        if (type.plain instanceof TupleType tuple) {
            tuple(kind == BsonType.DOCUMENT && tuple.hasNames(), type, to);
        } else if (kind == BsonType.DOCUMENT && type.plain instanceof MapType) {
            to.beginMap();
            while (at < limit) {
                BsonType inner = element();
                to.key().putBytes(bytes, keyFrom, keyEnd - keyFrom);
                value(inner, type.inner[0].inner[1], to.value());
                to.endEntry();
            }
            to.endList();
        } else if (kind == BsonType.ARRAY && type.plain instanceof ArrayType) {
            TypedInput element = to.beginList();
            while (at < limit) {
                value(element(), type.inner[0], element);
            }
            to.endList();
        } else {
            throw type.cannotHold("a BSON " + kind);
        }
        at = limit + 1;
        limit = outer;
    }

    private void tuple(boolean isByName, StoredType type, TypedInput to) {
        to.beginRecord();
        int count = 0;
        for (; at < limit; count++) {
            BsonType kind = element();
            int index = isByName ? 0 : count;
            while (isByName && index < type.inner.length && !isKey(type.utf8Names[index])) {
                index++;
            }
            if (index >= type.inner.length) {
                throw damaged("There is no element " + shownKey() + " in " + type);
            }
            value(kind, type.inner[index], to.field(index));
        }
        if (count != type.inner.length) {
            throw damaged("A document of " + count + " fields does not fit " + type);
        }
        to.endRecord();
    }

    private void skip(BsonType kind) {
        take(switch (kind) {
            case NULL, UNDEFINED, MAX_KEY, MIN_KEY -> 0;
            case BOOLEAN -> 1;
            case INT32 -> 4;
            case DOUBLE, DATETIME, TIMESTAMP, INT64 -> 8;
            case OBJECT_ID -> OBJECT_ID_BYTES;
            case DECIMAL128 -> 16;
            case STRING, SYMBOL, CODE -> number(4);
            case BINARY -> number(4) + 1;
            case DB_POINTER -> number(4) + OBJECT_ID_BYTES;
            case DOCUMENT, ARRAY, CODE_WITH_SCOPE -> number(4) - 4;
            case REGEX -> {
                skipPastZero();
                skipPastZero();
                yield 0;
            }
        });
    }

    private long number(int widthBytes) {
        return ValueReader.littleEndian(bytes, take(widthBytes), limit, widthBytes);
    }

    private String shownKey() {
        return TextEscapes.quote(ParseFailure.shown(bytes, keyFrom, keyEnd, MAX_KNOWN_KEY_BYTES));
    }

    private ParseFailure damaged(String message) {
        return failure(ErrorCode.INCORRECT_DATA, message, at);
    }
}

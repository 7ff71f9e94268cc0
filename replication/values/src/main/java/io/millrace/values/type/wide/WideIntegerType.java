package io.millrace.values.type.wide;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NoCommonType;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueCast;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Integers of 16 and 32 bytes, little-endian. */
public enum WideIntegerType implements DataType {
    INT128(16, true, 5), UINT128(16, false, 4), INT256(32, true, 25), UINT256(32, false, 24);

    private final int widthBytes;
    private final boolean isSigned;
    private final int partitionTag;

    WideIntegerType(int widthBytes, boolean isSigned, int partitionTag) {
        this.widthBytes = widthBytes;
        this.isSigned = isSigned;
        this.partitionTag = partitionTag;
    }

    /** The integer type of 1 to 32 bytes. */
    public static DataType integer(boolean isSigned, int widthBytes) {
        return switch (widthBytes) {
            case 16 -> isSigned ? INT128 : UINT128;
            case 32 -> isSigned ? INT256 : UINT256;
            default -> NumberRules.integer(isSigned, widthBytes);
        };
    }

    /** Integers of any width, and Bool. */
    public static boolean isAnyInteger(DataType type) {
        return type.isWholeNumber() || type == BoolType.BOOL;
    }

    public int widthBytes() {
        return widthBytes;
    }

    public boolean isSigned() {
        return isSigned;
    }

    @Override
    public String text() {
        return (isSigned ? "Int" : "UInt") + widthBytes * 8;
    }

    @Override
    public Shape shape() {
        return new Shape.OfWideInteger(widthBytes, isSigned);
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new WideIntegerReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new WideIntegerWriter(this, settings);
    }

    @Override
    public @Nullable ValueCast valueCastFrom(DataType from, ZoneId serverZone) {
        if (!NumberRules.isInteger(from)) {
            return null;
        }
        boolean hasSign = TypeTraits.isSigned(from);
        byte[] scratch = new byte[widthBytes];
        return (bits, out) -> {
            WideIntegers.appendLong(out, bits, hasSign, scratch);
            return true;
        };
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        return WideIntegerCasts.toWide(from, this, context);
    }

    @Override
    public @Nullable Conversion castTo(DataType to, CastContext context) {
        return WideIntegerCasts.fromWide(this, to, context);
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        if (!types.stream().allMatch(WideIntegerType::isAnyInteger)) {
            return null;
        }
        boolean needsSign = types.stream().anyMatch(TypeTraits::isSigned);
        int neededBytes = 0;
        for (DataType type : types) {
            neededBytes = Math.max(neededBytes,
                    TypeTraits.widthBytes(type) * (needsSign && !TypeTraits.isSigned(type) ? 2 : 1));
        }
        if (neededBytes > 32) {
            throw NoCommonType.of(types, "no signed integer type holds all values of UInt256");
        }
        return integer(needsSign, neededBytes);
    }

    @Override
    public boolean isWholeNumber() {
        return true;
    }

    @Override
    public int partitionTag() {
        return partitionTag;
    }

    @Override
    public boolean canBeLowCardinality() {
        return true;
    }

    @Override
    public boolean isRightAligned() {
        return true;
    }

    public static List<TypeFamily> families() {
        return Stream.of(values()).map(TypeFamily::of).toList();
    }
}

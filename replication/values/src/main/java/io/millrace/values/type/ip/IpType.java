package io.millrace.values.type.ip;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeFamily;
import io.millrace.values.type.ValueCast;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.wide.WideIntegerType;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** IPv4 is stored as a UInt32. IPv6 is stored as 16 bytes in network order. */
public enum IpType implements DataType {
    IPV4, IPV6;

    /** The type that stands for an address in arithmetic. */
    public DataType number() {
        return this == IPV4 ? NumberType.UINT32 : WideIntegerType.UINT128;
    }

    /** The plain type with the same columns: UInt32 or FixedString(16). */
    public DataType storedAs() {
        return this == IPV4 ? NumberType.UINT32 : new FixedStringType(16);
    }

    /** The error of a text that is not an address. */
    public ErrorCode parseError() {
        return this == IPV4 ? ErrorCode.CANNOT_PARSE_IPV4 : ErrorCode.CANNOT_PARSE_IPV6;
    }

    @Override
    public String text() {
        return this == IPV4 ? "IPv4" : "IPv6";
    }

    @Override
    public Shape shape() {
        return storedAs().shape();
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new IpReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new IpWriter(this);
    }

    /** Unlike CAST, and like ClickHouse's Avro input, this also takes signed integers: some formats have no others. */
    @Override
    public @Nullable ValueCast valueCastFrom(DataType from, ZoneId serverZone) {
        if (this != IPV4 || !from.isWholeNumber()) {
            return null;
        }
        return (bits, out) -> {
            boolean fits = bits >>> 32 == 0;
            if (fits) {
                Append.bits(out, bits);
            }
            return fits;
        };
    }

    @Override
    public @Nullable Conversion castFrom(DataType from, CastContext context) {
        return IpCasts.toAddress(from, this, context);
    }

    @Override
    public @Nullable Conversion castTo(DataType to, CastContext context) {
        return IpCasts.fromAddress(this, to, context);
    }

    @Override
    public @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        return types.stream().allMatch(t -> t == IPV4 || t.isWholeNumber() || NumberRules.isNumber(t))
                ? common.apply(types.stream().map(t -> t == IPV4 ? number() : t).toList())
                : null;
    }

    @Override
    public int partitionTag() {
        return this == IPV4 ? 30 : 0;
    }

    @Override
    public boolean canBeLowCardinality() {
        return true;
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.of(IPV4), TypeFamily.of(IPV6), TypeFamily.anyCase(parser -> IPV4, "INET4"),
                TypeFamily.anyCase(parser -> IPV6, "INET6"));
    }
}

package io.millrace.values.type.ip;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import org.jspecify.annotations.Nullable;

/** Between the two kinds of addresses, and between addresses and unsigned integers. */
final class IpCasts {
    private IpCasts() {}

    static @Nullable Conversion toAddress(DataType from, IpType to, CastContext context) {
        if (from instanceof IpType) {
            return column -> toOtherKind(column, to);
        }
        if (from.equals(to.storedAs())
                || to == IpType.IPV4 && NumberRules.isInteger(from) && !TypeTraits.isSigned(from)) {
            return context.between(from, to.storedAs());
        }
        if (from.equals(to.number())) {
            return IpCasts::reverseBytes;
        }
        if (TypeTraits.widthBytes(from) > 0 && !StringType.isStringLike(from) && from != NothingType.NOTHING) {
            throw unsupported(from, to);
        }
        return null;
    }

    static @Nullable Conversion fromAddress(IpType from, DataType to, CastContext context) {
        boolean holdsV4 = to.isWholeNumber() && !TypeTraits.isSigned(to) && TypeTraits.widthBytes(to) >= 4;
        if (to == BoolType.BOOL || from == IpType.IPV4 && holdsV4) {
            return context.between(from.number(), to);
        }
        if (to.equals(from.number())) {
            return IpCasts::reverseBytes;
        }
        if (TypeTraits.widthBytes(to) > 0 && !(to instanceof DecimalType)) {
            throw unsupported(from, to);
        }
        return null;
    }

    private static UserException unsupported(DataType from, DataType to) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED,
                "Conversion from " + from.text() + " to " + to.text() + " is not supported");
    }

    private static Column toOtherKind(Column column, IpType to) {
        ColumnBuilder out = to.newBuilder(column.rowCount());
        IpAddress address = new IpAddress();
        for (int row = 0; row < column.rowCount(); row++) {
            address.load(column, row);
            if (!address.isV4()) {
                ByteSink text = new ByteSink(64);
                address.write(IpType.IPV6, text);
                throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE,
                        "Cannot convert " + text.copyString() + " to IPv4: it is not in ::ffff:0:0/96");
            }
            address.appendTo(to, out);
        }
        return out.build();
    }

    private static Column reverseBytes(Column column) {
        FixedBytesColumn in = (FixedBytesColumn) column;
        byte[] out = new byte[Allowance.arrayLength(in.sizeBytes(), 1)];
        for (int i = 0; i < out.length; i++) {
            out[i] = in.bytes()[in.startAt(0) + (i ^ 15)];
        }
        return new FixedBytesColumn(out, 16, 0, in.rowCount());
    }
}

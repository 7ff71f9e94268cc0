package io.millrace.sql.function.ip;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.string.TextSearch;
import io.millrace.values.cast.Casts;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.ip.IpAddress;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.time.ZoneOffset;
import java.util.List;

/** Checks of the arguments of IP functions. */
final class IpArguments {
    private IpArguments() {}

    /** Makes addresses of the first argument, which may also be an integer for IPv4, or FixedString(16) for IPv6. */
    static Conversion address(String name, List<Argument> a, IpType kind) {
        DataType type = a.getFirst().type();
        if (type != kind && !(kind == IpType.IPV4 ? NumberRules.isInteger(type) : type.equals(kind.storedAs()))) {
            throw Signatures.illegal(name, a, 0);
        }
        return type == kind ? column -> column : Casts.of(type, kind.storedAs(), ZoneOffset.UTC);
    }

    static void checkUInt8(String name, List<Argument> a, int index) {
        if (a.get(index).type() != NumberType.UINT8) {
            throw Signatures.illegal(name, a, index);
        }
    }

    /** Reads a text in the kind's own notation: IPv6 needs a colon, and the numbers of IPv4 have no leading zeros. */
    static boolean parseStrictly(IpAddress address, IpType kind, byte[] b, int from, int end) {
        return kind == IpType.IPV4 ? address.parse(kind, b, from, end) == end && !address.hasPaddedOctet()
                : TextSearch.until(b, from, end, (byte) ':') < end && address.parse(kind, b, from, end) == end;
    }
}

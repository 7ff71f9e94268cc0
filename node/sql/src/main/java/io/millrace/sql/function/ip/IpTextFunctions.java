package io.millrace.sql.function.ip;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.ip.IpAddress;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.function.BiConsumer;

/** Between the text of an address and its number or bytes. */
public final class IpTextFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        register(r, IpType.IPV4, "INET");
        register(r, IpType.IPV6, "INET6");
        r.add("IPv4NumToStringClassC", (a, c) -> {
            Signatures.count("IPv4NumToStringClassC", a, 1);
            return format("IPv4NumToStringClassC", a, IpType.IPV4, (address, out) -> {
                address.fillLastBits(8, false);
                address.write(IpType.IPV4, out);
                out.truncate(out.length() - 1);
                out.put("xxx");
            });
        });
        r.add("cutIPv6", (a, c) -> {
            Signatures.count("cutIPv6", a, 3);
            int bitsOfV6 = bitsToCut(a, 1);
            int bitsOfV4 = bitsToCut(a, 2);
            return format("cutIPv6", a, IpType.IPV6, (address, out) -> {
                address.fillLastBits(address.isV4() ? bitsOfV4 : bitsOfV6, false);
                address.write(IpType.IPV6, out);
            });
        });
    }

    private static void register(FunctionRegistry.Registration r, IpType kind, String aliasPrefix) {
        String toText = kind.text() + "NumToString";
        r.add(toText, List.of(aliasPrefix + "_NTOA"), takes(ANYTHING),
                (a, c) -> format(toText, a, kind, (address, out) -> address.write(kind, out)), Trait.ANY_CASE);
        String toNumber = kind.text() + "StringToNum";
        r.add(toNumber, List.of(aliasPrefix + "_ATON"),
                (a, c) -> parse(toNumber, a, kind, kind.storedAs(), !CastSettings.forgivesAddresses(c)),
                Trait.MAY_THROW, Trait.ANY_CASE);
        r.add(toNumber + "OrDefault", (a, c) -> parse(toNumber + "OrDefault", a, kind, kind.storedAs(), false));
        r.add(toNumber + "OrNull",
                (a, c) -> parse(toNumber + "OrNull", a, kind, new NullableType(kind.storedAs()), false));
        String test = "is" + kind.text() + "String";
        r.add(test, takes(TEXT), (a, c) -> new Resolved(Kernels.UINT8, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            IpAddress address = new IpAddress();
            return Kernels.longs(Kernels.UINT8, n,
                    row -> IpArguments.parseStrictly(address, kind, in.bytes(), in.start(row), in.end(row)) ? 1 : 0);
        }));
    }

    private static int bitsToCut(List<Argument> a, int index) {
        IpArguments.checkUInt8("cutIPv6", a, index);
        long bytes = Signatures.constantInteger("cutIPv6", a, index);
        if (bytes > 16) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Argument " + (index + 1) + " of function cutIPv6 must be 0 to 16, not " + bytes);
        }
        return 8 * (int) bytes;
    }

    private static Resolved format(String name, List<Argument> a, IpType kind, BiConsumer<IpAddress, ByteSink> write) {
        Conversion toStored = IpArguments.address(name, a, kind);
        return new Resolved(StringType.STRING, (columns, n) -> {
            Column in = toStored.apply(columns[0]);
            IpAddress address = new IpAddress();
            return Kernels.joinedStrings(n, (row, out) -> {
                address.load(in, row);
                write.accept(address, out);
            });
        });
    }

    private static Resolved parse(String name, List<Argument> a, IpType kind, DataType type, boolean isStrict) {
        takes(TEXT).check(name, a);
        if (a.getFirst().type().equals(kind.storedAs())) {
            return new Resolved(type, (columns,
                    n) -> type.isNullable() ? ColumnShapes.withMask(Columns.full(columns[0]), null) : columns[0]);
        }
        boolean endsAtZero = kind == IpType.IPV6 || a.getFirst().type() != StringType.STRING;
        return new Resolved(type, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            IpAddress address = new IpAddress();
            ColumnBuilder out = kind.newBuilder(n);
            byte[] failed = new byte[n];
            for (int row = 0; row < n; row++) {
                int after = address.parse(kind, in.bytes(), in.start(row), in.end(row));
                boolean isWhole = after == in.end(row) || endsAtZero && after >= 0 && in.bytes()[after] == 0;
                // A cast takes a fourth digit in a number, if the first is a zero; IPv4StringToNum does not.
                if (isWhole && (kind == IpType.IPV6 || !address.hasLongOctet())) {
                    address.appendTo(kind, out);
                } else if (isStrict) {
                    throw new UserException(kind.parseError(),
                            "Invalid " + kind.text() + " value '" + in.string(row) + "'");
                } else {
                    out.appendDefault();
                    failed[row] = 1;
                }
            }
            return type.isNullable() ? ColumnShapes.withMask(out.build(), failed) : out.build();
        });
    }
}

package io.millrace.sql.function.ip;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.JsonScan;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ip.IpAddress;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;

/** Networks in CIDR notation, and the place of IPv4 inside IPv6. */
public final class IpNetworkFunctions implements FunctionFamily {
    private static final String IN_RANGE = "isIPAddressInRange";

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (IpType kind : IpType.values()) {
            String name = kind.text() + "CIDRToRange";
            r.add(name, (a, c) -> range(name, a, kind));
        }
        r.add("IPv4ToIPv6", Takes.takes(type -> type == IpType.IPV4 || type == NumberType.UINT32), (a, c) -> {
            DataType from = a.getFirst().type();
            Conversion conversion = Casts.of(IpType.IPV4, IpType.IPV6, c.serverZone());
            return new Resolved(from == IpType.IPV4 ? IpType.IPV6 : IpType.IPV6.storedAs(),
                    (columns, n) -> conversion.apply(columns[0]));
        });
        r.add(IN_RANGE, (a, c) -> inRange(a), Trait.HANDLES_NULLS, Trait.MAY_THROW);
    }

    private static int bits(IpType kind) {
        return kind == IpType.IPV4 ? 32 : 128;
    }

    private static Resolved range(String name, List<Argument> a, IpType kind) {
        Signatures.count(name, a, 2);
        Conversion toStored = IpArguments.address(name, a, kind);
        IpArguments.checkUInt8(name, a, 1);
        return new Resolved(new TupleType(List.of(kind, kind)), (columns, n) -> {
            Column in = toStored.apply(columns[0]);
            LongInput prefixBits = Kernels.integers(columns, a, 1);
            IpAddress address = new IpAddress();
            ColumnBuilder first = kind.newBuilder(n);
            ColumnBuilder last = kind.newBuilder(n);
            for (int row = 0; row < n; row++) {
                int hostBits = (int) Math.max(0, bits(kind) - prefixBits.at(row));
                address.load(in, row);
                address.fillLastBits(hostBits, false);
                address.appendTo(kind, first);
                address.fillLastBits(hostBits, true);
                address.appendTo(kind, last);
            }
            return new TupleColumn(List.of(first.build(), last.build()), n);
        });
    }

    /** NULL is in no network, and an address is in no network of the other kind. */
    private static Resolved inRange(List<Argument> a) {
        Takes.takes(t -> TypeTraits.plain(t) == StringType.STRING || TypeTraits.plain(t) instanceof IpType, Takes.TEXT)
                .check(IN_RANGE, a);
        DataType type = TypeTraits.plain(a.getFirst().type());
        return new Resolved(Kernels.UINT8, (columns, n) -> {
            Column values = ColumnShapes.withoutNulls(columns[0]);
            StringInput texts = type == StringType.STRING ? StringInput.of(values) : null;
            StringInput networks = StringInput.of(columns[1]);
            IpAddress address = new IpAddress();
            Network network = new Network();
            return Kernels.longs(Kernels.UINT8, n, row -> {
                if (row == 0 || !networks.isConstant()) {
                    network.read(networks, row);
                }
                if (columns[0].isNull(row)) {
                    return 0;
                }
                DataType kind = type;
                if (texts == null) {
                    address.load(values, row);
                } else {
                    kind = parse(address, texts, row, texts.end(row));
                }
                address.fillLastBits(network.hostBits, false);
                return kind == network.kind && address.isSame(network.first) ? 1 : 0;
            });
        });
    }

    private static IpType parse(IpAddress address, StringInput in, int row, int end) {
        if (IpArguments.parseStrictly(address, IpType.IPV4, in.bytes(), in.start(row), end)) {
            return IpType.IPV4;
        }
        if (IpArguments.parseStrictly(address, IpType.IPV6, in.bytes(), in.start(row), end)) {
            return IpType.IPV6;
        }
        throw new UserException(ErrorCode.CANNOT_PARSE_TEXT,
                "Function " + IN_RANGE + " finds no IP address in '" + in.string(row) + "'");
    }

    /** The network of the current row. */
    private static final class Network {
        final IpAddress first = new IpAddress();
        IpType kind = IpType.IPV4;
        int hostBits;

        void read(StringInput in, int row) {
            byte[] b = in.bytes();
            int end = in.end(row);
            int slash = in.start(row);
            while (slash < end && b[slash] != '/') {
                slash++;
            }
            kind = parse(first, in, row, slash);
            int prefixBits = 0;
            int p = slash + 1;
            while (p < end && JsonScan.isDigit(b[p]) && prefixBits <= bits(kind)) {
                prefixBits = prefixBits * 10 + b[p++] - '0';
            }
            hostBits = bits(kind) - prefixBits;
            if (p == slash + 1 || p != end || hostBits < 0) {
                throw new UserException(ErrorCode.CANNOT_PARSE_TEXT,
                        "The network '" + in.string(row) + "' of function " + IN_RANGE
                                + " must end with /0 to /" + bits(kind));
            }
            first.fillLastBits(hostBits, false);
        }
    }
}

package io.millrace.database.table.dictionary;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.KeySearch;
import io.millrace.sql.table.KeyedRows;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Append;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.ip.IpAddress;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** LAYOUT(IP_TRIE): finds the smallest network that holds an address. IPv4 is the part {@code ::ffff:0:0/96} of IPv6. */
final class NetworkSearch implements KeySearch.InMemory {
    private static final int V6_BITS = 128;
    private static final int V4_BITS = 32;

    private final KeyedRows rows;
    private final Field key;
    /** The keys as they are shown, and a default after them. */
    private final Column shownKeys;
    private final Intervals networks;

    /** @param hostBits those after the prefix, which are 0 in {@code first} */
    private record Network(IpAddress first, int hostBits) {
        static Network parse(StringInput texts, int row) {
            IpAddress address = new IpAddress();
            String text = texts.latin1(row);
            boolean isV4 = !text.contains(":");
            int end = address.parse(isV4 ? IpType.IPV4 : IpType.IPV6, texts.bytes(), texts.start(row), texts.end(row));
            String rest = end < 0 ? "?" : text.substring(end - texts.start(row));
            int hostBits = rest.isEmpty() ? 0
                    : rest.matches("/[0-9]{1,3}") ? (isV4 ? V4_BITS : V6_BITS) - Integer.parseInt(rest.substring(1))
                            : -1;
            if (hostBits < 0) {
                throw new UserException(ErrorCode.CANNOT_PARSE_INPUT_ASSERTION_FAILED,
                        "Cannot parse network '" + texts.string(row)
                                + "': expected an address such as 10.0.0.0/8 or 2001:db8::/32");
            }
            address.fillLastBits(hostBits, false);
            return new Network(address, hostBits);
        }

        void appendTo(ColumnBuilder to, IpType type, ByteSink text) {
            text.clear();
            first.write(type, text);
            text.put("/" + ((type == IpType.IPV4 ? V4_BITS : V6_BITS) - hostBits));
            Append.bytes(to, text.array(), 0, text.length());
        }
    }

    /** Reads the source to its end. Of the rows with one network, however it is written, the first stays. */
    NetworkSearch(DictionaryDefinition meaning, BlockStream source, Allowance allowance) {
        this.key = source.schema().field(0);
        this.rows = KeyedRows.read(meaning.table().fullName(),
                SmallRows.map(source, source.schema(), this::inOneSpelling),
                meaning.keys(), false, allowance);
        StringInput texts = StringInput.of(ColumnShapes.withoutNulls(ColumnShapes.flat(rows.block().column(0))));
        List<Intervals.Interval> all = new ArrayList<>();
        boolean isAllV4 = true;
        for (int row = 0; row < rows.rowCount(); row++) {
            Network network = Network.parse(texts, row);
            IpAddress address = network.first();
            isAllV4 &= address.isV4();
            Intervals.Point first = new Intervals.Point(high(address), low(address));
            address.fillLastBits(network.hostBits(), true);
            all.add(new Intervals.Interval(first, new Intervals.Point(high(address), low(address)), row));
        }
        // Two networks that overlap lie one in the other.
        this.networks = new Intervals(all,
                Comparator.comparing(Intervals.Interval::first).reversed().thenComparing(Intervals.Interval::last),
                rows.rowCount());
        // ClickHouse shows IPv4 as such only if there is nothing else.
        this.shownKeys = isAllV4 ? spelled(texts, rows.rowCount(), IpType.IPV4)
                : rows.gather(key.name(), ColumnShapes.sequence(rows.rowCount() + 1));
    }

    private Block inOneSpelling(Block block) {
        List<Column> columns = new ArrayList<>(block.columns());
        StringInput texts = StringInput.of(ColumnShapes.withoutNulls(ColumnShapes.flat(block.column(0))));
        columns.set(0, spelled(texts, block.rowCount(), IpType.IPV6).slice(0, block.rowCount()));
        return new Block(block.schema(), columns, block.rowCount());
    }

    /** With a default after them. */
    private Column spelled(StringInput texts, int rowCount, IpType type) {
        ColumnBuilder spelled = StringType.STRING.newBuilder(rowCount + 1);
        ByteSink text = new ByteSink(64);
        for (int row = 0; row < rowCount; row++) {
            Network.parse(texts, row).appendTo(spelled, type, text);
        }
        spelled.appendDefault();
        return Casts.of(StringType.STRING, key.type(), ZoneOffset.UTC).apply(spelled.build());
    }

    private static long high(IpAddress address) {
        return address.highBits() ^ Long.MIN_VALUE;
    }

    private static long low(IpAddress address) {
        return address.lowBits() ^ Long.MIN_VALUE;
    }

    @Override
    public int[] find(Column[] keys, int keyCount) {
        Column given = ColumnShapes.flat(keys[0]);
        Column addresses = ColumnShapes.withoutNulls(given);
        IpAddress address = new IpAddress();
        int[] found = new int[keyCount];
        for (int row = 0; row < keyCount; row++) {
            address.load(addresses, row);
            found[row] = given.isNull(row) ? rowCount() : networks.rowAt(high(address), low(address));
        }
        return found;
    }

    @Override
    public Column gather(String column, int[] found) {
        return column.equals(key.name()) ? shownKeys.gather(found, found.length) : rows.gather(column, found);
    }

    @Override
    public Block block() {
        Block block = rows.block();
        List<Column> columns = new ArrayList<>(block.columns());
        columns.set(0, shownKeys.slice(0, rowCount()));
        return new Block(block.schema(), columns, rowCount());
    }

    @Override
    public int rowCount() {
        return rows.rowCount();
    }
}

package io.millrace.server.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.output.OutputFormats;
import io.millrace.server.wire.NativeFrames;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteFeed;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.tuple.TupleType;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** A client of the newest revision that shows each packet. It sends what the drivers in the tests cannot. */
public final class WireClient implements AutoCloseable {
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);

    private final Socket socket;
    private final PacketInput in;
    public Optional<NativeFrames.Packing> packing = Optional.empty();
    /** Sums of all Progress packets. */
    public long readRows;
    public long rowsToRead;
    public long writtenRows;
    /** The text of the last error. */
    public String errorText = "";

    public WireClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        this.in = new PacketInput(new ByteFeed(socket.getInputStream()));
    }

    /** Integers as varints, strings with their length, arrays as they are. */
    static byte[] fields(Object... values) {
        ByteSink out = new ByteSink(0);
        for (Object value : values) {
            switch (value) {
                case Integer number -> out.putVarint(number);
                case String text -> ServerPackets.putText(text, out);
                default -> out.put((byte[]) value);
            }
        }
        return out.copyBytes();
    }

    static byte[] helloPacket(String database, String user, String password) {
        return fields(0, "wire", 26, 7, 54_485, database, user, password);
    }

    public static byte[] queryPacket(String sql, boolean isCompressed, Map<String, String> settings,
            Map<String, String> parameters) {
        byte[] trace = fields(1, new byte[24], "state", 1);
        byte[] client = fields(1, "", "", "0.0.0.0:0", new byte[8], 1, "me", "laptop", "wire report", 26, 7, 54_485, "",
                0, 2,
                trace, 0, 0, 0);
        return fields(1, "", client, entries(settings, 1), "", 2, isCompressed ? 1 : 0, sql, entries(parameters, 2));
    }

    private static byte[] entries(Map<String, String> values, int flags) {
        return fields(fields(
                values.entrySet().stream().map(entry -> fields(entry.getKey(), flags, entry.getValue())).toArray()),
                "");
    }

    public static byte[] dataPacket(String table, Block block, Optional<NativeFrames.Packing> packing) {
        byte[] unnamed = new BlockPackets(Revisions.NEWEST, SETTINGS, packing, 1).of(2, block).copyBytes();
        return fields(2, table, Arrays.copyOfRange(unnamed, 2, unnamed.length));
    }

    /** @param columns such as {@code a UInt8, b String}; empty for the end mark */
    public static Block block(String columns, String values) {
        if (columns.isEmpty()) {
            return new Block(new Schema(List.of()), List.of(), 0);
        }
        TupleType tuple = (TupleType) DataTypes.parse("Tuple(" + columns + ")");
        Schema schema = new Schema(IntStream.range(0, tuple.elements().size())
                .mapToObj(i -> new Field(tuple.nameAt(i), tuple.elements().get(i)))
                .toList());
        BlockBuilder rows = new BlockBuilder(schema, 1, null);
        byte[] bytes = values.getBytes(StandardCharsets.UTF_8);
        InputFormats.decoder("Values", schema, SETTINGS).decode(bytes, 0, bytes.length, rows);
        return rows.build();
    }

    static String values(Block block) {
        ByteSink out = new ByteSink(0);
        BlockEncoder encoder = OutputFormats.encoder("Values", block.schema(), SETTINGS);
        encoder.begin(out);
        encoder.write(block, out);
        return out.copyString();
    }

    public void send(Object... values) throws IOException {
        socket.getOutputStream().write(fields(values));
    }

    public String hello(String database, String user, String password) throws IOException {
        send(helloPacket(database, user, password), "quota key");
        return next();
    }

    public void sendData(String table, String columns, String values) throws IOException {
        send(dataPacket(table, block(columns, values), packing));
    }

    public void sendEndMark() throws IOException {
        sendData("", "", "");
    }

    public void sendQuery(String sql) throws IOException {
        send(queryPacket(sql, packing.isPresent(), Map.of(), Map.of()));
        sendEndMark();
    }

    public List<String> run(String sql) throws IOException {
        sendQuery(sql);
        return rest();
    }

    /** The packets up to the end of an answer, without Progress. */
    public List<String> rest() {
        List<String> packets = new ArrayList<>();
        do {
            packets.add(next());
        } while (!packets.getLast().matches("(?s)end|closed|error.*"));
        return packets.stream().filter(packet -> !packet.equals("progress")).toList();
    }

    public String next() {
        int kind = in.feed().read();
        return switch (kind) {
            case -1 -> "closed";
            case 0 -> "hello %s %d.%d %d %s %s %d".formatted(in.readName(), in.readNumber(), in.readNumber(),
                    in.readNumber(), in.readName(), in.readName(), in.readNumber());
            case 1 -> readBlock();
            case 2 -> readError();
            case 3 -> {
                long[] counters = numbers();
                readRows += counters[0];
                rowsToRead += counters[2];
                writtenRows += counters[3];
                yield "progress";
            }
            case 4 -> "pong";
            case 5 -> "end";
            case 6 -> {
                long[] profile = numbers();
                yield "profile " + profile[0] + " of " + profile[4];
            }
            case 7 -> "totals " + readBlock();
            case 8 -> "extremes " + readBlock();
            case 10 -> "log " + values(DataPacket.read(in, Revisions.NEWEST, false).block());
            case 11 -> in.readText() + in.readText();
            case 14 -> {
                assertThat(DataPacket.read(in, Revisions.NEWEST, false).block().columns()).hasSize(6);
                yield "events";
            }
            default -> "error: packet " + kind;
        };
    }

    private long[] numbers() {
        return LongStream.generate(in::readNumber).limit(6).toArray();
    }

    private String readError() {
        int code = in.readByte() + 256 * in.readByte();
        in.skip(2);
        assertThat(in.readName()).isEqualTo("DB::Exception");
        errorText = in.readText();
        assertThat(errorText).startsWith("DB::Exception: ");
        in.skip(2);
        return "error " + code;
    }

    private String readBlock() {
        Block block = DataPacket.read(in, Revisions.NEWEST, packing.isPresent()).block();
        return block.rowCount() > 0 ? values(block)
                : block.schema()
                        .fields()
                        .stream()
                        .map(field -> field.name() + " " + field.type().text())
                        .toList()
                        .toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

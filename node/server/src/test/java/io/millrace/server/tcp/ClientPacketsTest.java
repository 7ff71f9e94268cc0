package io.millrace.server.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.server.wire.NativeFrames;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteFeed;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.io.ByteArrayInputStream;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClientPacketsTest {
    private static final Block ROWS = WireClient.block(
            "n Int64, s String, l Array(LowCardinality(Nullable(String))), m Map(String, Tuple(UUID, Nullable(Decimal(20, 2)))), f FixedString(2), e Enum8('a' = 1), j JSON, d Dynamic",
            "(-1,'" + "x".repeat(200)
                    + "',['a',NULL,'a'],{'k':('00000000-0000-0000-0000-000000000001',1.5)},'ab','a','{\"k\":[1]}',1),(2,'',[],{},'cd','a','{}','s')");
    private static final List<Optional<NativeFrames.Packing>> PACKINGS = Stream
            .concat(Stream.of(Optional.<NativeFrames.Packing> empty()),
                    Stream.of(NativeFrames.Packing.values()).map(Optional::of))
            .toList();

    private static PacketInput input(byte[] bytes) {
        return new PacketInput(new ByteFeed(new ByteArrayInputStream(bytes)));
    }

    /** A read beyond the packet would wait for a client that waits for the answer. */
    @Test
    void readsABlockThatComesInPiecesAndAsksForNoMore() {
        Block many = Columns.concat(Collections.nCopies(100, ROWS));
        for (Optional<NativeFrames.Packing> packing : PACKINGS) {
            for (int pieceBytes : new int[] {1, 7, 4096, 100_000}) {
                PacketInput in = new PacketInput(
                        new ByteFeed(new ByteArrayInputStream(WireClient.dataPacket("t", many, packing)) {
                            @Override
                            public synchronized int read(byte[] target, int from, int length) {
                                assertThat(available()).isPositive();
                                return super.read(target, from, Math.min(length, pieceBytes));
                            }
                        }));
                assertThat(in.readKind()).isEqualTo(ClientPacket.DATA);
                assertThat(WireClient.values(DataPacket.read(in, Revisions.NEWEST, packing.isPresent()).block()))
                        .isEqualTo(WireClient.values(many));
            }
        }
    }

    private static byte[] conversation(Optional<NativeFrames.Packing> packing) {
        return WireClient.fields(WireClient.helloPacket("db", "u", "p"),
                WireClient.queryPacket("SELECT 1", packing.isPresent(), Map.of("limit", "1"), Map.of("p", "'a\\'b'")),
                WireClient.dataPacket("", ROWS, packing));
    }

    private static void readConversation(byte[] bytes) {
        PacketInput in = input(bytes);
        try (Allowance memory = new Allowance(new MemoryBudget(16 << 20), 0, 0, false)) {
            memory.during(() -> {
                int revision = ClientHello.read(in).revision();
                in.readKind();
                boolean isCompressed = QueryPacket.read(in, revision).isCompressed();
                in.readKind();
                return WireClient.values(DataPacket.read(in, revision, isCompressed).block());
            });
        }
    }

    @Test
    void packetsThatEndEarlyAreRefused() {
        for (Optional<NativeFrames.Packing> packing : PACKINGS) {
            byte[] whole = conversation(packing);
            readConversation(whole);
            for (int length = 0; length < whole.length; length++) {
                byte[] cut = Arrays.copyOf(whole, length);
                assertThatThrownBy(() -> readConversation(cut)).isInstanceOf(UserException.class);
            }
        }
    }

    @Test
    void damagedPacketsAreReadOrRefusedWithACode() {
        List<byte[]> good = PACKINGS.stream().map(ClientPacketsTest::conversation).toList();
        Set<ErrorCode> codes = EnumSet.noneOf(ErrorCode.class);
        for (int seed = 0; seed < Integer.getInteger("seeds", 5000); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] bytes = good.get(random.nextBoolean() ? 0 : random.nextInt(good.size())).clone();
            int from = random.nextInt(bytes.length);
            Arrays.fill(bytes, from, Math.min(bytes.length, from + (random.nextBoolean() ? 1 : random.nextInt(12))),
                    (byte) random.nextInt());
            try {
                readConversation(bytes);
            } catch (UserException e) {
                codes.add(e.code());
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(codes).contains(ErrorCode.CHECKSUM_DOESNT_MATCH, ErrorCode.UNKNOWN_PACKET_FROM_CLIENT,
                ErrorCode.INCORRECT_DATA, ErrorCode.UNKNOWN_TYPE);
    }

    @Test
    void theNumberUnderANullNeedNotBeInItsEnum() {
        byte[] packet = WireClient.fields("", 0, 1, 2, "e", "Nullable(Enum8('a' = 1))", new byte[] {1, 0},
                new byte[] {0, 1});
        assertThat(WireClient.values(DataPacket.read(input(packet), 54_412, false).block())).isEqualTo("(NULL),('a')");
    }

    @Test
    void oldClientsSendSettingsByTheirType() {
        byte[] packet = WireClient.fields("id", 0, "max_block_size", 300, "max_execution_time", 5,
                "network_zstd_compression_level", 3, "timeout_overflow_mode", "break", "", 2, 0, "SELECT 1");
        assertThat(QueryPacket.read(input(packet), 54_412).settings()).isEqualTo(Map.of("max_block_size", "300",
                "max_execution_time", "5", "network_zstd_compression_level", "-2", "timeout_overflow_mode", "break"));
    }

    @Test
    void anUnknownSettingCountsOnlyIfItIsImportant() {
        byte[] packet = WireClient.fields("id", 0, "minor", 0, "1", "major", 1, "2", "limit", 0, "3", "", 2, 0,
                "SELECT 1");
        assertThat(QueryPacket.read(input(packet), 54_429).settings()).isEqualTo(Map.of("major", "2", "limit", "3"));
    }
}

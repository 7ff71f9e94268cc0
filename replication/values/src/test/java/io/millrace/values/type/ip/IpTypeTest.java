package io.millrace.values.type.ip;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.ValueText;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Random addresses and texts. The JDK's parser is the model. */
final class IpTypeTest {
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);

    private final Random random = new Random(6);

    @ParameterizedTest
    @EnumSource
    void readsAndWritesTheAddressThatTheJdkMeans(IpType type) throws UnknownHostException {
        ValueText text = new ValueText(type, SETTINGS);
        for (int i = 0; i < 3000; i++) {
            InetAddress address = draw(type);
            String written = rewrite(text, address.getHostAddress()).orElseThrow();
            assertThat(InetAddress.ofLiteral(written)).isEqualTo(address);
            assertThat(rewrite(text, written.toUpperCase(Locale.ROOT))).contains(written);
        }
    }

    @ParameterizedTest
    @EnumSource
    void damagedTextIsRejectedOrReadAsByAFreshReader(IpType type) throws UnknownHostException {
        ValueText text = new ValueText(type, SETTINGS);
        for (int i = 0; i < 1000; i++) {
            StringBuilder good = new StringBuilder(rewrite(text, draw(type).getHostAddress()).orElseThrow());
            int at = random.nextInt(good.length());
            String piece = List.of("", ":", "::", ".", "9", "f", "é", ":1.2.3.4").get(random.nextInt(8));
            String damaged = good.replace(at, at + random.nextInt(4), piece).toString();
            assertThat(rewrite(text, damaged)).as(damaged)
                    .isEqualTo(piece.equals("é") ? Optional.empty() : rewrite(new ValueText(type, SETTINGS), damaged));
        }
    }

    @ParameterizedTest
    @CsvSource({"IPV4, 10.20.30.40", "IPV6, 10.20.30.40", "IPV6, 2001:db8::8:1"})
    void readingJsonAllocatesNothing(IpType type, String address) {
        int rowCount = 20_000;
        byte[] json = ('"' + address + '"').getBytes(StandardCharsets.UTF_8);
        ValueReader reader = type.newReader(new ReadContext(SETTINGS), type.newBuilder(rowCount + 1));
        reader.json(json, 0, json.length);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < rowCount; i++) {
            reader.json(json, 0, json.length);
        }
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(rowCount);
    }

    private InetAddress draw(IpType type) throws UnknownHostException {
        ByteBuffer bytes = ByteBuffer.allocate(type.shape().widthBytes());
        while (bytes.hasRemaining()) {
            bytes.putShort((short) (random.nextBoolean() ? 0 : random.nextInt() >> random.nextInt(32)));
        }
        return InetAddress.getByAddress(bytes.array());
    }

    private static Optional<String> rewrite(ValueText text, String given) {
        byte[] bytes = given.getBytes(StandardCharsets.UTF_8);
        ColumnBuilder to = text.type().newBuilder(1);
        if (!text.tryParse(bytes, 0, bytes.length, to)) {
            return Optional.empty();
        }
        ByteSink out = new ByteSink(16);
        text.write(to.build(), 0, out);
        return Optional.of(out.copyString());
    }
}

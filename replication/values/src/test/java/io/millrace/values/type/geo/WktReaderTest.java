package io.millrace.values.type.geo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class WktReaderTest {
    @ParameterizedTest
    @EnumSource(GeoKind.class)
    void randomShapesComeBackAndCutOnesAreRefused(GeoKind kind) {
        Random random = new Random(1);
        for (int round = 0; round < 30; round++) {
            String body = body(kind, random);
            String text = kind.keyword() + (kind == GeoKind.POINT || kind == GeoKind.RING ? "(" + body + ")" : body);
            assertThat(rewritten(kind, text.toLowerCase(Locale.ROOT).replaceAll("[(),]", " $0\n"))).isEqualTo(text);
            assertThatThrownBy(() -> rewritten(kind, text.substring(0, random.nextInt(text.length()))))
                    .isInstanceOf(UserException.class)
                    .hasMessageContaining("at position");
        }
    }

    private static String body(GeoKind kind, Random random) {
        if (kind.element == null) {
            return random.nextInt(-180, 180) + ".25 " + random.nextInt(-90, 90);
        }
        List<String> elements = Stream.generate(() -> body(kind.element, random))
                .limit(1 + random.nextLong(3))
                .toList();
        return "(" + String.join(",", elements) + "," + elements.getFirst() + ")";
    }

    private static String rewritten(GeoKind kind, String text) {
        ColumnBuilder shape = kind.type().newBuilder(1);
        new WktReader().open(text.getBytes(StandardCharsets.UTF_8), 0, text.length()).read(kind, shape);
        ByteSink out = new ByteSink(64);
        WktWriter.write(kind, shape.build(), 0, out);
        return out.copyString();
    }
}

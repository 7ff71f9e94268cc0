package io.millrace.coordination.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class JsonCodecTest {
    enum Color {
        RED, DARK_BLUE;

        static final StoredAs<Color, String> STORED_AS = StoredAs.lowerCase(Color.class);
    }

    private record Point(int x, @Stored("why") long y) {
        Point {
            if (x < 0) {
                throw new IllegalArgumentException("x=" + x);
            }
        }
    }

    @Stored("is")
    private sealed interface Message {
        record Ping() implements Message {}

        @Stored("say")
        record Text(String text) implements Message {}
    }

    private record Whole(@Stored(last = true, orElse = "1") int level, boolean isGood, @Stored(inline = true) Point at,
            Optional<Color> color, Set<String> tags, Map<Integer, Duration> waits, Map<Point, Double> weights,
            List<Message> messages, @Stored(orElse = "false", omitDefault = true) boolean rare) {}

    private static final JsonCodec<Whole> WHOLE = JsonCodec.bare(Whole.class);
    private static final JsonCodec<Point> POINT = JsonCodec.of("point", 1, Point.class);

    @Test
    void fieldsFollowTheComponentsAndTheirMarks() {
        Whole whole = new Whole(8, true, new Point(1, 2), Optional.of(Color.DARK_BLUE), Set.of("b", "a", "c"),
                Map.of(10, Duration.ofSeconds(1), 9, Duration.ZERO), Map.of(new Point(3, 4), Double.NaN),
                List.of(new Message.Ping(), new Message.Text("hi")), false);
        String json = """
                {"good":true,"x":1,"why":2,"color":"dark_blue","tags":["a","b","c"],"waits":{"9":0,"10":1000},\
                "weights":[[{"x":3,"why":4},"NaN"]],"messages":[{"is":"ping"},{"is":"say","text":"hi"}],"level":8}""";
        assertThat(WHOLE.text(whole)).isEqualTo(json);
        assertThat(WHOLE.parse(json, "test")).isEqualTo(whole);
    }

    @Test
    void anOlderValueGetsDefaultsAndANewerFieldIsIgnored() {
        assertThat(WHOLE.parse("""
                {"good":false,"x":0,"why":0,"tags":[],"waits":{},"weights":[],"messages":[],"new":1}""", "test"))
                .isEqualTo(new Whole(1, false, new Point(0, 0), Optional.empty(), Set.of(), Map.of(), Map.of(),
                        List.of(), false));
    }

    @Test
    void aWrongValueIsCorruptionWithItsPlaceAndField() {
        ValueFormat format = new ValueFormat("point", 1);
        Map<String, Fields> wrong = Map.of("field 'why' is missing", new Fields().with("x", 1),
                "field 'x' has the wrong type", new Fields().with("x", "1").with("why", 1), "does not fit 32 bits",
                new Fields().with("x", 1L << 40).with("why", 1), "x=-1", new Fields().with("x", -1).with("why", 1));
        wrong.forEach((message, fields) -> assertThatThrownBy(() -> POINT.parse(format.encode(fields), "/p"))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContainingAll("/p", message));
        assertThatThrownBy(() -> JsonCodec.bare(Message.class).parse("{\"is\":\"shout\"}", "m"))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("shout");
    }

    @Test
    void aTypeThatCannotBeStoredIsRefusedWhenTheCodecIsMade() {
        record Odd(Thread thread) {}
        assertThatThrownBy(() -> JsonCodec.bare(Odd.class)).hasMessageContaining("Thread cannot be stored");
    }
}
